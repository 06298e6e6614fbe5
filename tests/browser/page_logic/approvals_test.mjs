// Tests that the web client's renderers show every character of an approval request.
import assert from "node:assert/strict";
import { test } from "node:test";

import { pushTextOf } from "../../../web/alerts/push_text.js";
import { readEmoji } from "../../../web/bundler/emoji_table.js";
import { takeCodes } from "../../../web/emoji/table.js";
import { contextOf } from "../../../web/search/context.js";
import { parseMessage, plainText, summaryOf } from "../../../web/ui/markdown.js";
import { APPROVAL_TEXTS, readBack } from "../../process/lib/approval_texts.mjs";

takeCodes(readEmoji());

const RENDERERS = [
  message => plainText(parseMessage(message)),
  summaryOf,
  message => contextOf({ ...message, matches: [{ start: 0, end: 1 }] }).join(""),
];
const requestWith = text => ({ once: true, body: { text }, mentions: ["ann"] });

test("a reader can reconstruct the text from visible characters", () => {
  for (const text of APPROVAL_TEXTS.map(text => `x ${text}`))
    for (const render of RENDERERS) {
      const shown = render(requestWith(text));
      assert.match(shown, /^[!-~⏎␣]+( [!-~⏎␣]+)*$/);
      assert.equal(readBack(shown), text);
    }
});

test("a shortened preview ends in an ellipsis", () => {
  for (const text of APPROVAL_TEXTS) assert.match(summaryOf(requestWith(text.repeat(101))), /…$/);
});

test("the service worker shows the code block in a push verbatim", async () => {
  const fence = "`".repeat(7);
  for (const text of APPROVAL_TEXTS) {
    const shown = summaryOf(requestWith(text));
    assert.equal(await pushTextOf({ text: `${fence}\n${shown}\n${fence}` }), shown);
  }
});

test("a body without text is shown as JSON", () => {
  assert.equal(summaryOf(requestWith(["rm"])), '{"text":["rm"]}');
});
