// Texts of any length that can make a careless page very slow.

/** The longest message, in bytes. */
export const MESSAGE_LENGTH = 16_000;

/** [start, repeated part, end] of each text. */
export const TEXTS = [
  ["http://a", ".", "x"], ["http://a", ")", "x"], ["http://a", "(", "x"],
  ["http://a", "()", "."], ["http://a", "([{", ")]}x"], ["http://a", "。", "x"],
  ["http://a", "'", "x"], ["", "http://", "x"], ["", "http://a", ""],
  ["", "http://a ", ""], ["", "http://a.(", ""], ["", "h", ""],
  ["", "https://[", "]"], ["@a", ".", "x"], ["@a", ".", ""], ["@a", "-._", ""],
  ["@", "a", ""], ["@", "a", "!"], ["", "@", ""], ["", "@a ", ""],
  ["", "@a.", ""], ["", "@anna ", ""], ["", " @", ""], ["", " ", "x"],
  ["", "\n", "x"], ["", ",", "x"], ["", "a,", ""], ["", "#/c/", ""],
  ["#/c/", "a", " x"], ["", "#/c/a", " "], ["", "-", "x"], ["", "a-", ""],
  ["", "\\", "\ud83d"], ["", "\ud83d", ""], ["", "👩‍👩‍👧", ""],
  ["a", "\u0301", ""], ["", "\u202e", "x"], ["", "*_`~", "x"],
  ["", "a\u0301", ""], ["", "क्", ""], ["", "क्\u200d", ""], ["", "👩‍", ""],
  ["", "aא", ""], ["", "\u2067a", ""], ["", "\u202aa\u202bא", ""],
  ["", "\u00ad", "x"], ["", "\t", "x"], ["", "ᄀ", ""], ["", "🇩", ""],
  ["", "a中ع😀", ""], ["a", "\ufe0f", ""], ["", "ༀཱ", ""],
  ["", "ظ", ""], ["http://a", "ڛ", ""],
  ["", "˩", ""], ["", "Ă", ""], ["", "ฐ", ""], ["", "ဓ", ""], ["", "🏿", ""],
  ["", "ຳ", ""], ["", "ำ", ""],
];

export function textOfLength(length, [before, repeated, behind]) {
  const { length: bytes } = new TextEncoder().encode(repeated);
  return before + repeated.repeat(length / bytes) + behind;
}
