// A long list of conversations on two devices, with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { laterTimestamp } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";

async function choose(person, name, item) {
  await button(person.row(name).locator(".."), "Options").click();
  await person.page.getByRole("menuitem", { name: item }).click();
}

const hasDraft = ({ page }, text) =>
  page.waitForFunction(wanted => document.querySelector("#composer").value === wanted, text);

withClub("the list of conversations", [], club => {
  it("begins with old mentions and favourites, and is the same on all devices", async () => {
    const convs = {};
    for (const title of ["Budget", "Chess", "Noise"]) convs[title] = await club.group("ben", title, ["olga"]);
    const seq = await club.say("ben", convs.Budget, "@olga, yes or no?", { mentions: ["olga"] });
    await club.ask("olga", "conv.move", { conv: convs.Chess, folder: "favourites" });
    await club.ask("olga", "conv.notify", { conv: convs.Noise, level: "nothing" });
    await club.say("ben", convs.Noise, "la la");
    for (let i = 0; i < 100; ++i) await club.group(["ann", "ben", "zola", "olga"][i % 4], `Project ${i}`, ["olga"]);
    await laterTimestamp();
    const lunch = await club.group("ben", "Lunch", ["olga"]);
    await club.ask("olga", "msg.report", { conv: convs.Budget, seq });
    const [desk, phone] = [await club.visit("olga"), await club.visit("olga")];
    assert.deepEqual((await desk.page.locator(".row-name").allTextContents()).slice(0, 3), [
      "Budget",
      "Chess",
      "Lunch",
    ]);
    assert.match(await desk.page.title(), /^\(1\)/);
    assert.equal(club.sent.filter(({ op }) => op === "conv.list").length, 4);
    await desk.page.getByRole("link", { name: "Reported messages 1" }).waitFor();

    await choose(desk, "Lunch", "Archive");
    await phone.row("Lunch").waitFor({ state: "detached" });
    await button(phone.page, "Archive").click();
    await phone.row("Lunch").waitFor();
    await club.say("ben", lunch, "Pizza?");
    await desk.row("Pizza?").waitFor();

    await button(phone.page, "Unread").click();
    await phone.row("Noise").waitFor();
    await checkScreen(phone.page, "list-unread");
    for (const title of ["Budget", "Lunch"]) {
      await desk.page.keyboard.press("Alt+Shift+ArrowDown");
      await desk.page.locator(".chat-title", { hasText: title }).waitFor();
      await phone.row(title).waitFor({ state: "detached" });
    }
    await club
      .say("olga", convs.Chess, "e4")
      .then(reply_to => club.say("ben", convs.Chess, "e5", { reply_to, thread_only: true }));
    await desk.row("Chess").getByLabel("1 unread").waitFor();
    await button(desk.page, "Mark all as read").click();
    await desk.confirm("Mark as read");
    await phone.page.getByText("You're all caught up.").waitFor();
  });

  it("shows a draft on the other device, until it is sent there", async () => {
    for (const title of ["Hikes", "Books"]) await club.group("ann", title);
    const [desk, phone] = [await club.visit("ann"), await club.visit("ann")];
    await desk.open("Hikes");
    await desk.write("Who is in?");
    await desk.begin("On Sunday");
    await desk.open("Books");
    await phone.row("On Sunday").getByText("Draft").waitFor();
    for (const person of [desk, phone]) {
      await person.open("Hikes");
      await hasDraft(person, "On Sunday");
    }
    await phone.page.locator("#composer").press("Enter");
    await hasDraft(desk, "");
    assert.deepEqual(
      club.sent.filter(({ op }) => op === "conv.draft").map(({ draft }) => draft),
      [{ text: "On Sunday" }, undefined],
    );
  });
});
