// All emoji, which the page loads only when somebody wants one or a text has a
// code, and those that were used last in this browser.

import { keyOf } from "../base_url.js";

const RECENT_KEY = keyOf("emoji");
const RECENT_MAX = 16;

let loading = null;

/** Returns [{emoji, label, group, codes, tags}], or none if it cannot be loaded. Then
 * the next call tries again. */
export function loadEmoji() {
  loading ??= import("emoji-table").then(
    ({ default: table }) => {
      takeCodes(table);
      return table;
    },
    () => {
      loading = null;
      return [];
    },
  );
  return loading;
}

/** Codes in a row. 10:100:1 and std::cat::x have none. */
const CODES = /(?<![\p{Cased}\d:/=])(?::[a-z\d_+-]{1,60}:)+(?![\p{Cased}\d:])/gu;

let emojiByCode = new Map();
let announceCodes;
/** Resolves when texts must be drawn again, because their codes are now known. */
export const codesLoaded = new Promise(resolve => {
  announceCodes = resolve;
});

export function takeCodes(table) {
  emojiByCode = new Map(table.flatMap(({ emoji, codes }) => codes.map(code => [`:${code}:`, emoji])));
  announceCodes();
}

export function hasCodes() {
  return emojiByCode.size > 0;
}

/** Turns :tada: into 🎉. The first code loads the table, and stays until then. */
export function replaceEmojiCodes(text) {
  return text.replace(CODES, codes => {
    if (!hasCodes()) loadEmoji();
    return codes.replace(/:.+?:/g, code => emojiByCode.get(code) ?? code);
  });
}

/** The newest first. */
export function recentEmoji() {
  try {
    return localStorage.getItem(RECENT_KEY)?.split(" ") ?? [];
  } catch {
    return []; // a frame may have no storage
  }
}

export function rememberEmoji(emoji) {
  const recent = [...new Set([emoji, ...recentEmoji()])].slice(0, RECENT_MAX);
  try {
    localStorage.setItem(RECENT_KEY, recent.join(" "));
  } catch {
    // Without storage, the picker only lacks its first rows.
  }
}
