// Formatted messages and emoji, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const CODE = 'if (a < b)\n  show("<img src=x>");';
const TEXT =
  "**The plan** for _Friday_, ~~not~~ at www.example.org\n" +
  `- run \`make\`\n- bring cake\n> Less is more\n\`\`\`\n${CODE}\n\`\`\``;

withNode("formatting and emoji", scene => {
  it("a message is formatted, its preview is plain, and its code can be copied", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await ben.write(TEXT);
    await anna.row("The plan for Friday, not at www.example.org run make").waitFor();
    const text = anna.page.locator(".other .text");
    assert.equal(await text.locator("a").getAttribute("href"), "https://www.example.org");
    assert.deepEqual(await text.locator("strong, em, s, li, blockquote, img").allTextContents(), [
      "The plan",
      "Friday",
      "not",
      "run make",
      "bring cake",
      "Less is more",
    ]);
    // Without the clipboard permission, the button falls back to copying a selection.
    for (const [{ context, page }, rights] of [
      [anna, ["clipboard-write"]],
      [ben, []],
    ]) {
      await context.grantPermissions(["clipboard-read", ...rights]);
      // Overwrite the clipboard first, because both users' browser tabs share it.
      await anna.page.evaluate(() => navigator.clipboard.writeText("old"));
      await page.getByRole("button", { name: "Copy code" }).click();
      await page.getByRole("button", { name: "Copied" }).waitFor();
      assert.equal(await page.evaluate(() => navigator.clipboard.readText()), CODE);
    }
    await anna.write(TEXT);
    await checkScreen(anna.page, "formatting");
    await scene.leave(anna, ben);
  });

  it("emoji can be entered by shortcode, by search and from the recent list", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    const { page } = anna;
    await anna.begin("Hi :smil");
    await page.getByRole("option", { name: ":smile:" }).waitFor();
    await checkScreen(page, "emoji_suggestions");
    await page.keyboard.type("e\n:tada:");
    await page.getByRole("button", { name: "Emoji", exact: true }).click();
    const picker = page.getByRole("dialog", { name: "Emoji" });
    await picker.getByRole("group", { name: "Smileys" }).waitFor();
    await page.keyboard.type("pizza");
    await checkScreen(page, "emoji_search");
    await page.keyboard.type("\n!\n");
    const sent = "Hi 😄 🎉🍕!";
    await ben.seesExactly([sent]);

    await page.reload();
    await anna.react(sent, "More emoji");
    const recent = picker.getByRole("group", { name: "Recent" });
    assert.equal(await recent.textContent(), "Recent🍕🎉😄");
    for (const key of ["ArrowDown", "ArrowRight", "Enter"]) await page.keyboard.press(key);
    await ben.seesReaction(sent, `🎉 1: ${anna.name}`);
    await scene.leave(anna, ben);
  });

  it("a failed load of the emoji is tried again", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    const { page } = anna;
    await page.route(/emoji-table/, route => route.abort(), { times: 1 });
    await Promise.all([page.waitForEvent("requestfailed"), ben.write(":tada: one")]);
    await ben.write(":tada: two");
    await anna.seesExactly(["🎉 one", "🎉 two"]);
    await scene.leave(anna, ben);
  });
});
