// Tests undo, long presses and unsent messages in the web client, with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { until } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { PHONE } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";

withClub("the composer and the message menu", [], club => {
  it("undo every kind of change, and keep Enter for new lines in a code block", async () => {
    const conv = await club.group("ann", "Design", ["ben"]);
    const ann = await club.visit("ann", `#/c/${conv}`);
    const { page } = ann;
    const box = page.locator("#composer");
    const gives = async (keys, text) => {
      await box.press(keys);
      assert.equal(await box.inputValue(), text, keys);
    };
    await box.pressSequentially("hi @b");
    await page.getByRole("option", { name: "Ben Ott" }).waitFor();
    await gives("Tab", "hi @ben ");
    await gives("Control+z", "hi @b");
    await gives("Control+Shift+z", "hi @ben ");
    await box.pressSequentially(":tada");
    await page.getByRole("option", { name: ":tada:" }).waitFor();
    await gives(":", "hi @ben 🎉");
    await gives("Control+z", "hi @ben :tada:");
    await gives("Control+z", "hi @ben ");
    await gives("Control+b", "hi @ben ****");
    await page.evaluate(() => document.execCommand("undo")); // like the browser's Edit menu
    await gives("x", "hi @ben x");
    await box.evaluate(input => input.setRangeText("bypasses the editor"));
    await gives("Control+z", "hi @ben x");

    await box.fill("");
    await gives("Control+i", "**");
    await box.pressSequentially("it \n");
    await page.locator(".message[data-seq] em").waitFor();

    await box.fill("```");
    await gives("Enter", "```\n");
    await box.pressSequentially("ls```");
    await gives("Enter", "");
    await gives("Control+z", "");
    await page.locator(".message[data-seq] pre").waitFor();
    await gives("d", "d");
    await page.locator(".message pre").hover();
    await button(page, "Edit").click();
    await gives("Control+z", "```\nls```");
    await gives("Escape", "d");
    await gives("Control+z", "");
  });

  it("open with a long press, and show who reacted", async () => {
    const conv = await club.group("ben", "Lunch", ["ann", "zola"]);
    const seq = await club.say("ben", conv, "Ramen at noon? I can book a table.");
    for (const user of ["ben", "zola"]) await club.ask(user, "msg.react", { conv, seq, reaction: "👍" });
    const { page } = await club.visit("ann", `#/c/${conv}`, { viewport: PHONE, hasTouch: true, isMobile: true });
    const cdp = await page.context().newCDPSession(page);
    const touch = (type, ...touchPoints) => cdp.send("Input.dispatchTouchEvent", { type, touchPoints });
    const hold = async (target, name) => {
      await target.tap({ trial: true });
      const { x, y } = await until("the target", () => target.boundingBox()); // null while a row is replaced
      await touch("touchStart", { x: x + 8, y: y + 8 });
      const dialog = page.getByRole("dialog", { name });
      await dialog.waitFor();
      await touch("touchEnd");
      return dialog;
    };
    const sheet = await hold(page.locator(".message .text"), "Message actions");
    await checkScreen(page, "message_sheet");
    assert.equal(await page.evaluate(() => String(getSelection())), "");
    await button(sheet, "Party").tap();
    const reactions = await hold(page.locator(".reaction", { hasText: "🎉" }), "Reactions");
    await reactions.getByRole("list", { name: "👍" }).getByText("Émile Zola").waitFor();
    await checkScreen(page, "reactions");
    await button(reactions, "Close").tap();
    assert.equal(club.sent.filter(({ op }) => op === "msg.react").length, 1);

    await hold(page.locator(".message .text"), "Message actions");
    await sheet
      .getByRole("menuitem", { name: /thread/ })
      .first()
      .tap();
    await hold(page.locator(".thread .message .text"), "Message actions");
    await button(sheet, "More emoji").tap();
    await page.getByRole("dialog", { name: "Emoji" }).waitFor();
  });

  it("edit and discard unsent messages while offline", async t => {
    const conv = await club.group("ann", "Board", ["ben"]);
    await club.say("ben", conv, "When do we meet?");
    const ann = await club.visit("ann", `#/c/${conv}`);
    const { page } = ann;
    const box = page.locator("#composer");
    await ann.sees("When do we meet?");
    await club.node.kill();
    t.after(() => club.node.up());
    await ann.disconnected();
    for (const text of ["wrong room", "See you at tenn"]) await ann.write(text);
    const file = { name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") };
    await page.locator(".chat .composer input[type=file]").first().setInputFiles(file);
    await ann.write("The plan");
    await checkScreen(page, "unsent");

    const tray = page.getByRole("list", { name: "Files to send" });
    await button(tray, "Edit").click();
    assert.equal(await box.inputValue(), "The plan");
    await box.press("Enter");
    await button(tray, "Discard").click();
    await tray.waitFor({ state: "hidden" });
    await button(ann.message("wrong room"), "Discard").click();
    await ann.message("wrong room").waitFor({ state: "detached" });
    await button(ann.message("See you at tenn"), "Edit").click();
    assert.equal(await box.inputValue(), "See you at tenn");
    assert.deepEqual(await page.evaluate(() => Object.keys(localStorage).filter(key => key.includes("unsent"))), []);

    // Without a service worker, a lazy-loaded view is unavailable offline.
    await page.getByRole("link", { name: "Threads" }).click();
    await page.getByText("This page could not be loaded").waitFor();
  });
});
