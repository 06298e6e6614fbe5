// Keeps sent messages whose files are not uploaded yet, over reloads and closed tabs.
// Only the tab that holds a message's lock uploads it. The browser passes the lock
// on when that tab closes. Pages on plain http have no locks, and keep nothing.

/** Beyond these limits, a message lasts only as long as its tab. */
const BYTES_MAX = 200 * 1024 * 1024;
const FILES_MAX = 100;

function isWithinLimits(records) {
  const files = [...records.values()].flatMap(({ sources }) => sources);
  return files.length <= FILES_MAX && files.reduce((sum, { size }) => sum + size, 0) <= BYTES_MAX;
}

export class WaitingFiles {
  #storage;
  /** key -> the AbortController that gives up a lock, or the wait for it. */
  #locks = new Map();

  /** Without a `storage`, it keeps nothing. */
  constructor(storage) {
    this.#storage = storage && navigator.locks ? storage : null;
  }

  async isEmpty() {
    return (await this.#update()).size === 0;
  }

  /** Adds or replaces a record {key, at, sources, ...}. Returns whether it is stored. */
  async keep(record) {
    const { key } = record;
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

  /** Leaves a record to another tab, or to the next `adopt`. */
  release(key) {
    this.#locks.get(key)?.abort();
    this.#locks.delete(key);
  }

  releaseAll() {
    [...this.#locks.keys()].forEach(key => this.release(key));
  }

  /** Calls `onRecord` for each wanted record, as soon as no other tab has it. */
  async adopt(isWanted, onRecord) {
    const wanted = [...(await this.#update()).values()].filter(isWanted);
    for (const { key } of wanted.sort((a, b) => a.at - b.at))
      this.#lock(key, async signal => {
        const record = (await this.#update()).get(key); // the other tab may have sent it
        if (!record) this.release(key);
        else if (!signal.aborted) onRecord(record);
      });
  }

  #lock(key, onLocked) {
    if (!this.#storage || this.#locks.has(key)) return;
    const { signal } = this.#locks.set(key, new AbortController()).get(key);
    navigator.locks
      .request(
        `caucus ${key}`,
        { signal },
        () =>
          signal.aborted ||
          new Promise(resolve => {
            signal.addEventListener("abort", resolve);
            onLocked(signal);
          }),
      )
      .catch(() => {}); // released while it waited
  }

  /** A storage that fails looks empty. */
  async #update(change = stored => stored) {
    return (await this.#storage?.update(change).catch(() => null)) ?? new Map();
  }
}
