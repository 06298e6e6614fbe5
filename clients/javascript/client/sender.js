// Sends the messages of the outbox: in order, one at a time per
// conversation, and again after each temporary failure. A message that cannot
// be sent is given up, so that it does not block the others.

import { retry_wait_ms } from "./backoff.js";
import { CaucusError, needs_login } from "./errors.js";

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
  #link;
  #timers;
  #random;
  #handlers;

  /** `on_change(conv, cid)`: the state of an entry has changed. `on_ack(entry,
   * ack)`: the node has stored the message. */
  constructor({ outbox, link, timers, random, on_change, on_ack }) {
    this.#outbox = outbox;
    this.#link = link;
    this.#timers = timers;
    this.#random = random;
    this.#handlers = { on_change, on_ack };
  }

  /** Call this after a new connection: sends everything that has no ack. */
  resume() {
    const losses_of = conv => this.#outbox.next(conv)?.losses ?? 0;
    const convs = [...this.#outbox.conversations()]
      .sort((a, b) => losses_of(a) - losses_of(b));
    let delay_ms = 0;
    for (const conv of convs)
      if (losses_of(conv) < LOSSES_MAX)
        this.pump(conv);
      else
        this.#timers.set(() => this.pump(conv), delay_ms += APART_MS);
  }

  retry(cid) {
    const entry = this.#outbox.get(cid);
    if (!entry)
      return;
    this.#outbox.set_state(cid, "queued");
    this.#handlers.on_change(entry.conv, cid);
    this.pump(entry.conv);
  }

  async pump(conv) {
    // A link that has failed refuses each message, and says why.
    const { online, failure } = this.#link;
    const entry = online || failure ? this.#outbox.next(conv) : null;
    if (!entry)
      return;
    const { cid } = entry;
    this.#outbox.set_state(cid, "sending");
    try {
      const ack = await this.#send(entry);
      this.#outbox.set_state(cid, "acked", ack);
      this.#handlers.on_change(conv, cid);
      this.#handlers.on_ack(entry, ack);
    } catch (error) {
      this.#on_failure(entry, error);
    }
    this.pump(conv);
  }

  async #send({ conv, cid, body, mentions, at }) {
    if (this.#timers.now() - at > AGE_MAX_MS)
      throw new CaucusError("expired", "It has waited for days. Check whether "
                            + "an earlier attempt has arrived.");
    return this.#link.request(
      "msg.send",
      { conv, cid, body, ...(mentions?.length ? { mentions } : {}) });
  }

  #on_failure(entry, error) {
    const { conv, cid } = entry;
    if (error.code === "disconnected") {
      entry.losses = (entry.losses ?? 0) + 1;
      this.#outbox.set_state(cid, "queued");
    } else if (this.#is_final(entry, error)) {
      this.#outbox.set_state(cid, "failed", error);
      this.#handlers.on_change(conv, cid);
    } else {
      // The state stays "sending", so that no later message overtakes it.
      entry.tries = (entry.tries ?? 0) + 1;
      this.#timers.set(() => this.retry(cid),
                       retry_wait_ms(error, entry.tries, this.#random));
    }
  }

  #is_final(entry, error) {
    const now = this.#timers.now();
    const is_fault = FAULTS.includes(error.code);
    entry.faulty_since = is_fault ? entry.faulty_since ?? now : null;
    if (is_fault)
      return now - entry.faulty_since >= FAULTS_FOR_MS;
    // If the token is not valid, the message is not to blame.
    return error.retry ? error.retry_after_ms > WAIT_MAX_MS
      : !needs_login(error);
  }
}
