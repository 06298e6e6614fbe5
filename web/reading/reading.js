// Where the user reads in the open conversation: at its end or around an older
// message, and in which thread. Each opening of a conversation has a new one.

import { messageSeqOf } from "../client/mentions.js";
import { t } from "../i18n/i18n.js";
import { Excerpt, LINES_MAX } from "./excerpt.js";
import { Originals } from "./originals.js";

function covers(range, seq) {
  return range !== null && range.base < seq && seq <= range.seen;
}

export class Reading {
  /** Shown instead of the client's log, or null. */
  excerpt = null;
  /** The first message of the open thread, or null. */
  thread = null;
  /** The reply that the thread was opened for, or null. */
  reply = null;
  /** The Excerpt with the replies of the open thread. Null until its conversation is known. */
  replies = null;
  /** Where the list must scroll to: {seq, isExact, isQuiet, state}, or null. The
   * state is "wanted", "loading" or "loaded". */
  target = null;
  #store;
  #originals;

  constructor(store) {
    this.#store = store;
    this.#originals = new Originals(store, store.openConv);
  }

  /** Returns any message: null if it is gone, undefined while it is loading. */
  messageAt(seq) {
    if (seq < this.#store.current?.log.firstSeq) return null;
    return (
      this.#store.current?.log.at(seq) ??
      this.excerpt?.bySeq.get(seq) ??
      this.replies?.bySeq.get(seq) ??
      this.#originals.get(seq)
    );
  }

  /** Shows a message among those around it. Without `isExact`, any later line
   * will do. With `isQuiet`, it neither stands out nor takes the focus. */
  goTo(seq, { isExact = true, isQuiet = false } = {}) {
    this.target = { seq, isExact, isQuiet, state: "wanted" };
    this.loadTarget();
  }

  /** Each draw walks all lines, so an excerpt takes over from a long log. `place`:
   * the seq that the reader is at. */
  limitLines(place) {
    const one = this.#store.current;
    if (!this.excerpt && one.log.lines.length > LINES_MAX)
      this.excerpt = Excerpt.ofLog(this.#store, one, this.target?.state === "loaded" ? this.target.seq : place);
  }

  goToNewest() {
    this.excerpt = this.target = null;
    this.#store.changed();
  }

  /** Call this again when the conversation or the connection has come. */
  async loadTarget() {
    const { target } = this;
    const { current: one, client } = this.#store;
    if (!one || target?.state !== "wanted") return;
    if (covers(one.log, target.seq)) return this.#arrive(null);
    if (target.isExact ? this.excerpt?.bySeq.has(target.seq) : covers(this.excerpt, target.seq))
      return this.#arrive(this.excerpt);
    if (client.state !== "online") return;
    const excerpt = new Excerpt(this.#store, one, target.seq - 1);
    excerpt.place = target.seq;
    Object.assign(target, { state: "loading", excerpt });
    const isLoaded = (await excerpt.loadNewer()) && (await excerpt.loadOlder());
    if (target !== this.target) return;
    if (isLoaded) return this.#arrive(excerpt);
    this.target = null;
    this.#store.emit("problem", { text: t("Could not load the message.") });
  }

  #arrive(excerpt) {
    const { seq, isExact } = this.target;
    const message = excerpt ? excerpt.bySeq.get(seq) : this.#store.current.log.at(seq);
    if (isExact && message?.thread_only) {
      this.target = null;
      return this.openThread(message.thread, seq);
    }
    this.excerpt = excerpt;
    this.target.state = "loaded";
    this.#store.changed();
  }

  /** Returns the target once, as soon as it is loaded; otherwise null. */
  takeTarget() {
    const { target } = this;
    if (target?.state !== "loaded") return null;
    this.target = null;
    this.#store.emit("reached");
    return target;
  }

  /** `thread`: its first message; null closes it. `reply`: the seq to show, or Infinity
   * for the newest. By default, the first unread one. */
  openThread(thread, reply = null) {
    Object.assign(this, { thread, reply, replies: null });
    this.#store.emit("thread");
    this.#store.changed();
  }

  /** Returns `replies`, and begins them as soon as that is possible. */
  prepareReplies() {
    const store = this.#store;
    const { current: one } = store;
    if (!this.thread || !one || one.unknown) return null;
    const place = this.reply ?? this.firstUnreadReply ?? Infinity;
    return (this.replies ??=
      place > one.log.base
        ? Excerpt.ofLog(store, one, place, this.thread)
        : new Excerpt(store, one, place - 1, this.thread));
  }

  unreadIn(thread) {
    return this.#store.unreadRepliesOf(this.#store.current).filter(reply => reply.thread === thread);
  }

  /** Its seq, or undefined. */
  get firstUnreadReply() {
    const [first] = this.unreadIn(this.thread);
    return first && messageSeqOf(first);
  }

  /** Takes new entries, and older messages as they are now. */
  follow(entries) {
    for (const copies of [this.excerpt, this.target?.excerpt, this.replies, this.#originals]) copies?.follow(entries);
  }

  /** The client has skipped entries, so every copy may be out of date. */
  restart() {
    const { target, excerpt } = this;
    this.#originals = new Originals(this.#store, this.#store.openConv);
    this.excerpt = this.replies = null;
    if (target) this.goTo(target.seq, target);
    else if (excerpt?.hasNewer) this.goTo(Math.min(excerpt.place, excerpt.seen), { isExact: false, isQuiet: true });
  }
}
