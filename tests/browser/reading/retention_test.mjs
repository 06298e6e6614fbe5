// Tests a group chat's message retention period, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { GroupScene } from "../support/group_scene.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

withNode("retention", scene => {
  it("an owner chooses a time, and expired messages leave the open page", { timeout: LIMIT_MS }, async () => {
    const club = await GroupScene.found(scene);
    const seq = await club.say("clara", "Soon forgotten");
    await club.ask("anna", "msg.pin", { seq });
    const { page } = await club.arrive();
    await page.getByRole("button", { name: "Group info" }).click();
    await page.getByRole("tab", { name: "Settings" }).click();
    await page.getByLabel("Keep messages").selectOption("For 30 days");
    await page.getByRole("button", { name: "Remove", exact: true }).click();
    await page.getByText("messages are deleted after 30 days").waitFor();
    assert.equal(await page.getByLabel("Keep messages").inputValue(), "2592000");
    await checkScreen(page, "retention");
    await club.ask("anna", "conv.update", { keep_messages_s: 10 });
    await page.getByText("Older messages were deleted").waitFor();
    await page.waitForFunction(() => !document.body.innerText.includes("Soon forgotten"));
    await page.getByText("No recent messages").waitFor();
    await club.close();
  });
});
