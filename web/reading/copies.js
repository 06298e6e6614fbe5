// Base class for messages loaded separately from the SDK's message log, which holds only a conversation's latest
// messages. It keeps them up to date with edits, deletions, reactions and reply counts.

import { changed } from "../client/entries.js";
import { StaleGuard } from "../client/stale_guard.js";

/** Delay after a failed load. Without it, views would retry on every render. */
const RETRY_MS = 5000;

export class Copies {
  /** seq -> message or system message */
  bySeq = new Map();
  isLoading = false;
  #guard = new StaleGuard();

  constructor(store, conv) {
    this.store = store;
    this.conv = conv;
  }

  /** Updates the loaded messages from new conversation events, such as edits, and from refetched messages. */
  follow(entries) {
    this.#guard.record(entries);
    for (const entry of entries)
      for (const seq of [entry.target ?? entry.seq, entry.thread])
        if (this.bySeq.get(seq)) this.bySeq.set(seq, changed(this.bySeq.get(seq), entry, this.store.me));
  }

  /** Fetches a page of messages and calls `onPage(page)`. Returns false on failure, or if a load is in progress. */
  async load(op, fields, onPage) {
    if (this.isLoading) return false;
    const {
      conv,
      store: { client },
    } = this;
    const seen = client.conversations.get(conv)?.log.head;
    this.#setLoading(true);
    const request = () => client.persist(op, { conv, seen, ...fields }).catch(() => null);
    const response = await this.#guard.run(request, (page, missed) => {
      if (!page) return setTimeout(() => this.#setLoading(false), RETRY_MS);
      for (const line of page.messages) this.bySeq.set(line.seq, line);
      onPage(page);
      missed.forEach(entries => this.follow(entries));
      this.#setLoading(false);
    });
    return response !== null;
  }

  #setLoading(isLoading) {
    this.isLoading = isLoading;
    this.store.changed();
  }
}
