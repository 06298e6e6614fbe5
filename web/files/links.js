// A cache of signed file URLs. `urlOf` returns undefined until a URL has been fetched. Cache misses during one render
// are batched into one request.

import { baseOf } from "../client/account.js";
import { realTimers } from "../client/timers.js";

/** The server's limit on files per `file.link` request. */
const BATCH_MAX = 100;
const RENEW_BEFORE_MS = 5 * 60_000;
/** Retry delay for a file that is missing from the response. Doubles with each miss. */
const RETRY_MS = 1000;
const RETRY_MAX_MS = 10 * 60_000;
/** Above this cache size, entries that are due for renewal are evicted. */
const KEPT_MAX = 5000;

export class FileLinks {
  #client;
  #onChange;
  #timers;
  /** The cached signed URLs: file id -> {path?, expires?, askAt, misses}. Times are in server time. */
  #links = new Map();
  #wanted = new Set();
  #isLoading = false;

  constructor(client, onChange, timers = realTimers) {
    this.#client = client;
    this.#onChange = onChange;
    this.#timers = timers;
  }

  /** Returns a valid signed URL on the currently connected node, or undefined. */
  urlOf(id) {
    const now = this.#client.nodeTime();
    const { path, expires, askAt = 0 } = this.#links.get(id) ?? {};
    if (askAt <= now && this.#client.state === "online") this.#want(id);
    return expires > now ? baseOf(this.#client.url) + path : undefined;
  }

  #want(id) {
    this.#wanted.add(id);
    if (!this.#isLoading) queueMicrotask(() => this.#loadWanted());
    this.#isLoading = true;
  }

  async #loadWanted() {
    while (this.#wanted.size > 0) {
      const ids = [...this.#wanted].slice(0, BATCH_MAX);
      const { links = [] } = await this.#client.fileLinks(ids).catch(() => ({}));
      this.#trim();
      for (const { id, path, expires } of links) {
        // Wait at least a minute, so that clock skew between nodes cannot cause a renewal loop.
        const askAt = Math.max(expires - RENEW_BEFORE_MS, this.#client.nodeTime() + 60_000);
        this.#links.set(id, { path, expires, askAt });
        this.#wanted.delete(id);
      }
      this.#askLater(ids.filter(id => this.#wanted.delete(id)));
      this.#onChange();
    }
    this.#isLoading = false;
  }

  /** Retries missing files with backoff, because a lagging replica may not have a new file yet. */
  #askLater(ids) {
    const waits = new Set();
    for (const id of ids) {
      const { misses = 0, ...link } = this.#links.get(id) ?? {};
      const waitMs = Math.min(RETRY_MAX_MS, RETRY_MS * 2 ** misses);
      this.#links.set(id, { ...link, misses: misses + 1, askAt: this.#client.nodeTime() + waitMs });
      waits.add(waitMs);
    }
    waits.forEach(waitMs => this.#timers.set(this.#onChange, waitMs));
  }

  #trim() {
    if (this.#links.size > KEPT_MAX)
      for (const [id, { askAt }] of this.#links) if (askAt <= this.#client.nodeTime()) this.#links.delete(id);
  }
}
