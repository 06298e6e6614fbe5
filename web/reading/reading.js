// Navigation state within the open conversation: the displayed part of its history, the open thread, and any pending
// jump. A new instance is created each time a conversation is opened.

import { countReplies } from "../client/threads.js";
import { t } from "../i18n/i18n.js";
import { ThreadState } from "../threads/thread_state.js";
import { Excerpt, LINES_MAX } from "./excerpt.js";
import { Originals } from "./originals.js";

function covers(range, seq) {
  return range !== null && range.base < seq && seq <= range.seen;
}

export class Reading {
  /** The range of older messages that is displayed instead of the latest messages, or null. */
  excerpt = null;
  /** The seq of the open thread's root message, or null. */
  thread = null;
  /** The user's state in the open thread, or null. */
  threadState = null;
  /** Whether the user opened the thread from the Threads view. */
  isFromThreadsView = false;
  /** The seq of the reply to scroll to when the thread opens, or null. */
  reply = null;
  /** The loaded replies of the open thread, as an Excerpt. Null until the conversation is loaded. */
  replies = null;
  /**
   * The pending jump to a message, {seq, isExact, isQuiet, state}, or null. `state` is "wanted", "loading" or "loaded".
   */
  target = null;
  #store;
  #originals;

  constructor(store) {
    this.#store = store;
    this.#originals = new Originals(store, store.openConv);
  }

  /** Returns the message with this seq, fetching it if needed. Undefined while loading, null if it does not exist. */
  messageAt(seq) {
    if (seq < this.#store.current?.log.firstSeq) return null;
    return (
      this.#store.current?.log.at(seq) ??
      this.excerpt?.bySeq.get(seq) ??
      this.replies?.bySeq.get(seq) ??
      this.#originals.get(seq)
    );
  }

  /**
   * Jumps to a message, loading the surrounding history. If `isExact` is false, the next message after `seq` is also
   * acceptable. `isQuiet` suppresses the highlight and the focus change.
   */
  goTo(seq, { isExact = true, isQuiet = false } = {}) {
    this.target = { seq, isExact, isQuiet, state: "wanted" };
    this.loadTarget();
  }

  /** If too many messages are loaded, displays only those around seq `place`, because each render visits them all. */
  limitLines(place) {
    const one = this.#store.current;
    if (!this.excerpt && one.log.lines.length > LINES_MAX)
      this.excerpt = Excerpt.ofLog(this.#store, one, this.target?.state === "loaded" ? this.target.seq : place);
  }

  goToNewest() {
    this.excerpt = this.target = null;
    this.#store.changed();
  }

  /**
   * Loads the history for the pending jump to a message. Call it again once the conversation or connection is
   * available.
   */
  async loadTarget() {
    const { target } = this;
    const { current: one, client } = this.#store;
    if (!one || target?.state !== "wanted") return;
    const mayBeSkipped = target.isExact && target.seq <= one.log.repliesBase && !one.log.at(target.seq);
    if (covers(one.log, target.seq) && !mayBeSkipped) return this.#arrive(null);
    if (target.isExact ? this.excerpt?.bySeq.has(target.seq) : covers(this.excerpt, target.seq))
      return this.#arrive(this.excerpt);
    if (client.state !== "online") return;
    const excerpt = new Excerpt(this.#store, one, target.seq - 1);
    excerpt.place = target.seq;
    Object.assign(target, { state: "loading", excerpt });
    const opensThread = () => target.isExact && excerpt.bySeq.get(target.seq)?.thread_only;
    const isLoaded = (await excerpt.loadNewer(target.isExact)) && (opensThread() || (await excerpt.loadOlder()));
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

  /** Returns and clears the pending jump to a message if its history has loaded. Otherwise returns null. */
  takeTarget() {
    const { target } = this;
    if (target?.state !== "loaded") return null;
    this.target = null;
    this.#store.emit("reached", target.isExact && target.seq);
    return target;
  }

  /**
   * Opens the thread whose root has seq `thread`, or closes the panel if it is null. `reply` is the seq to scroll to,
   * or Infinity for the latest reply. It defaults to the first unread reply.
   */
  openThread(thread, reply = null) {
    if (thread !== this.thread) {
      this.threadState = thread ? new ThreadState(this.#store, thread) : null;
      this.isFromThreadsView = false;
    }
    Object.assign(this, { thread, reply, replies: null });
    this.#store.emit("thread");
    this.#store.changed();
  }

  /** Returns the open thread's replies as an Excerpt, which is created once the conversation is loaded. */
  prepareReplies() {
    const store = this.#store;
    const { current: one } = store;
    if (!this.thread || !one || one.unknown) return null;
    const { threadState } = this;
    threadState.load(() => {
      if (threadState === this.threadState) this.replies = null; // reopens the list at the first unread reply
    });
    const place = this.reply ?? threadState.firstUnread ?? Infinity;
    return (this.replies ??=
      place > one.log.repliesBase
        ? Excerpt.ofLog(store, one, place, this.thread)
        : new Excerpt(store, one, place - 1, this.thread));
  }

  countUnreadIn(thread) {
    return countReplies(this.#store.unreadRepliesOf(this.#store.current, thread));
  }

  /** Applies new conversation events and refetched messages to all message ranges that this view has loaded. */
  follow(entries) {
    for (const copies of [this.excerpt, this.target?.excerpt, this.replies, this.#originals]) copies?.follow(entries);
    this.threadState?.takeEntries(entries);
  }

  /** Discards this view's loaded messages after the SDK has skipped missed events, which may have changed them. */
  restart() {
    const { target, excerpt } = this;
    this.#originals = new Originals(this.#store, this.#store.openConv);
    this.excerpt = this.replies = null;
    if (target) this.goTo(target.seq, target);
    else if (excerpt?.hasNewer) this.goTo(Math.min(excerpt.place, excerpt.seen), { isExact: false, isQuiet: true });
  }
}
