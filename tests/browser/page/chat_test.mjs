// Tests a chat between two users in Chromium, with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { pairByForms, PHONE } from "../support/user.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

withNode("two users in two browsers", scene => {
  it("register, find each other and talk", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await pairByForms(scene.browser, scene.node.url, "anna", "ben");
    await anna.write("Hello Ben");
    await ben.sees("Hello Ben");
    await ben.write("Hello Anna");
    await anna.sees("Hello Anna");
    await anna.write("<b>not bold</b> & https://example.org/");
    await ben.sees("<b>not bold</b> & https://example.org/");
    assert.equal(await ben.page.locator(".bubble b").count(), 0);
    const all = ["Hello Ben", "Hello Anna", "<b>not bold</b> & https://example.org/"];
    await anna.seesExactly(all);
    await ben.seesExactly(all);
    await scene.leave(anna, ben);
  });

  it("see who is online, who types and what was read", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.seesStatus("Online");
    await Promise.all([
      // The typing indicator is visible for only a few seconds.
      ben.begin("I am about to"),
      anna.seesStatus("typing"),
      anna.page.locator(".typing-bubble").waitFor(),
    ]);
    await anna.write("Take your time");
    await anna.seesTick("Take your time", "read");
    await ben.page.locator("#composer").press("Enter");
    await anna.sees("I am about to");
    await ben.context.close();
    await anna.seesStatus("Last seen");
    await anna.write("Are you gone?");
    await anna.seesTick("Are you gone?", "sent");
    await anna.leave();
  });

  it("see how many messages are unread and where they begin", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("first");
    await ben.sees("first");
    await ben.page.goto(`${scene.node.url}#/`);
    await anna.write("second");
    await anna.write("third");
    await ben.row(anna.name).locator(".badge", { hasText: "2" }).waitFor();
    await ben.page.waitForFunction(() => document.title.startsWith("(2)"));
    await anna.seesTick("third", "delivered");
    await ben.open(anna.name);
    await ben.page.locator(".divider").waitFor();
    await ben.row(anna.name).locator(".badge").waitFor({ state: "detached" });
    await anna.seesTick("third", "read");
    await scene.leave(anna, ben);
  });

  it("can create a group of three with a title", { timeout: LIMIT_MS }, async () => {
    const users = await scene.users("anna", "ben", "clara");
    const [anna, ben, clara] = users;
    await anna.startConversation([ben.name, clara.name], "Lisbon trip");
    await anna.write("Who is in?");
    for (const user of [ben, clara]) {
      await user.open("Lisbon trip");
      await user.sees("Who is in?");
      await user.write(`${user.name} is`);
      await anna.sees(`${user.name} is`);
    }
    await anna.seesStatus("3 members, 3 online");
    await anna.seesTick("Who is in?", "read");
    await scene.leave(...users);
  });

  it("lose no message and see none twice when the node is killed", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("before");
    await ben.sees("before");
    await scene.node.kill();
    await anna.disconnected();
    await anna.write("written while it was down");
    await anna.seesTick("written while it was down", "waiting");
    await scene.node.up();
    await anna.connected();
    await ben.sees("written while it was down");
    await ben.write("after");
    await anna.sees("after");
    const all = ["before", "written while it was down", "after"];
    await anna.seesExactly(all);
    await ben.seesExactly(all);
    await ben.page.reload();
    await ben.connected();
    await ben.seesExactly(all);
    await scene.leave(anna, ben);
  });

  it("get all messages that were sent while they were offline", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("one");
    await ben.sees("one");
    await cutOff(ben);
    const missed = Array.from({ length: 12 }, (_, i) => `missed ${i}`);
    for (const text of missed) await anna.write(text);
    await anna.seesTick("missed 11", "sent");
    await restore(ben);
    await ben.sees("missed 11");
    await ben.seesExactly(["one", ...missed]);
    await anna.seesTick("missed 11", "read");
    await scene.leave(anna, ben);
  });

  it("can scroll up to older messages without losing their place", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben", { viewport: PHONE });
    const total = 180;
    await fill(anna, total);
    await ben.sees(`line ${total}`);
    await ben.page.reload();
    await ben.connected();
    await ben.sees(`line ${total}`);
    assert.ok((await ben.texts()).length < total, "a page, not everything");
    await scrollToStart(ben);
    await ben.page.locator(".scroller").press("Home");
    await ben.sees("line 1");
    const texts = await ben.texts();
    assert.deepEqual(
      texts,
      texts.map((_, i) => `line ${i + 1}`),
    );
    await ben.page.getByLabel("Go to the newest message").click();
    await ben.page.locator(".jump:not(.shown)").waitFor({ state: "attached" });
    await scene.leave(anna, ben);
  });

  it("can log in again after a logout and a wrong password", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    await anna.write("still here?");
    await ben.sees("still here?");
    await anna.choose("Log out");
    await anna.knock("wrong one");
    await anna.page.getByText("Unknown username or wrong password.").waitFor();
    await anna.logIn();
    await anna.page.reload(); // the web client has stored the new session
    await anna.connected();
    await anna.open(ben.name);
    await anna.seesExactly(["still here?"]);
    await scene.leave(anna, ben);
  });
});

/** Takes the browser offline. The web client receives the `offline` event, probes its connection,
 * and gets no response. */
async function cutOff(user) {
  await user.context.setOffline(true);
  // Chromium may fire its own `offline` event before it blocks traffic. The web client's probe
  // would then succeed, so fire the event again.
  await user.page.evaluate(() => dispatchEvent(new Event("offline")));
  await user.disconnected();
}

async function restore(user) {
  await user.context.setOffline(false);
  await user.connected();
}

/** Sends `count` numbered messages quickly, with an SDK client that uses the web client's session. */
async function fill(user, count) {
  await user.page.evaluate(
    async ({ last }) => {
      const { CaucusClient: Client } = await import("/caucus.js");
      const { token } = JSON.parse(localStorage.getItem("caucus.session"));
      const client = new Client({ url: `ws://${location.host}/ws`, token });
      const ready = new Promise(resolve => client.on("ready", resolve));
      client.connect();
      await ready;
      const [conv] = client.conversations.keys();
      await Promise.all(Array.from({ length: last }, (_, i) => client.send(conv, { text: `line ${i + 1}` })));
      client.close();
    },
    { last: count },
  );
}

/** Scrolls up to the first message, page by page. The message at the top must
 * stay in its place each time. */
async function scrollToStart({ page }) {
  const start = page.locator(".history-start", { hasText: "beginning" });
  while ((await start.count()) === 0) {
    const drift = await page.evaluate(scrollUpOnce);
    assert.ok(drift < 2, `the reader's place moved by ${drift} pixels`);
  }
}

/** Runs in the browser. Returns by how many pixels the top message moved. */
async function scrollUpOnce() {
  const scroller = document.querySelector(".scroller");
  const list = scroller.querySelector(".messages");
  const start = scroller.querySelector(".history-start");
  scroller.scrollTop = 50;
  scroller.dispatchEvent(new Event("scroll")); // renders the rows at this position now
  const top = [...list.children].find(node => node.dataset.seq && node.offsetTop >= scroller.scrollTop);
  // Measure the message bubble relative to the scroller, because a banner above the scroller may be
  // closing. The enclosing row is unsuitable: it loses its top padding when an older message is grouped
  // with it.
  const where = () =>
    list.querySelector(`[data-seq="${top.dataset.seq}"] .bubble`).getBoundingClientRect().top -
    scroller.getBoundingClientRect().top;
  const was = where();
  const oldest = list.querySelector("[data-seq]");
  await new Promise(resolve => {
    const look = () => {
      if (list.querySelector("[data-seq]") === oldest && !start.textContent) return;
      observer.disconnect();
      resolve();
    };
    const observer = new MutationObserver(look);
    observer.observe(scroller, { childList: true, subtree: true });
    look();
  });
  return Math.abs(where() - was);
}
