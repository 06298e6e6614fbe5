// The syntax of search operators, such as `from:ben` or `in:"Sales team"`.

/** The operators of other chats are recognised too, so that the search can say that it does not support them. */
const NAMES = "from|in|has|after|before|since|until|on|during|is|to|with";
/** Matches a quoted phrase, in which an operator is ordinary text, or an operator with a quoted or unquoted value. */
const TOKEN = new RegExp(
  `["“„][^"“”]*["“”]?|(?<!\\S)(-?(?:${NAMES}))[:：]\\s*([@#]?)(?:["“„]([^"“”]*)["“”]?|(\\S*))`,
  "gi",
);
/** A wider search shortens each word by up to this many letters, but keeps at least STEM_MIN. */
const ENDING_MAX = 3;
const STEM_MIN = 4;

/**
 * @typedef {object} Operator
 * @property {string} name in lower case, with a leading "-" if it is negated
 * @property {string} sign the "@" or "#" before the value, or ""
 * @property {string} value
 * @property {string} typed the whole operator
 * @property {string} before the search text before the operator
 * @property {string[]} after the words after the operator
 */

/**
 * Splits a search text at the first operator whose name is wanted.
 * @param {string} text
 * @param {(name: string) => boolean} isWanted
 * @returns {Operator | null}
 */
export function findOperator(text, isWanted) {
  const match = [...text.matchAll(TOKEN)].find(([, name]) => name && isWanted(name.toLowerCase()));
  if (!match) return null;
  const [typed, name, sign, quoted, word] = match;
  return {
    name: name.toLowerCase(),
    sign,
    value: (quoted ?? word).trim(),
    typed: typed.trim(),
    before: text.slice(0, match.index).trim(),
    after: text.slice(match.index + typed.length).match(/\S+/g) ?? [],
  };
}

/** @param {string} text */
export const findSender = text => findOperator(text, name => name === "from");

/** @param {(string | string[])[]} parts */
export const joinWords = (...parts) => parts.flat().filter(Boolean).join(" ");

/**
 * Drops the words' endings, so that "policies" also finds "policy": the server matches the beginnings of words.
 * @param {string} text
 * @param {string} [searched] the part of `text` that is no operator. Other words, as in `in:Marketing team`, are kept
 */
export function widen(text, searched = text) {
  const words = new Set(searched.match(/[\p{L}\p{M}]+/gu));
  const parts = new RegExp(
    `(?<!\\S)(?:${NAMES})[:：]\\s*[@#]?(?:["“„][^"“”]*["“”]?|\\S*)|["“„”]|([\\p{L}\\p{M}]+)`,
    "giu",
  );
  return text.replace(parts, (whole, word) => {
    if (!words.has(word)) return word || whole.length > 1 ? whole : "";
    const letters = [...word];
    return letters.slice(0, Math.max(STEM_MIN, letters.length - ENDING_MAX)).join("");
  });
}
