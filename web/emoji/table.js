// The lazy-loaded emoji table, shortcode replacement, and this browser's recently used emoji.

import { keyOf } from "../base_url.js";
import { deviceStorage } from "../browser/storage.js";

const RECENT_KEY = keyOf("emoji");
const RECENT_MAX = 16;

let loading = null;

/** Resolves with [{emoji, label, group, codes, tags}]. On failure, resolves with [] and retries on the next call. */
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

/** Matches one or more adjacent shortcodes, but not 10:100:1 or std::cat::x. */
const CODES = /(?<![\p{Cased}\d:/=])(?::[a-z\d_+-]{1,60}:)+(?![\p{Cased}\d:])/gu;

let emojiByCode = new Map();
let announceCodes;
/** Resolves when the emoji table has loaded, so that text containing shortcodes can be re-rendered. */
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

/** Resolves when the shortcodes in `text`, if any, can be replaced. */
export async function loadCodesIn(text) {
  if (text.search(CODES) >= 0) await loadEmoji();
}

/** Turns :tada: into 🎉. The first shortcode triggers loading the table. Until then, the text is unchanged. */
export function replaceEmojiCodes(text) {
  return text.replace(CODES, codes => {
    if (!hasCodes()) loadEmoji();
    return codes.replace(/:.+?:/g, code => emojiByCode.get(code) ?? code);
  });
}

/** Returns the recently used emoji, most recent first. */
export function recentEmoji() {
  return deviceStorage.getItem(RECENT_KEY)?.split(" ") ?? [];
}

export function rememberEmoji(emoji) {
  const recent = [...new Set([emoji, ...recentEmoji()])].slice(0, RECENT_MAX);
  deviceStorage.setItem(RECENT_KEY, recent.join(" "));
}
