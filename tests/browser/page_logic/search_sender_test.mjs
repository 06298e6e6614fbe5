// The `from:` search operator.

import assert from "node:assert/strict";
import { it } from "node:test";

import { resolveSender } from "../../../web/search/sender.js";

const NAMES = { ann: "Ann Lee", ben: "Ben Ott", u1: "Ben Adler", u2: "Émile Zola", u3: "Kim Lee", u4: "Kimberly" };
const BOT = { user: "deploy" };
/** A store without a directory. The only member of any conversation is Ben Adler. */
const store = {
  me: "ann",
  wantContacts() {},
  knownUsers: () => Object.keys(NAMES),
  client: { hello: { directory: "off" }, profiles: users => ({ profiles: users.includes(BOT.user) ? [BOT] : [] }) },
  profiles: {
    load() {},
    loadedNameOf: user => NAMES[user],
    search: () => ({ profiles: [{ user: "u1", name: NAMES.u1 }] }),
  },
};

it("finds the sender by username or display name, at any position", async () => {
  for (const [typed, from, text, conv] of [
    ["from:ben billing", "ben", "billing"],
    ['late From:@Ben "billing run"', "ben", 'late "billing run"'],
    ["billing from: me", "ann", "billing"],
    ["from:ben", "ben", ""],
    ["from:ben adler billing", "u1", "billing"],
    ["from:@ben adler", "ben", "adler"],
    ["from:“Ben Adler” billing", "u1", "billing"],
    ["from:emi", "u2", ""],
    ["from:kim", "u3", ""],
    ["from:Deploy failed", "deploy", "failed"],
    ["from:ben", "u1", "", "g:1"],
    ["from:@ben", "ben", "", "g:1"],
    ['"mail from:ben" valid_from:1', undefined, '"mail from:ben" valid_from:1'],
  ]) {
    const { fields } = await resolveSender(store, { text: typed, conv });
    assert.deepEqual([fields.from, fields.text], [from, text], typed);
  }
});

it("explains a missing, unknown or ambiguous sender instead of searching", async () => {
  const resolve = text => resolveSender(store, { text });
  for (const text of ["from:", "from:@", "from:ann from:ben"]) assert.match((await resolve(text)).hint, /one sender/);
  assert.deepEqual(await resolve("from:zed x"), { hint: "There is no user named zed." });
  assert.deepEqual((await resolve("x from:lee")).choices, [
    { user: "ann", text: "from:@ann x" },
    { user: "u3", text: "from:@u3 x" },
  ]);
});
