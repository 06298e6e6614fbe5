// Tests display names, profiles and blocking, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";

withClub("users in the web client", [], club => {
  it("have names everywhere, which follow changes and cost few requests", async () => {
    const conv = await club.group("ben", "Choir", ["ann"]);
    await club.ask("ben", "conv.add", { conv, members: ["zola"] });
    for (let i = 0; i < 8; ++i) await club.say(i % 2 ? "ben" : "zola", conv, `Verse ${i}`);
    const seq = await club.say("ben", conv, "Hi @ann", { mentions: ["ann"] });
    await club.ask("zola", "msg.react", { conv, seq, reaction: "👍", on: true });
    const ann = await club.visit("ann", `#/c/${conv}`);
    const { page } = ann;
    await ann.seesNotice("Ben Ott added Émile Zola");
    await ann.seesReaction("Hi @Ann Lee", "👍 1: Émile Zola");
    await ann.row("Ben Ott: Hi @Ann Lee").waitFor();
    // Ben's profile is requested twice: for the conversation list, and again once the client has
    // subscribed to the group's events.
    assert.match(
      club.sent
        .filter(({ op }) => op === "profile.get")
        .flatMap(({ users }) => users)
        .sort()
        .join(),
      /^ann,ben,(ben,)?zola$/,
    );
    await club.ask("ben", "typing", { conv, on: true });
    await ann.seesStatus("Ben Ott is typing");

    await club.ask("zola", "profile.set", { name: "Ben Ott", about: "Sings bass" });
    await ann.seesNotice("Ben Ott (@ben) added Ben Ott (@zola)");
    await page.locator(".author", { hasText: "(@zola)" }).last().click();
    await page.getByText("Sings bass").waitFor();
    await checkScreen(page, "person_card");
    await club.ask("zola", "profile.set", { name: "Émile Zola" });
    await button(page, "Message").click();
    await page.locator(".chat-title", { hasText: "Émile Zola" }).waitFor();

    await ann.chooseSetting("Your profile");
    await page.getByLabel("Your name").fill("Ann Li");
    await page.getByLabel("About you").fill("Alto");
    await checkScreen(page, "own_profile");
    await button(page, "Save").click();
    await page.locator(".me-name", { hasText: "Ann Li" }).waitFor();
    assert.deepEqual(await club.ask("ben", "profile.get", { users: ["ann"] }), {
      profiles: [{ user: "ann", name: "Ann Li", about: "Alto" }],
    });
  });

  it("can be blocked, which collapses their messages wherever a group shows them", async () => {
    const conv = await club.group("ben", "Hikes", ["ann", "zola"]);
    const seq = await club.say("ben", conv, "rude one");
    await club.ask("ben", "msg.pin", { conv, seq, on: true });
    const reply = await club.say("zola", conv, "Calm down", { reply_to: seq });
    await club.ask("ben", "msg.react", { conv, seq: reply, reaction: "rude", on: true });
    await club.say("ben", conv, "rude two");
    await club.ask("ann", "conv.create", { kind: "direct", members: ["ben"] });
    const ann = await club.visit("ann", "#/c/d:ann:ben");
    const { page } = ann;
    await button(page, "Details").click();
    await button(page, "Block").click();
    await ann.confirm("Block");
    await page.getByText("You have blocked Ben Ott.").waitFor();
    assert.equal(await page.locator("#composer").isVisible(), false);
    await page.reload();
    await page.getByText("You have blocked Ben Ott.").waitFor();
    await checkScreen(page, "blocked_direct");

    await ann.open("Hikes");
    await page.locator(".quote", { hasText: "Blocked message" }).waitFor();
    await page.locator(".pin-bar", { hasText: "Blocked message" }).waitFor();
    assert.doesNotMatch(await page.locator("body").textContent(), /rude/);
    await checkScreen(page, "blocked_group");
    await button(page, "Show").last().click();
    await ann.sees("rude two");
    await ann.chooseSetting("Blocked users");
    await checkScreen(page, "blocked_list");
    await button(page, "Unblock").click();
    await ann.seesExactly(["rude one", "Calm down", "rude two"]);
    await page.locator(".reaction", { hasText: "rude" }).waitFor();
    await club.ask("ann", "block.add", { user: "zola" }); // on another device
    await page.getByRole("dialog").getByText("@zola").waitFor();
  });
});
