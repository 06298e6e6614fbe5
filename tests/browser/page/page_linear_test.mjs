// Tests in Chromium that the web client renders worst-case messages quickly.

import assert from "node:assert/strict";
import { after, before, it } from "node:test";
import { fileURLToPath } from "node:url";

import { buildSync } from "../../../web/node_modules/esbuild/lib/main.js";
import { FakeNode } from "../support/fake_node.mjs";
import { arriveAt } from "../support/fake_page.mjs";
import { chromiumIsHere, launchBrowser } from "../support/user.mjs";
import { MESSAGE_LENGTH, textOfLength, TEXTS } from "../support/worst_texts.mjs";

const LIMIT_MS = 600_000;
/** The CPU time limit for rendering. A quadratic algorithm would take a second, or more on a slow
 * machine. */
const DRAWN_MS = 500;
/** Text whose direction changes at each letter gets a higher limit, because Chromium itself needs about 350 ms. */
const MIXED_DIRECTIONS = { unit: "aא", drawnMs: 1500 };

let browser;

/** The web client's bundle exports nothing, so the test bundles its own script. */
const {
  outputFiles: [SCRIPT],
} = buildSync({
  entryPoints: [fileURLToPath(new URL("../../../web/views/formatted_text.js", import.meta.url))],
  bundle: true,
  write: false,
  external: ["emoji-table"],
  loader: { ".css": "empty" },
  globalName: "window.view",
  define: { "import.meta.url": "location.href" },
});

/** Runs in the browser: builds a message, makes the browser lay it out, and removes it. */
function draw({ text, mentions }) {
  const node = document.querySelector(".message").cloneNode(true);
  const buildMention = textContent =>
    Object.assign(document.createElement("span"), { className: "mention", textContent });
  node.querySelector(".text").replaceChildren(...window.view.formattedText({ body: { text }, mentions }, buildMention));
  document.querySelector(".messages").append(node);
  node.getBoundingClientRect(); // forces a layout
  node.remove();
}

/** Returns a function that reads the CPU time of the renderer thread, which other processes do not
 * affect. */
async function clockOf(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1000 * metrics.find(({ name }) => name === "TaskDuration").value;
  };
}

before(async () => {
  browser = chromiumIsHere() && (await launchBrowser());
});
after(() => browser?.close());

it("the web client renders worst-case messages quickly", {
  skip: chromiumIsHere() ? false : "needs Chromium",
  timeout: LIMIT_MS,
}, async () => {
  const node = new FakeNode();
  node.addConversation("c", 1);
  const anna = await arriveAt(node, browser, { hash: "#/c/c" });
  await anna.sees("text 1");
  await anna.page.evaluate(SCRIPT.text);
  const clockMs = await clockOf(anna.page);
  const mentions = Array.from({ length: 50 }, (_, i) => `a${i}`).concat("anna", "a");
  for (const parts of TEXTS) {
    const text = textOfLength(MESSAGE_LENGTH, parts);
    let best = Infinity;
    for (let i = 0; i < 5 && best > DRAWN_MS / 8; ++i) {
      const began = await clockMs();
      await anna.page.evaluate(draw, { text, mentions });
      best = Math.min(best, (await clockMs()) - began);
    }
    const limit = parts[1] === MIXED_DIRECTIONS.unit ? MIXED_DIRECTIONS.drawnMs : DRAWN_MS;
    assert.ok(best < limit, `${JSON.stringify(parts)}: ${best} ms`);
  }
  await anna.leave();
});
