// Sends the messages of the outbox: in order, one at a time per
// conversation, and again after each temporary failure. A message that cannot
// be sent is given up, so that it does not block the others.

import { retryWaitMs } from "./backoff.js";
import { CaucusError, needsLogin } from "./errors.js";
import { fileRefsOf } from "./upload.js";

/** Errors that this one message may have caused in the node. */
const FAULTS = ["internal", "no_answer"];
/** A message that only had such errors for this time is given up. */
const FAULTS_FOR_MS = 30_000;
/** If the node asks for a longer wait, the user decides what to do. */
const WAIT_MAX_MS = 60_000;
/** The node remembers a `cid` for 7 days. Later it would store the message a
 * second time. */
const AGE_MAX_MS = 6 * 24 * 3600 * 1000;
/** A message that was under way when this many connections broke may be the
 * cause. The others are sent first. */
const LOSSES_MAX = 2;
const APART_MS = 300;

export class Sender {
  #outbox;
  #socket;
  #preconditions;
  #timers;
  #random;
  #handlers;

  /** `onChange(conv, cid)`: the state of an entry has changed. `onAck(entry,
   * ack)`: the node has stored the message. */
  constructor({ outbox, socket, preconditions, timers, random, onChange, onAck }) {
    this.#outbox = outbox;
    this.#socket = socket;
    this.#preconditions = preconditions;
    this.#timers = timers;
    this.#random = random;
    this.#handlers = { onChange, onAck };
  }

  /** Call this after a new connection: sends everything that has no ack. */
  resume() {
    const lossesOf = conv => this.#outbox.next(conv)?.losses ?? 0;
    const convs = [...this.#outbox.conversations()].sort((a, b) => lossesOf(a) - lossesOf(b));
    let delayMs = 0;
    for (const conv of convs)
      if (lossesOf(conv) < LOSSES_MAX) this.pump(conv);
      else this.#timers.set(() => this.pump(conv), (delayMs += APART_MS));
  }

  retry(entry) {
    this.#outbox.setState(entry, "queued");
    this.#handlers.onChange(entry.conv, entry.cid);
    this.pump(entry.conv);
  }

  async pump(conv) {
    // A socket that has failed refuses each message, and says why.
    const { online, failure } = this.#socket;
    const entry = online || failure ? this.#outbox.next(conv) : null;
    if (!entry) return;
    const { cid } = entry;
    this.#outbox.setState(entry, "sending");
    try {
      const ack = await this.#send(entry);
      this.#outbox.setState(entry, "acked", ack);
      this.#handlers.onChange(conv, cid);
      this.#handlers.onAck(entry, ack);
    } catch (error) {
      this.#onFailure(entry, error);
    }
    this.pump(conv);
  }

  async #send({
    conv,
    cid,
    body,
    buttons,
    mentions,
    mentions_all,
    reply_to,
    thread_only,
    files,
    reply_to_id,
    link_preview,
    at,
  }) {
    if (this.#timers.now() - at > AGE_MAX_MS)
      throw new CaucusError(
        "expired",
        "The message was queued too long to retry safely. Check whether it was already delivered.",
      );
    return this.#preconditions.request("msg.send", {
      conv,
      cid,
      body,
      ...buttons,
      ...(mentions && { mentions }),
      ...(mentions_all && { mentions_all }),
      ...(files && { files: fileRefsOf(files) }),
      link_preview: typeof link_preview === "string" ? link_preview : link_preview?.code,
      ...(thread_only && { thread_only }),
      ...(reply_to !== undefined && { reply_to, reply_to_id }),
    });
  }

  #onFailure(entry, error) {
    const { conv, cid } = entry;
    if (error.code === "disconnected") {
      entry.losses = (entry.losses ?? 0) + 1;
      this.#outbox.setState(entry, "queued");
    } else if (this.#isFinal(entry, error)) {
      this.#outbox.setState(entry, "failed", error);
      this.#handlers.onChange(conv, cid);
    } else {
      // The state stays "sending", so that no later message overtakes it.
      entry.tries = (entry.tries ?? 0) + 1;
      this.#timers.set(() => this.retry(entry), retryWaitMs(error, entry.tries, this.#random));
    }
  }

  #isFinal(entry, error) {
    const now = this.#timers.now();
    const isFault = FAULTS.includes(error.code);
    entry.faultySince = isFault ? (entry.faultySince ?? now) : null;
    if (isFault) return now - entry.faultySince >= FAULTS_FOR_MS;
    // If the token is not valid, the message is not to blame.
    return error.retry ? error.retry_after_ms > WAIT_MAX_MS : !needsLogin(error);
  }
}
