// Tests the browser's Back and Forward buttons with dialogs.

import assert from "node:assert/strict";
import { it } from "node:test";

import { button, withClub } from "../support/club.mjs";

withClub("the Back button", [], club => {
  it("closes only the topmost dialog, and no closed dialog costs an extra press", async () => {
    const [tea, chess] = [await club.group("ann", "Tea", ["ben"]), await club.group("ann", "Chess", ["ben"])];
    const root = await club.say("ben", chess, "e4");
    await club.say("ben", chess, "e5", { reply_to: root, thread_only: true });
    const ann = await club.visit("ann", `#/c/${encodeURIComponent(tea)}`);
    const { page } = ann;
    const go = steps => page.evaluate(steps => history.go(steps), steps);
    const shows = (title, dialogs) =>
      page.waitForFunction(
        ([title, dialogs]) =>
          document.querySelector(".chat-title")?.textContent === title &&
          document.querySelectorAll("dialog").length === dialogs &&
          (dialogs === 0 || history.state.dialog > 0),
        [title, dialogs],
      );

    await ann.open("Chess");
    await ann.openGroup();
    await button(page, "Leave group").click();
    await shows("Chess", 2);
    await go(-1);
    await shows("Chess", 1);
    await go(-1);
    await shows("Chess", 0);

    await ann.openGroup();
    await ann.closeGroup();
    await go(-1);
    await shows("Tea", 0);
    await go(1);
    await shows("Chess", 0);

    // Closing a thread also goes back, past the entry of a dialog that was opened over it.
    await page.getByText("1 reply").click();
    await page.waitForURL(/thread/);
    await page.locator("#new-conversation").click();
    await page.keyboard.press("Escape");
    await button(page, "Close thread").click();
    await page.waitForURL(url => !url.hash.includes("thread"));
    assert.equal(await page.locator(".chat-title").first().textContent(), "Chess");
  });
});
