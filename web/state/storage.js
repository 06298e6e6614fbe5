// The page's databases in the browser.

import { keyOf } from "../base_url.js";
import { indexedDbStorage } from "../caucus.js";

/** The client's cache. All users share it, so a login replaces the last user's. */
export const cacheStorage = indexedDbStorage(keyOf("cache"));

/** For WaitingFiles. Like unsent texts, they outlast a session that has expired. */
export function fileStorageOf(user) {
  return indexedDbStorage(`${keyOf("files")}/${user}`);
}

export function emptyStorage(storage) {
  storage.update(() => new Map()).catch(() => {}); // the browser may have no storage
}
