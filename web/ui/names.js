// Parses and normalises usernames, display names and conversation links.

import { claimsOf } from "../client/claims.js";
import { t } from "../i18n/i18n.js";

const USER = /^(?!\.{1,2}$)[a-z0-9._@|+=~-]{1,64}$/i;
const LINK = /#\/c\/([^\s/]+)(?:\/(\d{1,15})|\/thread\/(\d{1,15}))?$/;
/** Letters that Unicode normalisation does not decompose. Mirrors the server's folding (support/folding.cpp). */
const PLAIN_LETTERS = {
  ß: "ss",
  æ: "ae",
  œ: "oe",
  ø: "o",
  ł: "l",
  đ: "d",
  ð: "d",
  þ: "th",
  ħ: "h",
  ı: "i",
  ς: "σ",
  // Arabic and Persian, as in support/scripts.cpp
  "\u0640": "",
  "\u0671": "\u0627",
  "\u06A9": "\u0643",
  "\u0649": "\u064A",
  "\u06CC": "\u064A",
  "\u0629": "\u0647",
  "\u06BE": "\u0647",
  "\u06C1": "\u0647",
  "\u06C3": "\u0647",
  "\u06D5": "\u0647", // NFKD decomposes U+06C0 to U+06D5
};

export const nameRules = () => t("Usernames can only have letters, digits and these characters: . _ - + = ~ @ |");

export const isUserId = text => USER.test(text);

/** Normalises a name for matching: removes case, accents, invisible characters and repeated whitespace. */
export function foldName(name) {
  return name
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\p{M}\p{Default_Ignorable_Code_Point}]/gu, "")
    .replace(/\P{ASCII}/gu, letter => PLAIN_LETTERS[letter] ?? letter)
    .replace(/\s+/g, " ")
    .trim();
}

/** Runs `action(names)` with the usernames as typed, because `Bob` and `bob` can be different users.
 * Phone keyboards capitalise the first letter, so if `Bob` does not exist, retries with `bob`. */
export async function withNames(store, names, action) {
  try {
    return await action(names);
  } catch (error) {
    if (error.code !== "user_not_found") throw error;
    const capitalised = names.filter(name => /^[A-Z][^A-Z]*$/.test(name));
    const unknown = names.length === 1 ? capitalised : await findUnknown(store, capitalised).catch(() => []);
    if (unknown.length === 0) throw error;
    return action([...new Set(names.map(name => (unknown.includes(name) ? name.toLowerCase() : name)))]);
  }
}

/** Returns the usernames that certainly have no account. */
async function findUnknown(store, names) {
  // Without permission to look up users (`find`), `profile.get` also omits users who exist.
  if (names.length === 0 || !store.may("find")) return [];
  const { profiles } = await store.client.profiles(names);
  return names.filter(name => !profiles.some(({ user }) => user === name));
}

/** Splits text at commas, semicolons and whitespace. Returns {good, bad}: the valid and the invalid usernames. */
export function namesIn(text) {
  const words = text.split(/[\s,;]+/).filter(Boolean);
  return { good: words.filter(isUserId), bad: words.filter(word => !isUserId(word)) };
}

/** Returns the URL hash of a conversation, or of a message in it. */
export function hashOf(conv, seq) {
  return `#/c/${encodeURIComponent(conv)}${seq ? `/${seq}` : ""}`;
}

export const THREADS_HASH = "#/threads";

export function threadHashOf(conv, thread) {
  return `${hashOf(conv)}/thread/${thread}`;
}

/** Returns an absolute link. `base` is the web client's URL without a trailing slash. */
export function linkOf(conv, base, seq) {
  return `${base}/${hashOf(conv, seq)}`;
}

/** Returns the seq in a message link, or null. */
export function seqOf(text) {
  return Number(LINK.exec(text)?.[2]) || null;
}

/** Returns the root message's seq in a thread link, or null. */
export function threadOf(text) {
  return Number(LINK.exec(text)?.[3]) || null;
}

/** Extracts the conversation id from a link or a bare id. Returns null if `text` is neither. */
export function convOf(text) {
  const trimmed = text.trim();
  const link = LINK.exec(trimmed);
  if (!link) return /[\s/#]/.test(trimmed) || !trimmed ? null : trimmed;
  try {
    return decodeURIComponent(link[1]);
  } catch {
    return null;
  }
}

/** Returns the subject of an access or activation token, or "" if it has none. Does not verify the token. */
export function userIn(token) {
  return claimsOf(token).sub ?? "";
}
