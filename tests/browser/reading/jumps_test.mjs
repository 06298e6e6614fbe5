// Tests jumping to messages, read receipts and keyboard shortcuts, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { laterTimestamp } from "../../process/lib/wait.mjs";
import { GroupScene } from "../support/group_scene.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const LIMIT = { timeout: LIMIT_MS };
const button = (within, name) => within.getByRole("button", { name, exact: true });

withNode("navigation", scene => {
  it("a link leads through the login to an old message, and a jump marks nothing as read", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const seqs = await club.fill("line", 500);
    const anna = await club.arrive({
      seq: seqs[60],
      loggedIn: false,
      permissions: ["clipboard-read", "clipboard-write"],
    });
    const { page } = anna;
    await anna.logIn();
    await club.reached(seqs[60]);
    assert.equal(club.count("msg.history"), 3, "the newest page, and two around");
    await checkScreen(page, "old_message");
    await anna.act("line 61", "More");
    await page.getByRole("menuitem", { name: "Copy link" }).click();
    await page.getByText("Copied.").waitFor();
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), club.linkTo(seqs[61]));
    await anna.react("line 61", "Heart");
    await anna.message("line 61").locator(".reaction").waitFor();
    assert.equal(club.count("mark.read"), 0);
    await club.scrollUntil("Messages", "top", seqs[0]);
    await club.scrollUntil("Messages", "bottom", seqs[110]);
    const texts = await anna.texts();
    const first = Number(texts[0].split(" ")[1]);
    assert.deepEqual(
      texts,
      texts.map((_, i) => `line ${first + i}`),
    );
    await button(page, /^Go to the newest message, \d+ unread/).click();
    await anna.sees("line 499");
    await anna.row("Chess club").locator(".badge").waitFor({ state: "detached" });
    await anna.write(club.linkTo(seqs[60]));
    await page.locator("[data-seq] .text a").click();
    await club.reached(seqs[60]);
    await page.goto(club.linkTo(9999));
    await page.getByText("This message does not exist.").waitFor();
    await club.close();
  });

  it("many unread messages open at the first one, and only those in view become read", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const seqs = await club.fill("line", 130);
    const anna = await club.arrive();
    await anna.sees("line 0");
    await button(anna.page, /^Go to the newest message, 1[12]\d unread/).waitFor();
    const { y } = await anna.message("line 0").boundingBox();
    assert.ok(y > 0 && y < anna.page.viewportSize().height);
    assert.equal(await anna.page.locator("#composer:focus").count(), 1);
    await club.scrollUntil("Messages", "bottom", seqs.at(-1));
    await anna.row("Chess club").locator(".badge").waitFor({ state: "detached" });
    await club.close();
  });

  it("buttons lead to a mention, the first unread message and a pin", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const pinned = await club.say("anna", "The door code is 4711");
    await club.ask("anna", "msg.pin", { seq: pinned, on: true });
    const seqs = await club.fill("line", 200, i => i === 70 && { mentions: [club.session.user] });
    const anna = await club.arrive({ seq: seqs[150] });
    const { page } = anna;
    const mention = button(page, "Go to the next mention");
    const unread = button(page, "Go to the first unread message");
    await unread.waitFor();
    await checkScreen(page, "jump_buttons");
    for (const [jump, seq] of [
      [mention, seqs[70]],
      [unread, seqs[0]],
    ]) {
      await jump.click();
      await club.reached(seq);
      await jump.waitFor({ state: "hidden" });
    }
    await anna.write("Back at the end");
    await button(page, /^Go to the newest message, \d+ unread/).click();
    await anna.seesTick("Back at the end", "sent");
    await page.locator(".pin-bar").click();
    const pins = page.getByRole("dialog", { name: "Pinned messages" });
    assert.equal(await button(pins, "Unpin").textContent(), "Unpin");
    await checkScreen(page, "pins");
    await button(pins, "Go to message").click();
    await club.reached(pinned);
    await club.close();
  });

  it("a tick shows who has read the message", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const seq = await club.say("anna", "Friday at eight");
    const { page } = await club.arrive();
    await page.locator(".tick").click();
    const names = name => page.getByRole("list", { name }).locator("bdi");
    await names("Not read yet").getByText("Ben Okafor").waitFor();
    await club.ask("ben", "mark.read", { seq });
    await names("Read by").getByText("Ben Okafor").waitFor();
    assert.deepEqual(await names("Not read yet").allTextContents(), ["Clara Ruiz"]);
    await checkScreen(page, "readers");
    await club.close();
  });

  it("keyboard shortcuts move through the list, find conversations and users, and show help", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    await club.register("zola", "Émile Zola");
    await club.createGroup("Emigrés");
    await laterTimestamp();
    await club.say("anna", "Mine");
    const anna = await club.arrive();
    const {
      page,
      page: { keyboard },
    } = anna;
    const isOpen = hasText => page.locator(".chat-title", { hasText }).waitFor();
    await anna.sees("Mine");
    await anna.row("Emigrés").waitFor();
    await keyboard.press("Alt+ArrowDown");
    await isOpen("Emigrés");
    await keyboard.press("Alt+ArrowUp");
    await isOpen("Chess club");
    await keyboard.press("Alt+ArrowUp"); // must not edit, as Up alone does
    await keyboard.press("?");
    assert.equal(await page.locator("#composer").inputValue(), "?");
    await keyboard.press("Escape");
    await keyboard.press("?");
    await page.getByRole("dialog", { name: "Keyboard shortcuts" }).waitFor();
    await checkScreen(page, "keys");
    await keyboard.press("Escape");
    await keyboard.press("Control+k");
    await keyboard.type("emi");
    await page.getByRole("option", { name: "Émile Zola" }).waitFor();
    await checkScreen(page, "switcher");
    await keyboard.press("ArrowDown");
    await keyboard.press("Enter");
    await isOpen("Émile Zola");
    await keyboard.press("Control+k");
    await keyboard.type("club\n");
    await isOpen("Chess club");
    await club.close();
  });
});
