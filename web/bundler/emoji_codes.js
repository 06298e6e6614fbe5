// Writes the rows of the C++ array in net/slack/emoji_codes.cpp (decision 0038).
//
// Usage: node emoji_codes.js FILE

import { writeFileSync } from "node:fs";

import { CODE_LISTS, DATA, typedForm } from "./emoji_table.js";

const escapeText = emoji =>
  [...emoji].map(character => `\\U${character.codePointAt(0).toString(16).padStart(8, "0")}`).join("");

// Unlike the web client's emoji table, this table includes skin tones and the newest emoji.
const rows = new Map();
for (const list of CODE_LISTS)
  for (const { emoji, hexcode } of DATA)
    for (const code of [list[hexcode] ?? []].flat())
      if (!rows.has(code)) rows.set(code, `{"${code}", "${escapeText(typedForm(emoji))}"},\n`);
writeFileSync(
  process.argv[2],
  [...rows.keys()]
    .sort()
    .map(code => rows.get(code))
    .join(""),
);
