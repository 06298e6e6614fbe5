// Generates random strings, names and JSON, and checks the invariant that every typed letter and
// digit is displayed. The seed is fixed; set CAUCUS_SEED to change it.

import assert from "node:assert/strict";

let state = Number(process.env.CAUCUS_SEED ?? 1);

export function below(count) {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
  return Math.floor((state / 2 ** 32) * count);
}

export const oneOf = choices => choices[below(choices.length)];
const several = (most, make) => Array.from({ length: 1 + below(most) }, make);

/** None of these words is a code block language or an emoji shortcode, which rendering would hide. */
const WORDS = ["Mai", "qu", "é", "я", "重要", "です", "كتاب", "한", "𝒳", "٣", "7", "007", "42"];
const SIGNS = [
  ..."!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~「」。😀\t\r\0\u2028\u202e\ufdd0",
  " ",
  " ",
  " ",
  "\n",
  "\n",
  "\n\n",
  "    ",
  "**",
  "```",
  "~~~",
  "&amp;",
  "&#55;",
  "<qu>",
  " www.qu.org/",
  "qu@qu.org",
  "\n> ",
  "\n- ",
  "\n+ ",
  "\n# ",
  "\n1. ",
  "\n17) ",
  "\n  ",
];
/** Words that rendering may hide: link targets, code block languages and emoji shortcodes. The
 * generator uses these words for nothing else. */
const EXEMPT = /https|target|python|tada/g;
const PAIRS = [
  ...["*", "**", "_", "__", "~~", "`", "``", "```", "\n```\n", "\n~~~", "\\*", "|"].map(sign => [sign, sign]),
  ["```python\n", "```"],
  ["[", "](https://target)"],
  ["![", "](https://target)"],
  ['[qu](https://target "', '")'],
  ["[qu](", ")"],
  ["\n[", "]: qu"],
  ["<!--", "-->"],
  ["<", ">"],
  [" :tada: ", ""],
];

export function randomText(depth = 2) {
  return several(6, () => {
    const kind = below(depth > 0 ? 5 : 4);
    return kind < 4 ? oneOf(kind < 2 ? WORDS : SIGNS) : oneOf(PAIRS).join(randomText(depth - 1));
  })
    .join("")
    .replace(/\]\((\s*<?\s*www)/g, "] ($1"); // avoids an accidental link target
}

/** Fails unless `shown` has the letters and digits of `typed`, and no others. */
export function assertShown(typed, shown) {
  const lettersOf = text => text.replace(EXEMPT, "").replace(/[^\p{L}\p{N}]/gu, "");
  assert.equal(lettersOf(shown), lettersOf(typed), JSON.stringify({ typed, shown }));
}

const KEYS = [
  "text",
  "length",
  "toString",
  "valueOf",
  "toJSON",
  "constructor",
  "__proto__",
  "then",
  "color",
  "name",
  "0",
];

export function randomName() {
  return oneOf([...KEYS, "._-", "<b>", "%", "$&", '"]', "😀", "𝒳 ß", "ﷺ", "كتاب"]);
}

function randomJson(depth) {
  return oneOf([
    () => oneOf([null, true, 0, -1, 1e308, "", [], {}, { toString: 1 }, { length: { toString: 1 } }]),
    () => randomText(0),
    ...(depth > 0 ? [() => several(3, () => randomJson(depth - 1)), () => randomObject(depth - 1)] : []),
  ])();
}

/** Returns a random object for `body` or `data`, with keys that are special to JavaScript or to the
 * web client. */
export function randomObject(depth = 2) {
  return Object.fromEntries(several(3, () => [oneOf(["text", oneOf(KEYS)]), randomJson(depth)]));
}
