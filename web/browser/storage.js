// `localStorage` and `sessionStorage` with an in-memory fallback, because a browser may block them or run out of space.

import { t } from "../i18n/i18n.js";

export class MemoryStorage {
  #items = new Map();

  get length() {
    return this.#items.size;
  }

  key(i) {
    return [...this.#items.keys()][i] ?? null;
  }

  getItem(key) {
    return this.#items.get(key) ?? null;
  }

  setItem(key, value) {
    this.#items.set(key, String(value));
  }

  removeItem(key) {
    this.#items.delete(key);
  }
}

/** Returns the browser's "localStorage" or "sessionStorage", or null if it is blocked. Writes throw when it is full. */
export function findStorage(name) {
  try {
    globalThis[name].getItem("");
    return globalThis[name];
  } catch {
    return null;
  }
}

/** A storage wrapper that never throws. Values that the browser rejects are kept until the page closes. */
class TolerantStorage {
  #name;
  #unsaved = new MemoryStorage();

  constructor(name) {
    this.#name = name;
  }

  getItem(key) {
    return this.#unsaved.getItem(key) ?? findStorage(this.#name)?.getItem(key) ?? null;
  }

  setItem(key, value) {
    try {
      globalThis[this.#name].setItem(key, value);
      this.#unsaved.removeItem(key);
    } catch {
      this.#unsaved.setItem(key, value);
    }
  }

  removeItem(key) {
    this.#unsaved.removeItem(key);
    findStorage(this.#name)?.removeItem(key);
  }

  /** Whether a reload would lose a value. */
  get hasUnsaved() {
    return this.#unsaved.length > 0;
  }
}

export const deviceStorage = new TolerantStorage("localStorage");
export const tabStorage = new TolerantStorage("sessionStorage");

/** Stores a value that the next page load needs. Throws a user-facing error if a reload would lose any value. */
export function storeForNextPage(storage, key, value) {
  storage.setItem(key, value);
  if (!storage.hasUnsaved) return;
  storage.removeItem(key);
  throw new Error(t("Browser storage is blocked or full. Allow cookies and site data for this site, and try again."));
}
