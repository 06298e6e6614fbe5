// Tests typing @mentions and the list of a user's mentions, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { GroupScene } from "../support/group_scene.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

withNode("mentions", scene => {
  it("a typed name becomes a real mention, and the mentions list links to it", { timeout: LIMIT_MS }, async () => {
    const club = await GroupScene.found(scene);
    const old = await club.say("ben", "Who brings the clocks?");
    const anna = await club.arrive();
    const { page } = anna;
    await anna.sees("Who brings the clocks?");
    await anna.write("Ask @Clara Ruiz, not @nobody.");
    await anna.edit("Ask @Clara Ruiz, not @nobody.", "请@Ben看一下, and @everyone too");
    await anna.sees("请@Ben Okafor看一下, and @everyone too");
    assert.deepEqual(await page.locator(".own .mention").allTextContents(), ["@Ben Okafor", "@everyone"]);
    const own = (await club.ask("ben", "msg.history")).messages.at(-1);
    assert.deepEqual([own.mentions, own.mentions_all], [[scene.name("ben")], "everyone"]);
    await club.say("clara", "I will", { reply_to: own.seq });
    await page.locator(".names-me").waitFor();

    const badge = anna.row("Chess club").getByRole("img", { name: "You are mentioned" });
    await badge.waitFor({ state: "detached" });
    await page.goto(`${scene.node.url}#/`);
    const me = scene.name("anna");
    await club.ask("ben", "msg.edit", { seq: old, body: { text: `Who brings the clocks, @${me}?` }, mentions: [me] });
    await badge.waitFor();
    await page.getByRole("button", { name: "Mentions and replies" }).click();
    const rows = page.getByRole("dialog").getByRole("link");
    const unread = rows.filter({ hasText: /New.*clocks, @Anna Lind/ });
    await unread.waitFor();
    assert.equal(await rows.count(), 2);
    await checkScreen(page, "mentions");
    await unread.click();
    await club.reached(old);
    await badge.waitFor({ state: "detached" });
    await club.close();
  });

  it("opening the newest mention leaves the skipped messages unread", { timeout: LIMIT_MS }, async () => {
    const club = await GroupScene.found(scene);
    const seqs = await club.fill("line", 60, i => i % 20 === 19 && { mentions: [club.session.user] });
    const { page } = await club.arrive({ seq: seqs.at(-1) });
    await club.reached(seqs.at(-1));
    await page.locator(".jump.shown", { hasText: "60" }).waitFor();
    assert.equal(await page.locator(".to-mention.shown").count(), 1);
    await page.locator(".jump").click();
    await club.anna.row("Chess club").locator(".badge").waitFor({ state: "detached" });
    await club.close();
  });
});
