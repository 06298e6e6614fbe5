// The page's databases in the browser.

import { rememberedSession } from "../api.js";
import { keyOf } from "../base_url.js";
import { indexedDbStorage } from "../caucus.js";

/** Has the user whose waiting files must still be deleted. */
const LOGGED_OUT_KEY = keyOf("logged-out");

/** The client's cache. All users share it, so a login replaces the last user's.
 * After a logout it stays empty, even if this tab has not heard of that yet. */
export const cacheStorage = {
  update: change =>
    indexedDbStorage(keyOf("cache")).update(records => (rememberedSession() ? change(records) : new Map())),
};

/** For WaitingFiles. Like unsent texts, they outlast a session that has expired. */
export function fileStorageOf(user) {
  return indexedDbStorage(`${keyOf("files")}/${user}`);
}

function emptyStorage(storage) {
  return storage.update(() => new Map()).catch(() => {}); // the browser may have no storage
}

/** Call this at a logout. */
export async function forgetFilesOf(user) {
  localStorage.setItem(LOGGED_OUT_KEY, user);
  await emptyStorage(fileStorageOf(user));
  localStorage.removeItem(LOGGED_OUT_KEY);
}

/** Call this at each start: a tab may have closed before its databases were empty. */
export function finishLogout() {
  const user = localStorage.getItem(LOGGED_OUT_KEY);
  if (user) forgetFilesOf(user);
  if (!rememberedSession()) emptyStorage(cacheStorage);
}
