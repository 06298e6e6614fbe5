// The page must draw even the longest and slowest messages quickly. In
// Chromium.

import assert from "node:assert/strict";
import { after, before, it } from "node:test";

import { FakeNode } from "../support/fake_node.mjs";
import { arrive_at } from "../support/fake_page.mjs";
import { chromium_is_here, launch_browser } from "../support/person.mjs";
import { MESSAGE_LENGTH, text_of_length, TEXTS }
  from "../support/worst_texts.mjs";

const LIMIT_MS = 600_000;
/** The limit of CPU time. Quadratic code would take a second, and more on a slow
 * machine. */
const DRAWN_MS = 500;
/** Chromium itself needs about 350 ms if the direction changes at each letter. */
const MIXED_DIRECTIONS = { unit: "aא", drawn_ms: 1500 };

let browser;

/** Runs in the page: builds a message, makes the browser lay it out, and
 * removes it. */
async function draw({ text, mentions }) {
  const { keyed_row } = await import("/views/message_row.js");
  const message = { seq: 9, from: "ben", ts: 1, cid: "x", body: { text },
                    mentions };
  const context = { kind: "group", me: "anna", now: 2, animate: () => false,
                    tick_of: () => "", actions: {} };
  const row = { type: "message", message, first: true, last: true };
  const node = keyed_row(row, context).build(false);
  document.querySelector(".messages").append(node);
  node.getBoundingClientRect(); // forces a layout
  node.remove();
}

/** Returns a function for the CPU time of the page's thread, so that other
 * programs do not count. */
async function clock_of(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1000 * metrics.find(({ name }) => name === "TaskDuration").value;
  };
}

before(async () => { browser = chromium_is_here() && await launch_browser(); });
after(() => browser?.close());

it("the page draws the slowest messages quickly", {
  skip: chromium_is_here() ? false : "needs Chromium", timeout: LIMIT_MS,
}, async () => {
  const node = new FakeNode();
  node.add_conversation("c", 1);
  const anna = await arrive_at(node, browser, { hash: "#/c/c" });
  await anna.sees("text 1");
  const clock_ms = await clock_of(anna.page);
  const mentions = Array.from({ length: 50 }, (_, i) => `a${i}`)
    .concat("anna", "a");
  for (const parts of TEXTS) {
    const text = text_of_length(MESSAGE_LENGTH, parts);
    let best = Infinity;
    for (let i = 0; i < 5 && best > DRAWN_MS / 8; ++i) {
      const began = await clock_ms();
      await anna.page.evaluate(draw, { text, mentions });
      best = Math.min(best, await clock_ms() - began);
    }
    const limit = parts[1] === MIXED_DIRECTIONS.unit
      ? MIXED_DIRECTIONS.drawn_ms : DRAWN_MS;
    assert.ok(best < limit, `${JSON.stringify(parts)}: ${best} ms`);
  }
  await anna.leave();
});
