// A part of a conversation or of a thread, without holes. It starts anywhere and
// grows in both directions. Once it has reached the end, new messages join it.

import { isLine } from "../client/entries.js";
import { Copies } from "./copies.js";

const PAGE = 40;
/** Beyond this limit, the lines at the other end are dropped. */
const LINES_MAX = 1000;

export class Excerpt extends Copies {
  /** It covers (base, seen], like the run of a MessageLog. */
  base;
  seen;
  hasOlder = true;
  hasNewer;
  /** The seq of the thread's first message; undefined for all messages. */
  thread;

  /** Starts empty, behind the seq `start`. */
  constructor(store, { conv, log }, start, thread) {
    super(store, conv);
    this.base = this.seen = Math.min(start, log.head);
    this.hasNewer = start < log.head;
    this.thread = thread;
  }

  get lines() {
    const firstSeq = this.store.client.conversations.get(this.conv)?.log.firstSeq ?? 1;
    return [...this.bySeq.values()].filter(({ seq }) => seq >= firstSeq)
      .sort((a, b) => a.seq - b.seq);
  }

  loadOlder() {
    return this.#loadPage({ before: this.base + 1 }, ({ from_seq, more }) => {
      this.base = from_seq - 1;
      this.hasOlder = more;
      this.#dropNewest();
    });
  }

  loadNewer() {
    return this.#loadPage({ after: this.seen }, ({ to_seq, more }) => {
      this.seen = Math.max(this.seen, to_seq);
      this.hasNewer = more;
      this.#dropOldest();
    });
  }

  follow(entries) {
    for (const entry of entries)
      if (!this.hasNewer && entry.seq > this.seen) {
        this.seen = entry.seq;
        if (this.thread ? entry.thread === this.thread : isLine(entry))
          this.bySeq.set(entry.seq, entry);
      }
    super.follow(entries);
    if (!this.isLoading) // an older page must still fit when it arrives
      this.#dropOldest();
  }

  #loadPage(range, onPage) {
    const { thread } = this;
    return this.load("msg.history",
                     { ...range, limit: PAGE, ...(thread && { thread }) }, onPage);
  }

  #dropOldest() {
    for (const { seq } of this.lines.slice(0, -LINES_MAX)) {
      this.bySeq.delete(seq);
      this.base = seq;
      this.hasOlder = true;
    }
  }

  #dropNewest() {
    for (const { seq } of this.lines.slice(LINES_MAX).reverse()) {
      this.bySeq.delete(seq);
      this.seen = seq - 1;
      this.hasNewer = true;
    }
  }
}
