// What is new in threads, their addresses, and what a send marks as read.

import assert from "node:assert/strict";
import { it } from "node:test";

import { until } from "../../process/lib/wait.mjs";
import { GroupScene } from "../support/group_scene.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const LIMIT = { timeout: LIMIT_MS };

withNode("threads", scene => {
  it("show what is new, have an address, and close with Back", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const first = await club.say("anna", "Who brings the clocks on Friday?");
    const inThread = { reply_to: first, thread_only: true };
    const reply = await club.say("ben", "I have two", inThread);
    await club.say("clara", "The room is booked");
    const anna = await club.arrive();
    const { page } = anna;
    const thread = page.getByRole("region", { name: "Thread" });
    await page.getByRole("button", { name: "1 reply 1 new" }).waitFor();
    await club.say("clara", "And I have one", inThread);
    await page.waitForFunction(() => document.title.startsWith("(2)"));
    await anna.seesExactly(["Who brings the clocks on Friday?", "The room is booked"]);
    await checkScreen(page, "new_replies");
    await page.getByRole("button", { name: "2 new replies" }).click();
    await thread.getByText("New messages").waitFor();
    await until("the mark", async () => !(await club.ask("anna", "conv.info")).unread_replies);
    assert.equal(page.url(), club.linkTo(`thread/${first}`));
    await page.reload();
    await thread.getByText("I have two").waitFor();
    await page.goBack();
    await thread.waitFor({ state: "hidden" });
    await page.goto(club.linkTo(reply));
    await thread.locator(".revealed").getByText("I have two").waitFor();
    await page.getByRole("button", { name: "Close the thread" }).click();
    await page.waitForURL(club.linkTo());
    await club.close();
  });

  it("open at the first unread reply; a send reads nothing that is out of view", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const first = await club.say("anna", "Count");
    await club.fill("number", 45, () => ({ reply_to: first, thread_only: true }));
    await club.fill("line", 60);
    const anna = await club.arrive({ seq: `thread/${first}` });
    const { page } = anna;
    for (const text of ["number 0", "line 0"])
      await page.getByText(text, { exact: true }).waitFor();
    for (const id of ["thread-composer", "composer"]) {
      await page.locator(`#${id}`).fill(id);
      await page.keyboard.press("Enter");
    }
    await page.locator("nav.list").getByText("You: composer").waitFor();
    const { unread, unread_replies } = await club.ask("anna", "conv.info");
    assert.ok(unread > 20 && unread_replies.length > 20);
    assert.ok(Number(/\d+/.exec(await page.title())) > 40);
    await page.goBack();
    await page.locator(".thread").waitFor({ state: "hidden" });
    assert.equal(page.url(), club.linkTo());
    await club.close();
  });
});
