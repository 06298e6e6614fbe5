// The older messages that replies quote. One request loads all those that a
// draw has asked for.

import { Copies } from "./copies.js";

/** The node's limit for `msg.get`. */
const BATCH_MAX = 100;
/** More than the lists can quote at once. Beyond it, all are loaded anew. */
const ORIGINALS_MAX = 20_000;

export class Originals extends Copies {
  #wanted = new Set();

  /** Returns the message, null if the node has none, or undefined until it is
   * loaded. The next draw asks again for those that did not fit. */
  get(seq) {
    if (!this.bySeq.has(seq)) {
      if (this.#wanted.size === 0) queueMicrotask(() => this.#loadWanted());
      this.#wanted.add(seq);
    }
    return this.bySeq.get(seq);
  }

  #loadWanted() {
    // An answer may have come since the draw.
    const seqs = [...this.#wanted].filter(seq => !this.bySeq.has(seq)).slice(-BATCH_MAX);
    this.#wanted.clear();
    if (seqs.length === 0 || this.store.client.state !== "online") return;
    if (this.bySeq.size > ORIGINALS_MAX) this.bySeq.clear();
    this.load("msg.get", { seqs }, ({ more }) => {
      for (const seq of seqs) if (!more && !this.bySeq.has(seq)) this.bySeq.set(seq, null);
    });
  }
}
