// Loads the older messages that replies quote. Cache misses during one render are batched into one request.

import { Copies } from "./copies.js";

/** The server's limit on messages per `msg.get` request. */
const BATCH_MAX = 100;
/** Cache limit, well above what can be displayed at once. The cache is cleared when it grows larger. */
const ORIGINALS_MAX = 20_000;

export class Originals extends Copies {
  #wanted = new Set();

  /**
   * Returns the message, null if it does not exist, or undefined while it is loading. Seqs that do not fit in the
   * current batch are requested on the next render.
   */
  get(seq) {
    if (!this.bySeq.has(seq)) {
      if (this.#wanted.size === 0) queueMicrotask(() => this.#loadWanted());
      this.#wanted.add(seq);
    }
    return this.bySeq.get(seq);
  }

  #loadWanted() {
    // Skip messages that have arrived since the render.
    const seqs = [...this.#wanted].filter(seq => !this.bySeq.has(seq)).slice(-BATCH_MAX);
    this.#wanted.clear();
    if (seqs.length === 0 || this.store.client.state !== "online") return;
    if (this.bySeq.size > ORIGINALS_MAX) this.bySeq.clear();
    this.load("msg.get", { seqs }, ({ more }) => {
      for (const seq of seqs) if (!more && !this.bySeq.has(seq)) this.bySeq.set(seq, null);
    });
  }
}
