// Makes every character of an approval request visible. The server and the Python SDK have the same function.

/** Characters that look empty, although no Unicode property says so, such as the blank braille pattern. */
const BLANK_SHAPES = "\u2800\ufffc\u{1d159}\u{13441}\u{13442}";

/** Formats a character as in `<U+202E>`. */
export const codeOf = character => `<U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, "0")}>`;

export function visibleText(value) {
  const text = typeof value === "string" ? value : value === undefined || value === null ? "" : JSON.stringify(value);
  // Also matches imitations of the notation. Built here, so that engines without `\p` can still load the SDK.
  const suspect = new RegExp(`[\\p{C}\\p{Z}\\p{Default_Ignorable_Code_Point}${BLANK_SHAPES}⏎␣]|<(?=U\\+)`, "gu");
  return text.replace(suspect, (character, at) => {
    if (character === " ") return (text[at - 1] ?? " ") === " " || (text[at + 1] ?? " ") === " " ? "␣" : " ";
    return character === "\n" ? "⏎" : codeOf(character);
  });
}
