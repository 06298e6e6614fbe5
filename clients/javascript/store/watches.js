// The keys that views are showing. Loads each one while the client is online, and
// again after a temporary failure.

import { retryWaitMs } from "../client/backoff.js";

export class Watches {
  #options;
  /** key -> how many views show it */
  #counts = new Map();
  #stale = new Set();
  #isLoading = false;
  #timer = null;
  #tries = 0;

  /** `load(keys)` gets up to `batch` keys at a time. `unload(key)`: no view shows it any more. */
  constructor({ client, timers, batch, load, unload }) {
    this.#options = { client, timers, batch, load, unload };
    client.on("ready", () => this.reloadAll());
    client.on("state", () => {
      timers.clear(this.#timer);
      this.#timer = null;
    });
  }

  has(key) {
    return this.#counts.has(key);
  }

  /** Returns a function that ends this watch. Call it once. */
  add(key) {
    const count = this.#counts.get(key) ?? 0;
    this.#counts.set(key, count + 1);
    if (count === 0) this.reload(key);
    return () => {
      if (this.#counts.get(key) > 1) return void this.#counts.set(key, this.#counts.get(key) - 1);
      this.#counts.delete(key);
      this.#stale.delete(key);
      // One render may end a watch and begin it again.
      queueMicrotask(() => this.has(key) || this.#options.unload?.(key));
    };
  }

  /** Does nothing if no view shows the key. */
  reload(key) {
    if (!this.has(key)) return;
    this.#stale.add(key);
    queueMicrotask(() => this.#loadStale()); // the keys of one render share a request
  }

  reloadAll() {
    for (const key of this.#counts.keys()) this.reload(key);
  }

  async #loadStale() {
    const { client, batch, load } = this.#options;
    while (this.#stale.size > 0 && client.state === "online" && !this.#isLoading && this.#timer === null) {
      const keys = [...this.#stale].slice(0, batch);
      keys.forEach(key => this.#stale.delete(key));
      this.#isLoading = true;
      try {
        await load(keys);
        this.#tries = 0;
      } catch (error) {
        // after a refusal, the view keeps what it has
        if (error.retry && client.state === "online") this.#retryLater(keys, error);
      }
      this.#isLoading = false;
    }
  }

  #retryLater(keys, error) {
    keys.forEach(key => this.reload(key));
    this.#timer = this.#options.timers.set(
      () => {
        this.#timer = null;
        this.#loadStale();
      },
      retryWaitMs(error, ++this.#tries, Math.random),
    );
  }
}
