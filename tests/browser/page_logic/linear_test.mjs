// Tests that all text processing in the web client takes linear time, even for adversarial input.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { toJson } from "../../../clients/javascript/client/json.js";
import { visibleText } from "../../../clients/javascript/client/visible_text.js";
import { beginningOf, hueOf, initialsOf, linkParts, textOf } from "../../../web/ui/format.js";
import { closeSpans } from "../../../web/editing/formatting.js";
import { quotedCodeOf } from "../../../web/editing/pasted_code.js";
import { tableOf } from "../../../web/editing/pasted_table.js";
import { findOperator, widen } from "../../../web/search/operators.js";
import { withIds } from "../../../web/mentions/typed_names.js";
import { begunAt, mentionParts, suggestions } from "../../../web/ui/mentions.js";
import { codeAt } from "../../../web/emoji/search.js";
import { contextOf } from "../../../web/search/context.js";
import { parseText } from "../../../web/ui/markdown.js";
import { convOf, namesIn } from "../../../web/ui/names.js";
import { MESSAGE_LENGTH, textOfLength, TEXTS } from "../support/worst_texts.mjs";

const LONGER = 8;
/** A generous limit for slow machines. Most inputs take a few milliseconds. */
const MESSAGE_MAX_MS = 100;
/** Durations below this are mostly measurement noise, and cannot be compared. */
const NOISE_MS = 2;
/**
 * The Markdown parser's timings are noisier: it allocates many objects, and only long inputs trigger
 * garbage collection.
 */
const PARSER_NOISE_MS = 15;

const USERS = Array.from({ length: 50 }, (_, i) => `a${i}`).concat("anna", "a");
const isUser = name => USERS.includes(name);

const FORMATTERS = {
  closeSpans,
  tableOf,
  quotedCodeOf,
  widen,
  findOperator: text => findOperator(text, () => true),
  linkParts,
  initialsOf,
  hueOf,
  namesIn,
  convOf,
  toJson,
  visibleText,
  beginningOf: text => beginningOf(text),
  parseText: text => parseText(text, isUser),
  contextOf: text => contextOf({ files: [{ name: text }], matches: [{ file: 0, start: 0, end: text.length / 2 }] }),
  codeAt: text => codeAt(text, text.length),
  textOf: text => textOf({ body: { text } }),
  withIds: text => withIds(text, new Map([["ann", "Ann Lee"]])),
  mentionParts: text => mentionParts(text, isUser),
  begunAt: text => begunAt(text, text.length),
  suggestions: text => suggestions(text, USERS),
};

/** Returns the CPU time of this process, which other processes do not affect. */
function nowMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Returns the shortest time of several attempts, because garbage collection can delay some of them. */
function timeOf(format, text, goodEnoughMs) {
  let best = Infinity;
  for (let i = 0; i < 5 && best > goodEnoughMs; ++i) {
    const began = nowMs();
    format(text);
    best = Math.min(best, nowMs() - began);
  }
  return best;
}

describe("text processing takes linear time", () => {
  for (const [name, format] of Object.entries(FORMATTERS))
    it(name, () => {
      const noiseMs = ["parseText", "quotedCodeOf"].includes(name) ? PARSER_NOISE_MS : NOISE_MS;
      // The web client calls `withIds`, which resolves typed @names to user ids, only for text that
      // contains an @. Other inputs would only test the parser again.
      for (const parts of TEXTS.filter(parts => name !== "withIds" || `${parts}`.includes("@"))) {
        const what = `${name} of ${JSON.stringify(parts)}`;
        const shortMs = timeOf(format, textOfLength(MESSAGE_LENGTH, parts), noiseMs);
        assert.ok(shortMs < MESSAGE_MAX_MS, `${what}: ${shortMs} ms`);
        // Allow four times the linear estimate. A quadratic algorithm would take eight times the
        // estimate.
        const allowedMs = 4 * LONGER * Math.max(shortMs, noiseMs);
        const longMs = timeOf(format, textOfLength(LONGER * MESSAGE_LENGTH, parts), allowedMs);
        assert.ok(longMs < allowedMs, `${what}: ${shortMs} ms, then ${longMs} ms`);
      }
    });
});
