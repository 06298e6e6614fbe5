// Checks the invariant of decision 0059 with random text: every letter and digit that a user types
// is displayed.

import assert from "node:assert/strict";
import { test } from "node:test";

import { parseHTML } from "linkedom";

import { readEmoji } from "../../../web/bundler/emoji_table.js";
import { takeCodes } from "../../../web/emoji/table.js";
import { contextOf } from "../../../web/search/context.js";
import { h } from "../../../web/ui/dom.js";
import { summaryOf } from "../../../web/ui/markdown.js";
import { formattedText } from "../../../web/views/formatted_text.js";
import { assertShown, oneOf, randomText } from "../support/random_data.mjs";

globalThis.document = parseHTML("<main></main>").document;
takeCodes(readEmoji());

const draw = message => h("p", {}, formattedText(message)).textContent;

function checkTexts(count, check) {
  for (let i = 0; i < count; ++i) {
    const text = randomText();
    check(text, { body: { text }, hook: oneOf([undefined, "CI"]) });
  }
}

test("a message and a pin show every letter and digit", () => {
  checkTexts(5000, (text, message) => assertShown(text, draw(message)));
  for (const text of ["ำ".repeat(30), "```7``` ".repeat(1001), "7. ".repeat(30)])
    assertShown(text, draw({ body: { text } }));
});

test("a streamed message shows every letter and digit after each append", () =>
  checkTexts(100, whole => {
    let text = "";
    for (const character of whole) assertShown((text += character), draw({ body: { text } }));
  }));

test("previews, quotes and notifications show every letter and digit", () =>
  checkTexts(5000, (text, message) => assertShown(text, summaryOf(message, Infinity))));

test("a search result shows every letter and digit, or indicates truncation", () =>
  checkTexts(1000, rest => {
    const text = `found\n${rest}`;
    const shown = contextOf({ body: { text }, matches: [{ start: 0, end: 5 }] }).join("");
    if (shown.endsWith("…")) assert.ok(shown.length > 200);
    else assertShown(text, shown);
  }));
