// Tests slow mode, and the ban that deletes a member's messages.

import assert from "node:assert/strict";
import { it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { Network } from "../support/network.mjs";
import { checkScreen } from "../support/screens.mjs";

withClub("flood control", ["--search", "off"], club => {
  it("an admin turns slow mode on, and a member sees the wait and keeps the text", async () => {
    const conv = await club.group("ann", "Lunch", ["ben"]);
    const ann = await club.visit("ann");
    await ann.open("Lunch");
    await ann.openGroup("Settings");
    await ann.page.getByLabel("Slow mode").selectOption("5 minutes");
    await ann.seesNotice("You changed the settings: slow mode is on (5 minutes)");
    await checkScreen(ann.page, "slow_mode_setting");

    const ben = await club.visit("ben");
    const { page } = ben;
    await ben.open("Lunch");
    await page.getByText("Slow mode: 5 minutes between messages.").waitFor();
    await ben.write("First");
    await page.getByText("Slow mode: you can send again in 5 minutes.").waitFor();
    await ben.write("Second");
    await page.locator(".slow-mode").getByText("Not sent.").waitFor();
    assert.equal(await page.locator("#composer").inputValue(), "Second");
    await checkScreen(page, "slow_mode");
    await ben.edit("First", "First!");
    await ben.sees("First!");

    await club.ask("ann", "conv.update", { conv, slow_mode_s: 1 });
    await page.getByText("Slow mode: 1 second between messages.").waitFor();
    await page.locator("#composer").press("Enter");
    await ben.seesExactly(["First!", "Second"]);
    assert.equal(club.sent.filter(({ op }) => op === "msg.send").length, 2);
    await ann.page.getByLabel("Slow mode").selectOption("Off");
    await ben.seesNotice("Ann Lee changed the settings: slow mode is off");
    assert.equal(await page.locator(".slow-mode").first().isVisible(), false);
  });

  it("a ban deletes the member's messages, and says how many remain after a failure", async () => {
    const conv = await club.group("ann", "Market", ["ben"]);
    const root = await club.say("ann", conv, "Welcome");
    await club.say("ben", conv, "Buy now");
    await club.say("ben", conv, "Buy here", { reply_to: root, thread_only: true, in_thread: true });
    const ann = await club.visit("ann");
    const { page } = ann;
    const network = await Network.of(ann);
    async function ban() {
      await ann.manageMember("Ben Ott", "Remove from group");
      await page.getByLabel("Also delete their messages of the last 24 hours").check();
    }
    await ann.open("Market");
    await ann.openGroup();
    network.reject("conv.remove");
    await ban();
    await checkScreen(page, "ban");
    await ann.confirm("Remove");
    await page.locator(".group-dialog").getByText("You don't have permission").waitFor();

    network.reject("msg.delete");
    await ban();
    await ann.confirm("Remove");
    await page.locator(".ban-progress").getByText("You don't have permission").waitFor();
    await page.getByText("0 messages deleted. 2 messages remain.").waitFor();
    await checkScreen(page, "ban_progress");
    const release = network.hold("conv.remove");
    await button(page, "Try again").dblclick();
    release();
    await page.getByText("2 messages deleted.", { exact: true }).waitFor();
    const { messages } = await club.ask("ann", "msg.history", { conv });
    assert.deepEqual(
      messages.flatMap(({ body }) => body?.text ?? []),
      ["Welcome"],
    );
    await assert.rejects(club.say("ben", conv, "Again"));
  });
});
