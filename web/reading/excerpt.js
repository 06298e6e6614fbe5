// A part of a conversation or of a thread, without holes. It starts anywhere and
// grows in both directions. Once it has reached the end, new messages join it.

import { isLine } from "../client/entries.js";
import { Copies } from "./copies.js";

const PAGE = 40;
/** Beyond this limit, the lines furthest from the reader are dropped. */
export const LINES_MAX = 1000;

export class Excerpt extends Copies {
  /** It covers (base, seen], like the run of a MessageLog. */
  base;
  seen;
  hasOlder = true;
  hasNewer;
  /** The seq of the thread's first message; undefined for all messages. */
  thread;
  /** The seq that the reader is at. */
  place = Infinity;

  /** Starts empty, behind the seq `start`. */
  constructor(store, { conv, log }, start, thread) {
    super(store, conv);
    this.base = this.seen = Math.min(start, log.head);
    this.hasNewer = start < log.head;
    this.thread = thread;
  }

  /** Starts with the lines of the client's log around the seq `place`. */
  static ofLog(store, one, place, thread) {
    const { base, seen } = one.log;
    const lines = one.log.lines.filter(line => !thread || line.thread === thread);
    const hasOlder = one.log.hasOlder && !(base <= thread);
    const excerpt = Object.assign(new Excerpt(store, one, Infinity, thread), {
      base,
      seen,
      hasOlder,
      place,
      bySeq: new Map(lines.map(line => [line.seq, line])),
    });
    excerpt.#trim();
    return excerpt;
  }

  get lines() {
    const firstSeq = this.store.client.conversations.get(this.conv)?.log.firstSeq ?? 1;
    return [...this.bySeq.values()].filter(({ seq }) => seq >= firstSeq).sort((a, b) => a.seq - b.seq);
  }

  loadOlder() {
    return this.#loadPage({ before: this.base + 1 }, ({ from_seq, more }) => {
      this.base = from_seq - 1;
      this.hasOlder = more;
      this.#trim(0);
    });
  }

  loadNewer() {
    return this.#loadPage({ after: this.seen }, ({ to_seq, more }) => {
      this.seen = Math.max(this.seen, to_seq);
      this.hasNewer = more;
      this.#trim(Infinity);
    });
  }

  follow(entries) {
    for (const entry of entries)
      if (!this.hasNewer && entry.seq > this.seen) {
        this.seen = entry.seq;
        if (this.thread ? entry.thread === this.thread : isLine(entry)) this.bySeq.set(entry.seq, entry);
      }
    super.follow(entries);
    if (!this.isLoading)
      // an older page must still fit when it arrives
      this.#trim();
  }

  #loadPage(range, onPage) {
    const { thread } = this;
    return this.load("msg.history", { ...range, limit: PAGE, ...(thread && { thread }) }, onPage);
  }

  /** Keeps the lines around the seq `middle`. */
  #trim(middle = this.place) {
    // A long thread must not push out the room's lines. A jump may lead to a reply.
    for (const { seq, thread_only } of this.thread ? [] : this.bySeq.values())
      if (thread_only && seq !== this.place) this.bySeq.delete(seq);
    const { lines } = this;
    const before = lines.filter(({ seq }) => seq < middle).length;
    const start = Math.max(0, Math.min(before - LINES_MAX / 2, lines.length - LINES_MAX));
    for (const { seq } of lines.slice(0, start)) {
      this.bySeq.delete(seq);
      this.base = seq;
      this.hasOlder = true;
    }
    for (const { seq } of lines.slice(start + LINES_MAX).reverse()) {
      this.bySeq.delete(seq);
      this.seen = seq - 1;
      this.hasNewer = true;
    }
  }
}
