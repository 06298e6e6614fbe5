// The links that let people in, and the usernames that the page suggests.

import assert from "node:assert/strict";
import { it } from "node:test";

import { entryLinkIn, suggestUsername } from "../../../web/entry/links.js";

it("reads a link that was copied with the end of its sentence", () => {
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
