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
  /** The run is (base, seen]. Entries up to `base` are not loaded. */
  base;
  seen;
  /** The newest seq that is known to exist. */
  head;
  /** The node has no entry before this seq. */
  firstSeq = 1;
  /** Messages and notices of the run, in rising seq. */
  lines = [];
  /** {seq, id} of the newest entry of any kind that has joined the run, or null. */
  newest = null;
  #held = new Map();
  #early = [];
  #user;

  /** Polls show the vote of `user`. */
  constructor(start = 0, user) {
    this.#user = user;
    this.base = start;
    this.seen = start;
    this.head = start;
  }

  /** How many entries are known to exist after the run. */
  get missing() {
    return this.head - this.seen;
  }

  /** Whether the node has entries before the run. */
  get hasOlder() {
    return this.base >= this.firstSeq;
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
    if (Number.isInteger(head) && head > this.head) this.head = head;
  }

  /** Takes one entry. Returns all entries that now join the run, in order. */
  offer(entry) {
    const { seq } = entry;
    if (!Number.isInteger(seq) || seq <= this.seen) return [];
    this.noteHead(seq);
    if (seq !== this.seen + 1) {
      if (this.#held.size < HELD_MAX) this.#held.set(seq, entry);
      return [];
    }
    return this.#join([entry], seq);
  }

  /**
   * Takes a page that continues the run. Returns `joined`, the entries that now
   * join the run, and `older`, messages from before that may have changed.
   */
  append(page) {
    if (page.from_seq > this.seen + 1 || page.to_seq <= this.seen) return { joined: [], older: [] };
    // Events may have extended the run while the page was under way.
    const older = [...(page.changed ?? []), ...page.messages].filter(
      entry => entry.seq <= this.seen && isMessage(entry),
    );
    older.forEach(message => this.#change(message));
    this.noteHead(page.to_seq);
    for (const seq of this.#held.keys()) if (seq <= page.to_seq) this.#held.delete(seq);
    const fresh = page.messages.filter(({ seq }) => seq > this.seen);
    return { joined: this.#join(fresh, page.to_seq), older };
  }

  /** Extends the run to `last` with these entries, and then with those that
   * were waiting for them. Returns both. */
  #join(joined, last) {
    this.seen = last;
    for (let next; (next = this.#held.get(this.seen + 1)); ) {
      this.#held.delete(++this.seen);
      joined.push(next);
    }
    for (const one of joined) this.#take(one);
    this.#trim();
    return joined;
  }

  #take(entry) {
    this.newest = { seq: entry.seq, id: entry.id };
    if (isLine(entry)) this.lines.push(entry);
    else if (isChange(entry)) this.#change(entry);
    if (entry.thread !== undefined) this.#change(entry, entry.thread);
  }

  /** Applies a change that has no seq, if the run has its message. */
  update(change) {
    if (change.target > this.base) this.#change(change);
  }

  /** Applies a change to its message, or replaces a message. If the message is
   * older than the run, keeps the change: a page that was requested before it
   * may lack it. */
  #change(entry, target = entry.target ?? entry.seq) {
    const index = this.#indexOf(target);
    if (index >= 0) this.lines[index] = changed(this.lines[index], entry, this.#user);
    else if (target <= this.base) this.#early = [...this.#early.slice(1 - EARLY_MAX), [entry, target]];
  }

  #indexOf(seq) {
    let [low, high] = [0, this.lines.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.lines[middle].seq < seq) low = middle + 1;
      else high = middle;
    }
    return this.lines[low]?.seq === seq ? low : -1;
  }

  #trim() {
    const surplus = this.lines.length - LINES_MAX;
    if (surplus <= 0) return;
    this.lines.splice(0, surplus);
    this.base = this.lines[0].seq - 1;
  }

  /** Adds an older page before the run. Returns the lines that it adds. */
  prepend(page) {
    if (page.to_seq < this.base || page.from_seq > this.base) return [];
    const older = page.messages.filter(entry => isLine(entry) && entry.seq <= this.base && entry.seq >= this.firstSeq);
    this.base = Math.max(page.from_seq, this.firstSeq) - 1;
    this.lines.unshift(...older);
    const early = this.#early;
    this.#early = [];
    early.forEach(([entry, target]) => this.#change(entry, target));
    return this.lines.slice(0, older.length);
  }

  /** Drops the lines that the node no longer has. If that includes entries
   * after the run, call `restart` next. */
  dropBefore(firstSeq) {
    this.firstSeq = firstSeq;
    this.lines = this.lines.filter(({ seq }) => seq >= firstSeq);
    this.base = Math.max(this.base, Math.min(firstSeq - 1, this.seen));
  }

  /** Starts a new run at `start`, because the hole is too long or its entries
   * are gone. Returns the entries that were waiting and now join the run. */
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

  /** Returns the public fields, with only the newest `count` lines. */
  save(count) {
    const cut = Math.max(0, this.lines.length - count);
    return { ...this, lines: this.lines.slice(cut), base: this.lines[cut - 1]?.seq ?? this.base };
  }
}
