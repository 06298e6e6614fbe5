// Messages that the page has loaded apart from the client's log, which has only
// the newest ones. They follow edits, deletions, reactions and replies too.

import { changed } from "../client/entries.js";
import { StaleGuard } from "../client/stale_guard.js";

/** Views ask again at each draw, so a failed load blocks the next one. */
const RETRY_MS = 5000;

export class Copies {
  /** seq -> line */
  bySeq = new Map();
  isLoading = false;
  #guard = new StaleGuard();

  constructor(store, conv) {
    this.store = store;
    this.conv = conv;
  }

  /** Takes new entries, and older messages as they are now. */
  follow(entries) {
    this.#guard.record(entries);
    for (const entry of entries)
      for (const seq of [entry.target ?? entry.seq, entry.thread])
        if (this.bySeq.get(seq)) this.bySeq.set(seq, changed(this.bySeq.get(seq), entry, this.store.me));
  }

  /** Adds the messages of a page, and calls `onPage(page)`. Does nothing during
   * another load. Returns whether it has loaded the page. */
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
