// The page's databases in the browser.

import { rememberedSession } from "../api.js";
import { keyOf } from "../base_url.js";
import { indexedDbStorage } from "../caucus.js";

/** The client's cache. All users share it, so a login replaces the last user's.
 * After a logout it stays empty, even if this tab has not heard of that yet. */
export const cacheStorage = {
  update: change => indexedDbStorage(keyOf("cache"))
    .update(records => rememberedSession() ? change(records) : new Map()),
};

/** For WaitingFiles. Like unsent texts, they outlast a session that has expired. */
export function fileStorageOf(user) {
  return indexedDbStorage(`${keyOf("files")}/${user}`);
}

export function emptyStorage(storage) {
  storage.update(() => new Map()).catch(() => {}); // the browser may have no storage
}
