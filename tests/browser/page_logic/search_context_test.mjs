// Tests the snippet that a search result shows.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { contextOf } from "../../../web/search/context.js";

/** Returns the snippet for `marked`. Vertical bars enclose the server's matches in the input, and
 * the highlights in the result. */
function show(marked) {
  let end = 0;
  const matches = marked
    .split("|")
    .map(part => ({ start: end, end: (end += Buffer.byteLength(part)) }))
    .filter((_, i) => i % 2);
  const body = { text: marked.replaceAll("|", "") };
  return contextOf({ body, matches, mentions: ["ann"] }, () => "Ann Lee").join("|");
}

describe("a search result", () => {
  for (const [name, marked, shown] of [
    ["has no formatting", "# 😀 **|Café|**\n> `|cafe|.txt`", "😀 |Café| |cafe|.txt"],
    ["names a mentioned person", "_Hi_ @|ann|", "Hi @|Ann| Lee"],
    ["marks whole words", "party |art| |artist|", "party |art| |artist|"],
    ["marks Chinese inside a sentence", "**在**A|北京|见", "在A|北京|见"],
    ["marks a part of a word", "party Pop|Art| v|1.2| ال|كتاب|", "party Pop|Art| v|1.2| ال|كتاب|"],
    ["marks only the string", "OPS-123 |OPS-12| C |C++|", "OPS-123 |OPS-12| C |C++|"],
    ["marks a phrase across formatting", "key **|red**\nkey|", "key |red key|"],
    ["shows a link whose address matches", "[The map](https://|osm|.org)", "The map"],
  ])
    it(name, () => assert.equal(show(marked), shown));
});
