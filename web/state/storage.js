// The web client's IndexedDB databases.

import { rememberedSession } from "../api.js";
import { keyOf } from "../base_url.js";
import { deviceStorage } from "../browser/storage.js";
import { indexedDbStorage } from "../caucus.js";

/** This localStorage key holds the id of a logged-out user whose pending uploads are not deleted yet. */
const LOGGED_OUT_KEY = keyOf("logged-out");

/** Storage for the SDK's offline cache. There is one per browser, so a login replaces the previous
 * user's data. After a logout it stays empty, even if this tab has not noticed the logout yet. */
export const cacheStorage = {
  update: change =>
    indexedDbStorage(keyOf("cache")).update(records => (rememberedSession() ? change(records) : new Map())),
};

/** Storage for pending uploads (WaitingFiles). Like unsent messages, they survive an expired session. */
export function fileStorageOf(user) {
  return indexedDbStorage(`${keyOf("files")}/${user}`);
}

function emptyStorage(storage) {
  return storage.update(() => new Map()).catch(() => {}); // IndexedDB may be unavailable
}

/** Erases the offline cache while no client is running. */
export function eraseCache() {
  return emptyStorage(cacheStorage);
}

/** Deletes a user's pending uploads at logout. */
export async function forgetFilesOf(user) {
  deviceStorage.setItem(LOGGED_OUT_KEY, user);
  await emptyStorage(fileStorageOf(user));
  deviceStorage.removeItem(LOGGED_OUT_KEY);
}

/** Runs at startup, in case a tab was closed during logout before it had emptied the databases. */
export function finishLogout() {
  const user = deviceStorage.getItem(LOGGED_OUT_KEY);
  if (user) forgetFilesOf(user);
  if (!rememberedSession()) eraseCache();
}
