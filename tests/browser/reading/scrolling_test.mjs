// Tests that long lists render few DOM elements, and that the read position follows scrolling. Uses
// a fake node.

import assert from "node:assert/strict";
import { after, afterEach, before, describe, it } from "node:test";

import { FakeNode } from "../support/fake_node.mjs";
import { arriveAt } from "../support/fake_page.mjs";
import { chromiumIsHere, launchBrowser } from "../support/user.mjs";

/** More than the 1,000 messages that the web client keeps in memory. */
const MESSAGES = Number(process.env.CAUCUS_SCROLLED_MESSAGES ?? 1300);

let browser, node, group, anna, page;

async function openGroup(count, { read = count, others = 0, textOf = seq => `text ${seq}` } = {}) {
  node = new FakeNode();
  group = node.addLunchGroup();
  for (let seq = 3; seq <= count; ++seq) group.say("ben", textOf(seq));
  group.row.read = read;
  for (let i = 0; i < others; ++i) node.addConversation(`other${i}`, 0);
  anna = await arriveAt(node, browser, { hash: "#/c/g" });
  ({ page } = anna);
  await sees(Math.min(count, read + 1));
}

const sees = seq =>
  page.waitForFunction(seq => {
    const row = document.querySelector(`[data-seq="${seq}"]`)?.getBoundingClientRect();
    const view = document.querySelector(".scroller")?.getBoundingClientRect();
    return row?.bottom > view?.top && row.top < view.bottom;
  }, seq);
const unread = () => page.locator(".jump .badge").textContent().then(Number);
const countElements = () => page.locator("*").count();

/** Scrolls in steps until the message `seq` reaches the middle of the view. Returns the peak number
 * of DOM elements, and the largest layout shift of a row in pixels. */
const scrollTo = (seq, step) =>
  page.locator(".scroller").evaluate(
    async (scroller, [seq, step]) => {
      const middle = scroller.getBoundingClientRect().top + scroller.clientHeight / 2;
      const topOf = row => row.getBoundingClientRect().top;
      const most = { elements: 0, jump: 0 };
      for (;;) {
        scroller.scrollTop += step;
        const row = [...scroller.querySelectorAll("[data-seq]")].find(row => topOf(row) > middle);
        const top = topOf(row);
        await new Promise(requestAnimationFrame);
        most.jump = Math.max(most.jump, Math.abs(topOf(row) - top));
        most.elements = Math.max(most.elements, document.querySelectorAll("*").length);
        if ((row.dataset.seq - seq) * step >= 0) return most;
      }
    },
    [seq, step],
  );

async function leaveAndReturn() {
  await page.evaluate(() => {
    location.hash = "#/";
  });
  await page.locator(".chat").waitFor({ state: "hidden" });
  await anna.row("Lunch").click();
}

describe("scrolling", { skip: !chromiumIsHere() && "needs Chromium", timeout: 600_000 }, () => {
  before(async () => {
    browser = await launchBrowser();
  });
  after(() => browser?.close());
  afterEach(() => anna.leave());

  it("the list stays at the bottom until the user scrolls", async () => {
    await openGroup(80);
    const scroller = page.locator(".scroller");
    const distanceToEnd = () =>
      scroller.evaluate(async element => {
        await new Promise(requestAnimationFrame);
        await new Promise(requestAnimationFrame); // scroll events fire one animation frame later
        return element.scrollHeight - element.scrollTop - element.clientHeight;
      });
    const staysAfter = async (what, action) => {
      await action;
      assert.ok((await distanceToEnd()) <= 1, what);
    };
    const receive = text => {
      node.tellEntry(group.say("ben", text));
      return anna.sees(text);
    };
    for (const key of [..."ab\ncd\nef\ngh\ni", "Backspace", "Backspace"])
      await staysAfter(key, page.locator("#composer").press(key === "\n" ? "Shift+Enter" : key));
    await staysAfter("a new message", receive("incoming"));
    await staysAfter(
      "sending",
      page.keyboard.press("Enter").then(() => sees(82)),
    );
    await staysAfter("the reply bar", anna.act("incoming", "Reply"));
    for (const [width, height] of [
      [1280, 400],
      [390, 844],
      [1280, 800],
    ])
      await staysAfter(`a window of ${width} x ${height}`, page.setViewportSize({ width, height }));
    await staysAfter(
      "a row that grows",
      anna.message("incoming").evaluate(row => {
        row.style.height = "300px";
      }),
    );
    await staysAfter(
      "a bar that is replaced",
      page.locator(".composer:visible").evaluate(composer => {
        composer.style.display = "none";
        composer.getBoundingClientRect();
        Object.assign(composer.style, { display: "", paddingTop: "100px" });
      }),
    );

    await scroller.evaluate(element => {
      element.scrollTop -= 200;
    });
    await distanceToEnd();
    await page.locator("#composer").press("Shift+Enter");
    await receive("later");
    assert.ok((await distanceToEnd()) > 200);
  });

  it("a long history needs few elements, never jumps, and keeps the scroll position", async t => {
    await openGroup(MESSAGES, { others: 3000, textOf: seq => (seq % 7 ? "short" : "three\nshort\nlines") });
    await page.keyboard.press("Control+k"); // loads all conversations
    await page.keyboard.press("Escape");
    const { elements, jump } = await scrollTo(100, -1000);
    t.diagnostic(`${elements} elements, ${jump} pixels`);
    assert(elements < 4000 && jump < 1);
    await scrollTo(130, 100);
    node.tellEntry(group.say("anna", "from her phone"));
    await leaveAndReturn();
    await sees(130);
    await page.locator(".scroller").press("End");
    await sees(MESSAGES + 1);
  });

  it("renders fewer rows if they are complex, and the arrow keys still reach the others", async () => {
    await openGroup(60, { textOf: () => "**a** `b` ".repeat(50) });
    assert((await countElements()) < 3000);
    await page.locator(".scroller").focus();
    for (let i = 0; i < 25; ++i) await page.keyboard.press("ArrowUp");
    assert.equal(await page.locator(":focus").getAttribute("data-seq"), "36");
    await sees(36);
  });

  it("the read position follows scrolling, but not a jump", async () => {
    await openGroup(303, { read: 2 });
    await scrollTo(170, 400);
    await leaveAndReturn();
    const read = Number(await page.locator(".divider + li").getAttribute("data-seq"));
    assert(read > 170 && read < 195, `${read}`);
    await sees(read);
    await page.evaluate(() => {
      location.hash = "#/c/g/260";
    });
    await sees(260);
    await scrollTo(270, 100);
    await leaveAndReturn();
    assert((await page.locator(".divider + li").getAttribute("data-seq")) < 210);
  });

  it("opening the settings keeps the scroll position, and marks nothing as read", async () => {
    await openGroup(60, { read: 2 });
    await anna.choose("Settings");
    await page.getByRole("button", { name: "Close settings" }).click();
    await page.locator(".divider").waitFor();
    await sees(await page.locator(".divider + li").getAttribute("data-seq"));
    assert((await unread()) > 20);
  });

  it("marking as read requires focus, and resumes at the first message that scrolled past", async () => {
    const setFocus = hasFocus =>
      page.evaluate(hasFocus => {
        document.hasFocus = () => hasFocus; // Playwright gives every page the focus
        dispatchEvent(new Event(hasFocus ? "focus" : "blur"));
      }, hasFocus);
    await openGroup(10);
    await setFocus(false);
    for (let i = 0; i < 40; ++i) node.tellEntry(group.say("ben", "news"));
    await sees(50);
    assert.equal(await unread(), 40);
    await setFocus(true);
    await sees(11);
    assert((await unread()) > 20 && (await unread()) < 40);
  });
});
