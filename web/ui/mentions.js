// Finds names after an @ in what people write. Plain functions.

import { foldName } from "./names.js";

/** The node's limit for one message. */
export const MENTIONS_MAX = 50;
const SUGGESTIONS_MAX = 6;
const NAME_MAX = 64;

/** The words that mention all members, and their `mentions_all`. */
export const MENTION_SCOPES = new Map([
  ["everyone", "everyone"],
  ["channel", "everyone"],
  ["all", "everyone"],
  ["here", "here"],
]);

/** Scripts that need no blank before or after a name. */
const UNSPACED =
  "[\\p{sc=Han}\\p{sc=Hira}\\p{sc=Kana}ー\\p{sc=Hang}\\p{sc=Thai}\\p{sc=Laoo}" + "\\p{sc=Khmr}\\p{sc=Mymr}]";
const LETTER = `(?!${UNSPACED})[\\p{L}\\p{M}\\p{N}](?<!\\ufe0f)`;
/** An @ inside a word does not count: mail and web addresses mention nobody. */
const BEGIN = `(?<!(?:${LETTER})[_.|+=~-]?|[@/])[@＠]`;
const NAMED = new RegExp(`${BEGIN}((?:${LETTER}|[_.@|+=~-])+)`, "gu");
const SIGN = new RegExp(`${BEGIN}(?=[\\p{L}\\p{N}])`, "gu");
const STARTS_WITH_LETTER = new RegExp(`^${LETTER}`, "u");
const FIRST_WORDS = new RegExp(`^${UNSPACED}{1,2}|^((?:${LETTER})+)( (?:${LETTER})+)?`, "u");
const BEGUN = new RegExp(`${BEGIN}([\\p{L}\\p{M}\\p{N}_.@|+=~-]{0,64})$`, "iu");
/** What may follow a name: the end of the sentence, or a sign such as the + of
 * "@ann+1", which could also be part of a name. */
const BEHIND = /[._-]*(?:[@|+=~]|$)/y;

/** Returns the user at the start of `text`, or null. A name may end with a dot,
 * and so may a sentence: the longest name that exists counts. */
function userOf(text, isUser) {
  for (let end = Math.min(text.length, NAME_MAX); end > 0; --end) {
    BEHIND.lastIndex = end;
    if (!BEHIND.test(text)) continue;
    const typed = text.slice(0, end);
    const name = [typed, typed.toLowerCase()].find(isUser);
    if (name !== undefined) return name;
  }
  return null;
}

/** Splits a text at the names of users: [{text, user?}]. */
export function mentionParts(text, isUser) {
  const parts = [];
  let end = 0;
  for (const { index, 1: word } of text.matchAll(NAMED)) {
    const user = userOf(word, isUser);
    if (user === null) continue;
    if (index > end) parts.push({ text: text.slice(end, index) });
    end = index + 1 + user.length;
    parts.push({ text: text.slice(index, end), user });
  }
  if (end < text.length) parts.push({ text: text.slice(end) });
  return parts;
}

/** Returns [{start, rest}]: where a name may follow an @, and the text from there on. */
export function nameStarts(text) {
  return [...text.matchAll(SIGN)]
    .slice(0, MENTIONS_MAX)
    .map(({ index }) => ({ start: index + 1, rest: text.slice(index + 1, index + 2 + NAME_MAX).split("\n")[0] }));
}

/** The texts with which the directory finds the name that `rest` begins with. */
export function searchTexts(rest) {
  return FIRST_WORDS.exec(rest)?.slice(0, 2).filter(Boolean) ?? [];
}

/** `people`: Map id -> name. Returns a function that finds the longest id, name or first
 * name at the start of a text: {length, users}, or null. */
export function nameFinder(people) {
  const holders = new Map();
  for (const [user, name] of people) {
    const words = foldName(name).split(" ");
    for (const form of new Set([words.join(" "), words.join(""), words[0]]))
      holders.set(form, (holders.get(form) ?? new Set()).add(user));
  }
  return rest => {
    const [first] = mentionParts(`@${rest}`, id => people.has(id) || MENTION_SCOPES.has(id));
    const byId = first.user ? { length: first.user.length, users: [first.user] } : null;
    // Otherwise the name "ann please" would take mentions from ann.
    if (byId && (rest.startsWith(first.user) || MENTION_SCOPES.has(first.user))) return byId;
    for (let length = rest.length; length > (byId?.length ?? 0); --length) {
      const users =
        /\S/.test(rest[length - 1]) &&
        !STARTS_WITH_LETTER.test(rest.slice(length)) &&
        holders.get(foldName(rest.slice(0, length)));
      if (users) return { length, users: [...users] };
    }
    return byId;
  };
}

/** The unfinished name before the caret: {start, begun}, or null. `start` is
 * the position of its @. */
export function begunAt(text, caret) {
  const match = BEGUN.exec(text.slice(0, caret));
  return match && { start: match.index, begun: match[1].toLowerCase() };
}

/** The users to suggest for `begun`: the one with this id, then those whose id
 * or a word of whose name starts with it, then those whose id contains it. In
 * scripts without case, a word may begin anywhere in a name. */
export function suggestions(begun, users, nameOf = () => "") {
  const wanted = foldName(begun.slice(0, NAME_MAX + 1));
  const joined = text => text.replaceAll(" ", "");
  const rankOf = user =>
    [
      user === begun,
      ` ${foldName(`${user} ${nameOf(user)}`)}`.includes(` ${wanted}`),
      user.toLowerCase().includes(wanted),
      /^\p{Lo}/u.test(wanted) && joined(foldName(nameOf(user) ?? "")).includes(joined(wanted)),
    ].indexOf(true);
  return users
    .map(user => ({ user, rank: rankOf(user) }))
    .filter(({ rank }) => rank >= 0)
    .sort((a, b) => a.rank - b.rank || (a.user < b.user ? -1 : 1))
    .slice(0, SUGGESTIONS_MAX)
    .map(({ user }) => user);
}
