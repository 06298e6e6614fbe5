// Messages that were sent and are not in the conversation yet. They
// keep their `cid`, so it is safe to send them again after any failure.

import { CaucusError } from "./errors.js";

/**
 * The states of an entry:
 *   queued   waits for a connection or for its turn
 *   sending  the node may have it
 *   acked    the node has it on disk; it is not in the run yet
 *   failed   it was given up; the user has to decide
 */
export class Outbox {
  /** The user whose messages are shown and sent. Messages of other users wait
   * until these log in again, and are never sent in another name. */
  user = null;
  #entries = new Map();
  #store;

  /** `store`: {load() -> entries, save(entries)}, keeps entries over
   * reloads. */
  constructor(store = null) {
    this.#store = store;
    this.adopt(store?.load() ?? []);
  }

  /** Adds saved entries, for example of a page that was closed. Returns the
   * conversations of those that are new here. */
  adopt(saved) {
    const fresh = saved.filter(({ cid }) => !this.#entries.has(cid));
    for (const { refusal, ...entry } of fresh)
      this.#entries.set(entry.cid, refusal
        ? { ...entry, state: "failed", outcome: CaucusError.fromWire(refusal) }
        : { ...entry, state: "queued" });
    return new Set(fresh.map(({ conv }) => conv));
  }

  /** Adds an entry and returns it. Its `promise` resolves with the ack. */
  add(entry) {
    const added = { ...entry, user: this.user, state: "queued" };
    added.promise = new Promise((resolve, reject) => {
      added.resolve = resolve;
      added.reject = reject;
    });
    this.#entries.set(added.cid, added);
    this.#save();
    return added;
  }

  get(cid) {
    return this.#entries.get(cid);
  }

  /** All entries of the user, in the order in which they were written. */
  all() {
    return [...this.#entries.values()].filter(
      ({ user }) => !user || !this.user || user === this.user);
  }

  of(conv) {
    return this.all().filter(entry => entry.conv === conv);
  }

  conversations() {
    return new Set(this.all().map(entry => entry.conv));
  }

  /** The next entry to send, or null. A conversation sends only one at a time,
   * so that messages arrive in the order in which they were written. */
  next(conv) {
    const entries = this.of(conv);
    if (entries.some(entry => entry.state === "sending"))
      return null;
    return entries.find(entry => entry.state === "queued") ?? null;
  }

  setState(cid, state, outcome = null) {
    const entry = this.#entries.get(cid);
    if (!entry)
      return;
    const wasFailed = entry.state === "failed";
    entry.state = state;
    entry.outcome = outcome;
    if (state === "acked")
      entry.resolve?.(outcome);
    if (state === "failed")
      entry.reject?.(outcome);
    if (wasFailed || state === "failed")
      this.#save();
  }

  /** Removes a message that is in the conversation now. `ack`: {conv, seq, id,
   * ts}. */
  settle(cid, ack) {
    const entry = this.#entries.get(cid);
    if (!entry)
      return;
    this.#entries.delete(cid);
    entry.resolve?.(ack);
    this.#save();
  }

  discard(cid) {
    const entry = this.#entries.get(cid);
    this.#entries.delete(cid);
    entry?.reject?.(new CaucusError("discarded"));
    this.#save();
  }

  #save() {
    this.#store?.save([...this.#entries.values()].map(
      ({ conv, cid, body, mentions, mentions_all, reply_to, thread_only, files,
         buttons, link_preview, at, user, state, outcome }) =>
        ({ conv, cid, body, mentions, at, ...(user && { user }),
           ...(mentions_all && { mentions_all }),
           ...(reply_to !== undefined && { reply_to }), ...(files && { files }),
           ...(thread_only && { thread_only }), ...(buttons && { buttons }),
           ...(link_preview && { link_preview }),
           ...(state === "failed" && { refusal: {
             code: outcome.code, text: outcome.message,
             retry: outcome.retry } }) })));
  }
}
