// A queue of keys to load, such as user ids. Sends one batch at a time while the client
// is online, and retries temporary failures. Watched keys are reloaded after a reconnect.

import { retryWaitMs } from "./backoff.js";
import { warnOnce } from "./warnings.js";

export class Loader {
  #options;
  /** Maps each watched key, such as a user id, to its number of watchers. */
  #counts = new Map();
  #queue = new Set();
  #inFlight = new Set();
  #awaited = new Set();
  #draining = null;
  #timer = null;
  #tries = 0;

  /** `load(keys)` receives up to `batch` keys, all with the same `groupOf(key)`.
   * `unload(key)` is called when the last watch of a key ends. */
  constructor({ client, timers, batch = 1, groupOf = () => null, load, unload }) {
    this.#options = { client, timers, batch, groupOf, load, unload };
    client.on("ready", () => {
      this.reloadAll();
      this.flush();
    });
    client.on("state", () => {
      timers.clear(this.#timer);
      this.#timer = null;
    });
  }

  isWatched(key) {
    return this.#counts.has(key);
  }

  /** Whether the key's last watch has just ended, and `unload` is about to be called. */
  isEnding(key) {
    return this.#counts.get(key) === 0;
  }

  /**
   * Loads a key's data, and reloads it after each reconnect. Returns a function that ends this watch and must be called
   * only once.
   */
  watch(key) {
    if (!this.isWatched(key)) this.request(key);
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    if (this.#options.batch === 1) this.flush();
    return () => {
      this.#counts.set(key, Math.max(0, (this.#counts.get(key) ?? 0) - 1));
      // Unload in a microtask, because one UI render may end a watch and start it again.
      queueMicrotask(() => this.isEnding(key) && this.#unwatch(key));
    };
  }

  #unwatch(key) {
    this.#counts.delete(key);
    this.cancel(key);
    this.#options.unload?.(key);
  }

  /** Loads a key's data once. Keys requested during the same UI render are loaded in one batch. */
  request(key) {
    this.#queue.add(key);
    queueMicrotask(() => this.flush());
  }

  /** Removes a key from the queue, and prevents its retry. */
  cancel(key) {
    this.#queue.delete(key);
    this.#inFlight.delete(key);
  }

  /** Loads a key's data again if the key is being watched. */
  reload(key) {
    if (this.isWatched(key)) this.request(key);
  }

  reloadAll() {
    for (const key of this.#counts.keys()) this.request(key);
  }

  /** Delays the next batch until `promise` has settled, because its result will add more keys. */
  waitFor(promise) {
    const settled = Promise.allSettled([promise]).then(() => this.#awaited.delete(settled));
    this.#awaited.add(settled);
  }

  /** Starts loading now. Await the result to wait until the queue is empty or paused. */
  flush() {
    if (this.#canLoad) this.#draining ??= this.#drain();
    return this.#draining;
  }

  get #canLoad() {
    return this.#queue.size > 0 && this.#options.client.state === "online" && this.#timer === null;
  }

  async #drain() {
    while (this.#canLoad) await (this.#awaited.size > 0 ? Promise.all(this.#awaited) : this.#loadBatch());
    this.#draining = null;
  }

  async #loadBatch() {
    const { client, timers, batch, groupOf, load } = this.#options;
    const keys = [...this.#queue].filter((key, _, [first]) => groupOf(key) === groupOf(first)).slice(0, batch);
    keys.forEach(key => this.#queue.delete(key));
    this.#inFlight = new Set(keys);
    try {
      await load(keys);
      this.#tries = 0;
    } catch (error) {
      if (!error.retry) warnOnce(client, `cannot load data for ${keys.join(", ")}: ${error.message}`);
      if (!error.retry || this.#inFlight.size === 0) return;
      this.#inFlight.forEach(key => this.#queue.add(key));
      if (client.state !== "online") return;
      const waitMs = retryWaitMs(error, ++this.#tries, Math.random);
      this.#timer = timers.set(() => {
        this.#timer = null;
        this.flush();
      }, waitMs);
    }
  }
}
