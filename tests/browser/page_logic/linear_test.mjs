// Everything that the page does with a text must take time in proportion to its
// length, even if somebody has made the text to be slow.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { to_json } from "../../../clients/javascript/client/json.js";
import { beginning_of, hue_of, initials_of, link_parts, text_of }
  from "../../../web/ui/format.js";
import { begun_at, mention_parts, mentions_in, suggestions }
  from "../../../web/ui/mentions.js";
import { conv_of, names_in } from "../../../web/ui/names.js";
import { MESSAGE_LENGTH, text_of_length, TEXTS }
  from "../support/worst_texts.mjs";

const LONGER = 8;
/** For a slow machine: most take a few milliseconds. */
const MESSAGE_MAX_MS = 100;
/** Shorter times are too inexact to compare. */
const NOISE_MS = 2;

const USERS = Array.from({ length: 50 }, (_, i) => `a${i}`).concat("anna", "a");
const is_user = name => USERS.includes(name);

const FORMATTERS = {
  link_parts, initials_of, hue_of, names_in, conv_of, to_json,
  beginning_of: text => beginning_of(text),
  text_of: text => text_of({ body: { text } }),
  mention_parts: text => mention_parts(text, is_user),
  mentions_in: text => mentions_in(text, is_user),
  begun_at: text => begun_at(text, text.length),
  suggestions: text => suggestions(text, USERS),
};

/** The CPU time of this process, so that other programs do not count. */
function now_ms() {
  return process.cpuUsage().user / 1000;
}

/** The shortest of several attempts, because garbage collection can delay some
 * of them. */
function time_of(format, text, good_enough_ms) {
  let best = Infinity;
  for (let i = 0; i < 5 && best > good_enough_ms; ++i) {
    const began = now_ms();
    format(text);
    best = Math.min(best, now_ms() - began);
  }
  return best;
}

describe("the time for a text is in proportion to its length", () => {
  for (const [name, format] of Object.entries(FORMATTERS))
    it(name, () => {
      for (const parts of TEXTS) {
        const what = `${name} of ${JSON.stringify(parts)}`;
        const short_ms = time_of(
          format, text_of_length(MESSAGE_LENGTH, parts), NOISE_MS);
        assert.ok(short_ms < MESSAGE_MAX_MS, `${what}: ${short_ms} ms`);
        // Allows four times more than proportional time. Quadratic time would
        // be eight times more.
        const allowed_ms = 4 * LONGER * Math.max(short_ms, NOISE_MS);
        const long_ms = time_of(
          format, text_of_length(LONGER * MESSAGE_LENGTH, parts), allowed_ms);
        assert.ok(long_ms < allowed_ms,
                  `${what}: ${short_ms} ms, then ${long_ms} ms`);
      }
    });
});
