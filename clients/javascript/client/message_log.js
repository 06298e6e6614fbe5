// The part of a conversation's log that this client has. The "run" is
// a range of entries without a hole, even if they arrive twice or out of order.
// Its "lines" are what people see: messages as they are now, and notices about
// the group.

import { changed, isChange, isLine, isMessage } from "./entries.js";

/** Limit for entries that wait behind a hole. Further ones are dropped, and
 * come again when the hole is filled. */
const HELD_MAX = 1000;
/** Limit for changes to messages older than the run. Beyond it the oldest are
 * dropped: pages that are still to come already include them. */
const EARLY_MAX = 1000;
/** Limit for lines. Beyond it the oldest are dropped, and loaded again when the
 * user scrolls up. */
const LINES_MAX = 10_000;

export class MessageLog {
  /** The run is (base, seen]. Entries up to `base` exist but are not loaded. */
  base;
  seen;
  /** The newest seq that is known to exist. */
  head;
  /** Messages and notices of the run, in rising seq. */
  lines = [];
  #held = new Map();
  #early = [];

  constructor(start = 0) {
    this.base = start;
    this.seen = start;
    this.head = start;
  }

  /** How many entries are known to exist after the run. */
  get missing() {
    return this.head - this.seen;
  }

  /** The newest message of the run, or null. */
  get last() {
    return this.lines.findLast(isMessage) ?? null;
  }

  /** The line with this seq, or undefined. */
  at(seq) {
    return this.lines[this.#indexOf(seq)];
  }

  noteHead(head) {
    if (Number.isInteger(head) && head > this.head)
      this.head = head;
  }

  /** Takes one entry. Returns all entries that now join the run, in order. */
  offer(entry) {
    const { seq } = entry;
    if (!Number.isInteger(seq) || seq <= this.seen)
      return [];
    this.noteHead(seq);
    if (seq !== this.seen + 1) {
      if (this.#held.size < HELD_MAX)
        this.#held.set(seq, entry);
      return [];
    }
    const joined = [entry];
    this.seen = seq;
    for (let next; (next = this.#held.get(this.seen + 1));) {
      this.#held.delete(++this.seen);
      joined.push(next);
    }
    for (const one of joined)
      this.#take(one);
    this.#trim();
    return joined;
  }

  #take(entry) {
    if (isLine(entry))
      this.lines.push(entry);
    else if (isChange(entry))
      this.#change(entry);
  }

  /** Applies a change to its message. If the message is older than the run,
   * keeps the change: a page that was requested before it may lack it. */
  #change(entry) {
    const index = this.#indexOf(entry.target);
    if (index >= 0)
      this.lines[index] = changed(this.lines[index], entry);
    else if (entry.target <= this.base)
      this.#early = [...this.#early.slice(1 - EARLY_MAX), entry];
  }

  #indexOf(seq) {
    let [low, high] = [0, this.lines.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.lines[middle].seq < seq)
        low = middle + 1;
      else
        high = middle;
    }
    return this.lines[low]?.seq === seq ? low : -1;
  }

  #trim() {
    const surplus = this.lines.length - LINES_MAX;
    if (surplus <= 0)
      return;
    this.lines.splice(0, surplus);
    this.base = this.lines[0].seq - 1;
  }

  /** Adds a page of older entries before the run. Returns the lines that they
   * add. Messages of a page are up to date, so changes in it are skipped. */
  prepend(page) {
    const older = [];
    let next = this.base;
    for (const entry of [...page].sort((a, b) => b.seq - a.seq)) {
      if (entry.seq !== next)
        continue;
      if (isLine(entry))
        older.unshift(entry);
      next--;
    }
    this.base = next;
    this.lines.unshift(...older);
    const early = this.#early;
    this.#early = [];
    early.forEach(entry => this.#change(entry));
    return this.lines.slice(0, older.length);
  }

  /** Call this when the node says that nothing older exists. */
  reachedStart() {
    this.base = 0;
  }

  /** Starts a new run at `start`, because the hole is too long to fill. Returns
   * the entries that were waiting behind it and now join the run. */
  restart(start) {
    this.lines = [];
    this.#early = [];
    this.base = start;
    this.seen = start;
    this.noteHead(start);
    const waiting = [...this.#held.values()].filter(m => m.seq > start);
    this.#held.clear();
    return waiting.sort((a, b) => a.seq - b.seq).flatMap(m => this.offer(m));
  }
}
