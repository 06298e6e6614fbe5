// All emoji, which the page loads only when somebody wants one, and those that
// were used last in this browser.

import { keyOf } from "../base_url.js";

const RECENT_KEY = keyOf("emoji");
const RECENT_MAX = 16;

/** Returns [{emoji, label, group, codes, tags}], or none if it cannot be loaded. */
export function loadEmoji() {
  return import("emoji-table").then(module => module.default, () => []);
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
