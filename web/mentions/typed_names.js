// Replaces the display names that a user has typed after "@" with user ids.

import { mentionsIn } from "../ui/markdown.js";
import { nameFinder, nameStarts } from "../ui/mentions.js";

/** @typedef {{start: number, length: number, users: string[]}} TypedName */

/**
 * Replaces each range in `names`, which are in text order.
 * @param {string} text
 * @param {TypedName[]} names
 * @param {(name: TypedName, index: number) => string} write
 */
function replaceNames(text, names, write) {
  return names.reduceRight(
    (result, name, i) => result.slice(0, name.start) + write(name, i) + result.slice(name.start + name.length),
    text,
  );
}

/**
 * Filters out names inside code and links, by substituting placeholders and running the Markdown parser.
 * @param {string} text
 * @param {TypedName[]} names
 */
function inProse(text, names) {
  const probe = (/** @type {number} */ i) => `probe${i}x`;
  const found = mentionsIn(
    replaceNames(text, names, (_, i) => probe(i)),
    (/** @type {string} */ id) => /^probe\d+x$/.test(id),
  );
  return names.filter((_, i) => found.includes(probe(i)));
}

/**
 * Turns "@Anna Lee" into "@alee". `ambiguous` is the first typed name that matches several users.
 * @param {string} text
 * @param {Map<string, string>} users display names, by user id
 * @returns {{text: string, ambiguous: string | undefined}}
 */
export function withIds(text, users) {
  const find = nameFinder(users);
  const found = /** @type {TypedName[]} */ (nameStarts(text).map(({ start, rest }) => ({ start, ...find(rest) })));
  const typed = (/** @type {TypedName} */ { start, length }) => text.slice(start, start + length);
  const names = inProse(
    text,
    found.filter((name, i) => name.users && name.start + name.length < (found[i + 1]?.start ?? Infinity)),
  );
  return {
    text: replaceNames(
      text,
      names.filter(({ users }) => users.length === 1),
      ({ users }) => users[0],
    ),
    ambiguous: names.filter(({ users }) => users.length > 1).map(typed)[0],
  };
}
