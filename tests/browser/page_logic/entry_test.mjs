// Tests how the web client parses setup, invite and reset links, and which usernames it suggests.

import assert from "node:assert/strict";
import { it } from "node:test";

import { entryLinkIn, suggestUsername } from "../../../web/entry/links.js";

it("parses a link that was copied with trailing punctuation", () => {
  assert.deepEqual(entryLinkIn("#i=a-B_1)."), { kind: "invite", code: "a-B_1" });
  for (const hash of ["", "#i=", "#i=..", "#activation=a", "#/c/i=a"]) assert.equal(entryLinkIn(hash), null, hash);
});

it("suggests a username that the node accepts, or none", () => {
  assert.deepEqual([" Zoë  O'Neill ", "Łukasz Groß", "-J. R.", "Ａｎｎ 🎉", "李明"].map(suggestUsername), [
    "zoe.oneill",
    "lukasz.gross",
    "j.r",
    "ann",
    "",
  ]);
});
