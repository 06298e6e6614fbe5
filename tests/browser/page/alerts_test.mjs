// Tests notification levels, desktop notifications and "Mark as unread", in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { Client } from "../../process/lib/client.mjs";
import { until } from "../../process/lib/wait.mjs";
import { login, register } from "../../../clients/javascript/caucus.js";
import { PASSWORD } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { waitUntilStored } from "../support/storage.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

/** Runs in the browser. Records notifications, because a headless browser does not display them. */
function recordAlerts() {
  window.shown = [];
  window.notes = 0;
  window.Notification = class {
    static permission = "granted";
    constructor(title, { body, tag, data }) {
      shown.push(Object.assign(this, { tag, data, text: `${title}: ${body}` }));
    }
    close() {
      this.isClosed = true;
    }
  };
  const { start } = OscillatorNode.prototype;
  OscillatorNode.prototype.start = function (at) {
    ++notes;
    start.call(this, at);
  };
}

/** Creates groups with Anna, Ben and Tom. Anna has the web client open, and a second connection as
 * her phone. */
async function meet(scene, ...titles) {
  const [anna] = await scene.users("anna");
  const base = scene.node.url.slice(0, -1);
  const [phone, ben, tom] = await Promise.all(
    ["anna", "ben", "tom"].map(async name => {
      const account = { user: scene.name(name), password: PASSWORD };
      if (name !== "anna") await register(base, account);
      return Client.open({ ws: `${base.replace("http", "ws")}/ws` }, await login(base, account));
    }),
  );
  const convs = await Promise.all(
    titles.map(
      async title => (await ben.ask("conv.create", { kind: "group", title, members: [anna.name, tom.user] })).conv,
    ),
  );
  return { anna, phone, ben, tom, convs };
}

withNode(
  "notifications",
  scene => {
    it("of an unfocused window respect notification levels, blocks and the sound setting", {
      timeout: LIMIT_MS,
    }, async () => {
      const {
        anna,
        phone,
        ben,
        tom,
        convs: [lunch, board, hikes],
      } = await meet(scene, "Lunch", "Board", "Hikes");
      const { page } = anna;
      const bell = page.getByRole("button", { name: /^Notifications:/ });
      const mentions = [anna.name];
      const switchSound = () => anna.chooseSetting("Sound");
      await phone.ask("block.add", { user: tom.user });
      await phone.ask("conv.notify", { conv: board, level: "mentions" });
      await anna.row("Board").getByRole("img", { name: "Mentions and threads" }).waitFor();
      await anna.open("Lunch");
      await bell.click();
      await page.getByRole("menuitem", { name: "Mute for 1 hour" }).click();
      await anna
        .row("Lunch")
        .getByRole("img", { name: /^Muted until/ })
        .waitFor();
      const { notify } = await phone.ask("conv.info", { conv: lunch });
      assert.equal(Math.round((notify.until - Date.now()) / 600_000), 6);

      await switchSound();
      await page.evaluate(recordAlerts);
      await page.evaluate(() => {
        document.hasFocus = () => false;
      });
      await ben.send(lunch, "Soup today");
      await tom.send(hikes, "Look at me", { mentions });
      await ben.send(board, "Please **sign** :tada:", { mentions });
      await ben.send(board, "The rest can wait");
      await page.waitForFunction(() => shown.length > 0);
      assert.equal(await page.evaluate(() => notes), 0);
      await switchSound();
      await ben.send(hikes, "Sunday?");
      await page.waitForFunction(() => notes > 0 && shown.length > 1);
      assert.deepEqual(await page.evaluate(() => shown.map(({ text }) => text)), [
        `Board: ${ben.user}: Please sign 🎉`,
        `Hikes: ${ben.user}: Sunday?`,
      ]);
      assert.deepEqual(await page.locator(".row:has(.at) .row-name").allTextContents(), ["Board"]);
      await bell.click();
      await checkScreen(page, "levels");

      await phone.ask("mark.read", { conv: board, seq: 2 });
      await page.waitForFunction(() => shown[0].isClosed);
      const { seq } = await ben.send(hikes, "Wrong group");
      await page.waitForFunction(() => shown[2]);
      await ben.ask("msg.delete", { conv: hikes, seq });
      await page.waitForFunction(() => shown[2].isClosed);
      await page.evaluate(() => shown[1].onclick());
      await anna.sees("Sunday?");
      await scene.leave(anna);
    });

    it("are offered once and follow the settings; an idle user is away and marks nothing as read", {
      timeout: LIMIT_MS,
    }, async () => {
      const {
        anna,
        phone,
        ben,
        convs: [conv],
      } = await meet(scene, "Lunch");
      const { page } = anna;
      await page.evaluate(recordAlerts);
      await anna.open("Lunch");
      await anna.write("Anybody?");
      await page.getByRole("button", { name: "Turn on" }).waitFor();
      await checkScreen(page, "offer");
      await page.getByRole("button", { name: "Turn on" }).click();
      await page.locator(".toast", { hasText: "are on" }).waitFor();
      await anna.choose("Settings");
      await page.getByRole("button", { name: "Send a test" }).click();
      await page.waitForFunction(() => shown.pop());

      await page.getByLabel("Show message previews").uncheck();
      await page.getByLabel("Quiet hours").check();
      await page.getByLabel("Time zone").selectOption("Asia/Tokyo");
      const inTokyo = hours => new Date(Date.now() + (9 + hours) * 3_600_000).toJSON().slice(11, 16);
      await page.getByLabel("From", { exact: true }).fill(inTokyo(-1));
      await page.getByLabel("Until").fill(inTokyo(1));
      await until("the quiet hours", async () => (await phone.ask("notifications.get")).paused);
      await page.evaluate(() => {
        const { send } = WebSocket.prototype;
        WebSocket.prototype.send = function (frame) {
          window.hasAsked ||= frame.includes("notifications.get");
          send.call(this, frame);
        };
      });
      await ben.send(conv, "Asleep?");
      await page.waitForFunction(() => window.hasAsked);
      await checkScreen(page, "settings");
      await page.getByLabel("Quiet hours").uncheck();
      await until("their end", async () => !(await phone.ask("notifications.get")).paused);
      assert.equal(await page.evaluate(() => shown.length), 0);

      await anna.open("Lunch");
      await phone.event("the mark", ({ read }) => read === 2);
      await phone.close();
      await ben.ask("presence.watch", { users: [anna.name] });
      await page.evaluate(() => {
        const { now } = Date;
        Date.now = () => now() + 180_000;
      });
      await ben.send(conv, "A secret");
      await ben.event("away", ({ status }) => status === "away");
      await page.waitForFunction(() => shown.length > 0);
      assert.deepEqual(await page.evaluate(() => shown.map(({ text }) => text)), [`Lunch: ${ben.user}: New message`]);
      assert.match(await page.title(), /^\(1\)/);
      await page.keyboard.press("Shift");
      await page.waitForFunction(() => shown[0].isClosed);

      const { seq } = await ben.send(conv, "I think", { stream: true });
      await ben.event("its mark", ({ user, read }) => user === anna.name && read === seq);
      await anna.choose("Settings");
      await ben.ask("msg.close", { conv, seq, status: "done" });
      await page.waitForFunction(() => shown[1]);
      await page.goBack();
      await page.waitForFunction(() => shown[1].isClosed);
      await anna.chooseSetting("Notifications");
      await page.locator(".toast", { hasText: "are off" }).waitFor();
      await scene.leave(anna);
    });

    it("follow the default for groups, as does the app badge; an iPhone gets instructions", {
      timeout: LIMIT_MS,
    }, async () => {
      const {
        anna,
        phone,
        ben,
        convs: [lunch, board],
      } = await meet(scene, "Lunch", "Board");
      const { page } = anna;
      await page.evaluate(() => {
        navigator.setAppBadge = async count => {
          window.appBadge = count;
        };
        document.hasFocus = () => false;
        delete window.Notification;
      });
      const hasBadge = count => page.waitForFunction(wanted => window.appBadge === wanted, count);
      const bell = page.getByRole("button", { name: /^Notifications:/ });
      await ben.send(lunch, "Soup today");
      await ben.send(board, "Please sign", { mentions: [anna.name] });
      await hasBadge(2);
      await anna.choose("Settings");
      await page.getByLabel("Default for groups").selectOption("mentions");
      await hasBadge(1);

      const toggle = page.getByRole("checkbox", { name: "Notifications", exact: true });
      await toggle.click();
      await page.locator(".toast", { hasText: "cannot show notifications" }).waitFor();
      await page.evaluate(() => Object.defineProperty(navigator, "userAgent", { value: "iPhone" }));
      await toggle.click();
      await page.getByRole("dialog", { name: "Add to Home Screen" }).waitFor();
      await checkScreen(page, "home_screen");
      await page.getByRole("button", { name: "Got it" }).click();

      await anna.open("Lunch");
      await bell.click();
      await page.getByRole("menuitemradio", { name: "All messages" }).click();
      await hasBadge(2);
      await bell.click();
      await page.getByRole("menuitemradio", { name: /^Default/ }).click();
      await hasBadge(1);
      await phone.ask("notifications.set", { group_level: "all" });
      await hasBadge(2);
      await phone.ask("mark.read", { conv: board, seq: 1 });
      await hasBadge(1);
      await anna.choose("Log out");
      await hasBadge(0);
      await scene.leave(anna);
    });

    it("are not shown for messages that arrived since the last visit", { timeout: LIMIT_MS }, async () => {
      const {
        anna,
        ben,
        convs: [lunch, board],
      } = await meet(scene, "Lunch", "Board");
      const { page } = anna;
      await anna.row("Board").waitFor();
      await waitUntilStored(page, "Board");
      await page.goto("about:blank");
      await ben.send(lunch, "Last night");
      await page.addInitScript(recordAlerts);
      await page.goto(scene.node.url);
      await anna.connected();
      await ben.send(board, "This morning");
      await page.waitForFunction(() => shown.length > 0);
      assert.deepEqual(await page.evaluate(() => shown.map(({ tag }) => tag)), [board]);
      await scene.leave(anna);
    });

    it("a message stays unread until its conversation is opened again", { timeout: LIMIT_MS }, async () => {
      const {
        anna,
        phone,
        ben,
        convs: [conv],
      } = await meet(scene, "Lunch", "Board");
      for (const text of ["one", "two", "three"]) await ben.send(conv, text);
      await anna.open("Lunch");
      await phone.event("the mark", ({ read }) => read === 3);
      await anna.act("two", "More");
      await anna.page.getByRole("menuitem", { name: "Mark as unread" }).click();
      await anna.page.locator(".divider + .message", { hasText: "two" }).waitFor();
      await ben.send(conv, "four");
      const badge = anna.row("Lunch").getByLabel("3 unread");
      await badge.waitFor();
      await anna.open("Board");
      await anna.page.reload();
      await badge.waitFor();
      await anna.open("Lunch");
      await badge.waitFor({ state: "detached" });
      const cleared = await phone.event(
        "the end of the mark",
        event => event.ev === "conv.preferences" && !event.unread_from,
      );
      assert.equal(cleared.unread, 0);
      await scene.leave(anna);
    });
  },
  ["--group-notifications", "all"],
);
