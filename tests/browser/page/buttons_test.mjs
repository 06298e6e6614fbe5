// Tests polls and approval buttons in the web client, with a real node.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { it } from "node:test";

import { addKey } from "../../process/lib/back_end.mjs";
import { until } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { command } from "../support/over_http.mjs";
import { checkScreen } from "../support/screens.mjs";

const actions = [
  { id: "yes", label: "Approve" },
  { id: "no", label: "Reject" },
];

/** Waits until the buttons read like "Tea 1*, Coffee 0". A star marks the pressed one. */
const showsChoices = (page, expected) =>
  until(
    expected,
    async () =>
      expected ===
      (await page
        .locator(".choices > div button")
        .evaluateAll(buttons =>
          buttons
            .map(one => one.innerText.replace(/\s+/g, " ").trim() + (one.ariaPressed === "true" ? "*" : ""))
            .join(", "),
        )),
  );

withClub("buttons", [], club => {
  const act = (user, conv, seq, action) => club.ask(user, "msg.act", { conv, seq, action, cid: randomUUID() });

  it("make a poll, in which the readers of a channel vote and change their vote", async () => {
    const conv = await club.group("ann", "News", ["ben", "zola"]);
    await club.ask("ann", "conv.update", { conv, read_only: "members" });
    const [{ page: ann }, { page: ben }] = await Promise.all(
      ["ann", "ben"].map(user => club.visit(user, `#/c/${conv}`)),
    );
    await button(ann, "New poll").click();
    await ann.getByLabel("Question").fill("What shall we drink?");
    await ann.getByLabel("Option 1").fill("Tea");
    await button(ann, "Send poll").click();
    await ann.getByText("A poll needs a question and two different options.").waitFor();
    await ann.getByLabel("Option 2").fill("Coffee");
    await checkScreen(ann, "poll_dialog");
    await button(ann, "Send poll").click();

    await button(ben, "Tea 0").click();
    await showsChoices(ann, "Tea 1, Coffee 0");
    const { seq } = (await club.ask("ann", "conv.info", { conv })).last;
    await showsChoices(ben, "Tea 1*, Coffee 0");
    await button(ben, "Coffee 0").hover();
    await ben.mouse.down(); // a vote that arrives mid-click must not swallow the click
    await act("zola", conv, seq, "2");
    await showsChoices(ben, "Tea 1*, Coffee 1");
    await ben.mouse.up();
    await showsChoices(ben, "Tea 0, Coffee 2*");

    await act("ben", conv, seq, "1"); // Ben votes from another device
    await showsChoices(ben, "Tea 1*, Coffee 1");
    await ben.reload();
    await showsChoices(ben, "Tea 1*, Coffee 1");
    await checkScreen(ben, "poll");
    await checkScreen(ann, "poll_own");
    await button(ann, "View votes").press("Enter");
    await ann.getByRole("list", { name: "Tea" }).getByText("Ben Ott").waitFor();
    await ann.getByRole("list", { name: "Coffee" }).getByText("Émile Zola").waitFor();
    await checkScreen(ann, "poll_votes");
    await ann.keyboard.press("Escape");
    await button(ben, "Tea 1").click();
    await showsChoices(ben, "Tea 0, Coffee 1");
    await ann.getByText("1 vote", { exact: true }).waitFor();
  });

  it("show who may decide, and who has decided", async () => {
    const conv = await club.group("olga", "Releases", ["ann", "ben", "zola"]);
    const seq = await club.say("olga", conv, "Deploy 1.4?", { actions, once: true, for: ["ann", "ben"] });
    const [{ page: ann }, { page: zola }] = await Promise.all(
      ["ann", "zola"].map(user => club.visit(user, `#/c/${conv}`)),
    );
    await zola.getByText("Only for Ann Lee and Ben Ott").waitFor();
    assert(await button(zola, "Approve").isDisabled());
    await checkScreen(ann, "approval");

    await button(ann, "Approve").click({ trial: true });
    await ann.evaluate(() =>
      new MutationObserver((_, observer) => {
        // Wait until the edited text appears, and click the message's first button 0.4 s later.
        if (![...document.querySelectorAll(".message")].some(row => row.textContent.includes("Deploy 1.5?"))) return;
        observer.disconnect();
        setTimeout(() => {
          document.querySelector(".choices button").click();
          window.hasClicked = true;
        }, 400);
      }).observe(document.body, { subtree: true, childList: true, characterData: true }),
    );
    await club.ask("olga", "msg.edit", { conv, seq, body: { text: "Deploy 1.5?" } });
    await until("the early click", () => ann.evaluate(() => window.hasClicked));
    await button(ann, "Reject").click();
    await ann.getByText("You chose “Reject”.").waitFor();
    await showsChoices(zola, "Approve, Reject*");
    await club.ask("olga", "msg.edit", { conv, seq, body: { text: "Deploy 2.0?" } });
    await zola.getByText("Ann Lee chose “Reject”. The message was edited afterwards.").waitFor();
    await zola.getByText("Text at the time of the decision").click();
    await zola.locator(".choices").getByText("Deploy 1.5?").waitFor();
    await checkScreen(zola, "approval_decided");
    await club.ask("olga", "msg.delete", { conv, seq });
    await zola.locator(".choices").waitFor({ state: "detached" });
  });

  it("show every character of an approval request, also in its previews", async () => {
    const conv = await club.group("olga", "Cleanup", ["ann"]);
    const text = "rm  *cache*[.](<https://x.example/ db>) :tada: @ann\u202e\nnow";
    const shown = "rm␣␣*cache*[.](<https://x.example/ db>) :tada: @ann<U+202E>⏎";
    const seq = await club.say("olga", conv, text, { actions: [{ id: "yes", label: "Go ⚠\ufe0f" }], once: true });
    const { page } = await club.visit("ann", `#/c/${conv}`);
    const shows = selector => page.locator(selector, { hasText: shown }).first().waitFor();
    await shows(".row-preview");
    await showsChoices(page, "Go ⚠<U+FE0F>");
    await club.ask("olga", "msg.pin", { conv, seq });
    await club.say("olga", conv, "Please", { reply_to: seq });
    await page.getByRole("searchbox", { name: "Search", exact: true }).fill("cache");
    for (const selector of [".message .text", ".pin-bar", ".quote", ".result-text"]) await shows(selector);
    await checkScreen(page, "approval_verbatim");

    const wide = `ls ${"\u0d4e".repeat(600)};${"\u1100".repeat(600)}rm`;
    await club.say("olga", conv, wide, { actions: [{ id: "yes", label: "Go" }], once: true });
    const overflow = await page.locator(".message .text", { hasText: "\u1100" }).evaluate(element => {
      const range = document.createRange();
      range.selectNodeContents(element);
      return range.getBoundingClientRect().right - element.getBoundingClientRect().right;
    });
    assert(overflow < 10, `${overflow} px are cut off`);
  });

  it("name the API key that clicked on behalf of a user", async () => {
    const conv = await club.group("olga", "Refunds", ["ann"]);
    const seq = await club.say("olga", conv, "Pay 40?", { actions, once: true });
    const { page } = await club.visit("ann", `#/c/${conv}`);
    await command(club.base, { token: await addKey(club.node, "shop") }, "msg.act", {
      as: "ann",
      conv,
      seq,
      action: "yes",
      cid: "c",
    });
    await page.getByText("The API key shop chose “Approve” on behalf of Ann Lee.").waitFor();
  });
});
