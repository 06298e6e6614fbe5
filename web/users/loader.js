// Loads the rarely used dialogs about users on first use.

/** @typedef {{attempt(action: () => Promise<unknown>): Promise<unknown>}} Store */

/** @type {(store: Store) => Promise<unknown>} */
export const showBlocked = store => store.attempt(async () => (await import("./blocking.js")).showBlocked(store));

/** @type {(store: Store, message: object) => Promise<unknown>} */
export const reportMessage = (store, message) =>
  store.attempt(async () => (await import("./blocking.js")).reportMessage(store, message));

/** @type {(store: Store) => Promise<unknown>} */
export const editProfile = store => store.attempt(async () => (await import("./own_profile.js")).editProfile(store));
