// Keeps unsent messages in the order in which they were written, and keeps text that can no longer be sent.

import { CaucusError } from "../client/errors.js";
import { randomId, realTimers } from "../client/timers.js";

export class Unsent {
  #store;
  #outbox;

  /** @param {any} store */
  constructor(store) {
    const { client } = store;
    this.#store = store;
    this.#outbox = client.outbox;
    this.#outbox._keepsAbandoned = true;
    for (const name of ["ready", "outbox"]) client.on(name, () => this.#releaseOrphans());
    client.on("removed", (/** @type {{conv: string}} */ one) => {
      if (this.#outbox.user !== client.me) return; // another user has logged in, who must not get these drafts
      // Deferred, because the attachment tray returns its messages to the drafts on the same event.
      queueMicrotask(() => this.keepDrafts(one, CaucusError.noLongerMember()));
    });
  }

  /**
   * The failed messages that no timeline shows, because the user is not in their conversation.
   * @returns {any[]}
   */
  get stranded() {
    const { conversations } = this.#store.client;
    return this.#outbox
      .all()
      .filter((/** @type {any} */ { state, conv }) => state === "failed" && !conversations.has(conv));
  }

  /**
   * Makes the messages that are written after `at` wait until the message `cid` is sent or released.
   * @param {string} conv
   * @param {string} cid
   * @param {number} at
   */
  reserve(conv, cid, at) {
    this.#outbox._reserve(conv, cid, at);
  }

  /**
   * Removes a placeholder, unless this tab or another one has filled it.
   * @param {string} conv
   * @param {string} cid
   */
  release(conv, cid) {
    const entry = this.#outbox.get(cid, conv);
    if (!entry?.isPlaceholder) return;
    this.#outbox.refresh(entry);
    if (entry.isPlaceholder) this.#store.client.discard(cid, conv);
  }

  /**
   * Call this before sending a message. Online, a long upload must not hold up the conversation, so a message without a
   * reserved position ends the wait. The messages that were waiting still go first.
   * @param {string} conv
   * @param {string} [ownCid]
   */
  passUploads(conv, ownCid) {
    if (this.#store.client.state !== "online" || this.#outbox.get(ownCid, conv)) return;
    for (const { cid } of this.#outbox.pending(conv)) if (!this.#store.isOpening(cid)) this.release(conv, cid);
  }

  /**
   * Keeps a text as a failed message. If `draftKey` is that of a thread, a retry posts it only there.
   * @param {{conv: string, cid: string, text: string, draftKey?: string}} message
   * @param {Error} error
   */
  keepText({ conv, cid, text, draftKey }, error) {
    const thread = Number(draftKey?.split("/")[1]);
    const place = thread ? { reply_to: thread, thread_only: true, in_thread: true } : {};
    this.#outbox._addFailed({ conv, cid, body: { text }, at: realTimers.now(), ...place }, error);
    this.#store.changed();
  }

  /**
   * Turns the drafts of a conversation that the user cannot open into failed messages.
   * @param {{conv: string}} one
   * @param {Error} error
   */
  keepDrafts(one, error) {
    for (const draft of this.#store.drafts?.takeAll(one) ?? [])
      this.keepText({ conv: one.conv, cid: randomId(), ...draft }, error);
  }

  /** A crash or a full storage can leave a placeholder without its files. It must not block its conversation. */
  async #releaseOrphans() {
    const store = this.#store;
    for (const { conv, cid, isPlaceholder } of this.#outbox.pending())
      if (isPlaceholder && !store.isOpening(cid) && !(await store.waitingFiles.has(cid))) this.release(conv, cid);
  }
}
