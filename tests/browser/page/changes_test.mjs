// Edits, deletions and reactions, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { LIMIT_MS, withNode } from "../support/with_node.mjs";

withNode("message changes", scene => {
  it("both users see an edit, even after a reload", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("Helo");
    await ben.sees("Helo");
    await anna.edit("Helo", "Hello");
    for (const user of [anna, ben]) {
      await user.sees("Hello");
      await user.seesExactly(["Hello"]);
      await user.page.getByText("(edited)").waitFor();
    }
    await ben.row(anna.name).getByText("Hello").waitFor();
    await ben.page.reload();
    await ben.connected();
    await ben.sees("Hello");
    await ben.page.getByText("(edited)").waitFor();
    await scene.leave(anna, ben);
  });

  it("a deleted text disappears for everybody", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("Too much said");
    await anna.write("This stays");
    await ben.sees("This stays");
    await anna.delete("Too much said");
    const left = ["Message deleted", "This stays"];
    await ben.sees("Message deleted");
    await ben.seesExactly(left);
    await anna.sees("Message deleted");
    await anna.seesExactly(left);
    await ben.page.reload();
    await ben.connected();
    await ben.sees("This stays");
    await ben.seesExactly(left);
    assert.ok(!(await ben.page.content()).includes("Too much"));
    await scene.leave(anna, ben);
  });

  it("reactions are counted, and a click removes one's own", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("Cake?");
    await ben.sees("Cake?");
    await ben.react("Cake?", "Heart");
    await anna.seesReaction("Cake?", `❤️ 1: ${ben.name}`);
    await anna.message("Cake?").locator(".reaction").click();
    const both = `❤️ 2: ${anna.name} and ${ben.name}`;
    await anna.seesReaction("Cake?", both);
    await ben.seesReaction("Cake?", both);
    await ben.message("Cake?").locator('.reaction[aria-pressed="true"]').click();
    await anna.seesReaction("Cake?", `❤️ 1: ${anna.name}`);
    await ben.page.reload();
    await ben.connected();
    await ben.seesReaction("Cake?", `❤️ 1: ${anna.name}`);
    await scene.leave(anna, ben);
  });

  it("changes do not count as unread, and users who were offline see them", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("one");
    await anna.write("two");
    await ben.sees("two");
    await anna.seesTick("two", "read");
    await ben.page.goto("about:blank");
    await anna.edit("one", "ONE");
    await anna.react("two", "Party");
    await anna.seesReaction("two", `🎉 1: ${anna.name}`);
    await ben.page.goto(scene.node.url);
    await ben.connected();
    await ben.row(anna.name).getByText("two").waitFor();
    assert.equal(await ben.row(anna.name).locator(".badge").count(), 0);
    await anna.write("three");
    await ben.row(anna.name).locator(".badge", { hasText: "1" }).waitFor();
    await ben.open(anna.name);
    await ben.seesExactly(["ONE", "two", "three"]);
    await ben.seesReaction("two", `🎉 1: ${anna.name}`);
    await scene.leave(anna, ben);
  });

  it("an edit survives a kill of the node at that moment", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("before");
    await ben.sees("before");
    await scene.node.kill();
    await anna.disconnected();
    await anna.edit("before", "after");
    await scene.node.up();
    await anna.connected();
    await ben.sees("after");
    await anna.seesExactly(["after"]);
    await ben.seesExactly(["after"]);
    await scene.leave(anna, ben);
  });
});
