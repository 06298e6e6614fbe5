// Connects the outbox to the `outboxStore` option, whose `load` and `save` may return promises.

import { CaucusError } from "./errors.js";

/** New messages wait this long for the saved ones. Saved messages that load later are sent after the new ones. */
const LOAD_TIMEOUT_MS = 10_000;

/** The writes in flight for each store. A client that replaces another one must not load before they finish. */
const writes = new WeakMap();

export class OutboxStore {
  /** A promise while new messages must wait for the saved ones, otherwise null. It never rejects. */
  loading = null;
  #store;
  #options;
  /** "loaded", "loading" or "failed". Saving before a successful load would overwrite unsent messages. */
  #state = "loaded";
  /** The newest messages that `save` has not passed to the store yet, or null. */
  #unsaved = null;
  #isWriting = false;

  /** `options`: {timers, onError, onLoad(messages)}. `onLoad` receives the result of an asynchronous load. */
  constructor(store, options) {
    this.#store = store;
    this.#options = options;
  }

  /** Returns the saved messages, or [] if they load asynchronously. */
  load() {
    const saved = writes.get(this.#store)?.then(() => this.#store.load()) ?? this.#store.load();
    if (!saved?.then) return saved;
    const { timers } = this.#options;
    let timer;
    this.loading = new Promise(resolve => {
      timer = timers.set(() => resolve(this.#report("loading the outbox timed out")), LOAD_TIMEOUT_MS);
      this.#loadWith(() => saved).then(resolve);
    });
    this.loading.then(() => {
      timers.clear(timer);
      this.loading = null;
    });
    return [];
  }

  save(messages) {
    if (this.#state === "failed") this.#loadWith(async () => this.#store.load());
    this.#unsaved = messages;
    if (this.#state !== "loaded" || this.#isWriting) return;
    const written = this.#writeAll();
    if (this.#isWriting) writes.set(this.#store, written);
  }

  reread(message) {
    // A store with pending writes lacks new messages, which would look as if another client had removed them.
    return this.#state === "loaded" && !this.#isWriting ? this.#store.reread?.(message) : undefined;
  }

  async #loadWith(load) {
    this.#state = "loading";
    try {
      // `isLocalOnly` may be stale, because sending does not wait for an asynchronous write.
      const saved = ((await load()) ?? []).map(message => ({ ...message, isLocalOnly: false }));
      this.#state = "loaded";
      if (this.#unsaved) this.save([...saved, ...this.#unsaved]);
      this.#options.onLoad(saved);
    } catch (error) {
      this.#report(error);
      this.#state = "failed";
    }
  }

  /** Runs one write at a time. With a synchronous store, it finishes before returning. */
  async #writeAll() {
    this.#isWriting = true;
    while (this.#unsaved) {
      const messages = this.#unsaved;
      this.#unsaved = null;
      try {
        const result = this.#store.save(messages);
        if (result?.then) await result;
      } catch (error) {
        this.#report(error);
      }
    }
    this.#isWriting = false;
    writes.delete(this.#store);
  }

  #report(cause) {
    this.#options.onError(CaucusError.fromStorage(cause));
  }
}
