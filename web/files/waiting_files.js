// Persists messages that are waiting for their uploads, so that they survive reloads and closed tabs. A lock per
// message ensures that only one tab uploads it, and passes to another tab when that one closes.

import { holdLock } from "../browser/locks.js";

/** Total storage limits. A message that exceeds them is not persisted, and is lost if its tab closes. */
const BYTES_MAX = 200 * 1024 * 1024;
const FILES_MAX = 100;

function isWithinLimits(records) {
  const files = [...records.values()].flatMap(({ sources }) => sources);
  return files.length <= FILES_MAX && files.reduce((sum, { size }) => sum + size, 0) <= BYTES_MAX;
}

export class WaitingFiles {
  #storage;
  /** Maps each waiting message's key to the AbortController that releases its lock or cancels the request. */
  #locks = new Map();
  /** The keys of this tab's waiting messages, including those that could not be stored. */
  #keys = new Set();

  /** Without `storage`, nothing is persisted. */
  constructor(storage) {
    this.#storage = storage;
  }

  async isEmpty() {
    return (await this.#update()).size === 0;
  }

  /** Whether a message is waiting in this tab or in the storage. */
  async has(key) {
    return this.#keys.has(key) || (await this.#update()).has(key);
  }

  /** Adds or replaces a waiting message's record {key, at, sources, ...}. Returns whether it is stored. */
  async keep(record) {
    const { key } = record;
    this.#keys.add(key);
    this.#lock(key, () => {});
    const records = await this.#update(stored => {
      const grown = new Map(stored).set(key, record);
      return isWithinLimits(grown) ? grown : stored;
    });
    return records.has(key);
  }

  async remove(key) {
    await this.#update(stored => new Map([...stored].filter(([other]) => other !== key)));
    this.release(key);
  }

  /** Releases a waiting message's lock, so that another tab or a later `adopt` can take it over. */
  release(key) {
    this.#keys.delete(key);
    this.#locks.get(key)?.abort();
    this.#locks.delete(key);
  }

  releaseAll() {
    [...this.#locks.keys()].forEach(key => this.release(key));
  }

  /** Calls `onRecord` for each waiting message that matches `isWanted`, once this tab has acquired its lock. */
  async adopt(isWanted, onRecord) {
    const wanted = [...(await this.#update()).values()].filter(isWanted);
    for (const { key } of wanted.sort((a, b) => a.at - b.at))
      this.#lock(key, async signal => {
        const record = (await this.#update()).get(key); // another tab may have sent the file in the meantime
        if (!record) this.release(key);
        else if (!signal.aborted) onRecord(record);
      });
  }

  #lock(key, onLocked) {
    if (!this.#storage || this.#locks.has(key)) return;
    const { signal } = this.#locks.set(key, new AbortController()).get(key);
    holdLock(`caucus ${key}`, signal, () => onLocked(signal));
  }

  /** Treats a storage error as empty storage. */
  async #update(change = stored => stored) {
    return (await this.#storage?.update(change).catch(() => null)) ?? new Map();
  }
}
