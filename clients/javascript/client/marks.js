// Coalesces the user's read and delivery receipts (`mark.*`), and retries each until the server acknowledges it.

import { retryWaitMs } from "./backoff.js";
import { sendThreadMarks } from "./threads.js";

/** Delivery receipts wait for up to this long, because a read receipt may make them redundant. */
const DELIVERED_WAIT_MS = 250;
/** Minimum interval between two receipts of the same kind in one conversation. */
const PAUSE_MS = 1000;
/** Maximum number of receipts in flight. Leaves the rest of the connection's request limit for messages. */
const IN_FLIGHT_MAX = 32;
/** A backlog continues only when this few are in flight. Otherwise each response would trigger a frame with one receipt. */
const IN_FLIGHT_REFILL = 16;

export class Marks {
  #socket;
  #timers;
  #random;
  #onDone;
  /** Receipts waiting to be sent: "KIND CONV" -> {conversation, kind, tries, isWaiting}. */
  #owed = new Map();
  /** One throttle timer per receipt kind and conversation. No further such receipt is sent until the timer fires. */
  #pauses = new Map();
  #inFlight = new Set();
  /** One timer ends the wait of all delivery receipts, so that they share a WebSocket frame. */
  #waitTimer = null;

  /** `onDone(conversation, kind)` is called when a receipt has been acknowledged or abandoned. */
  constructor({ socket, timers, random, onDone }) {
    this.#socket = socket;
    this.#timers = timers;
    this.#random = random;
    this.#onDone = onDone;
  }

  /** Queues a receipt for the conversation's current position. `kind` is "read", "thread" or "delivered". */
  owe(conversation, kind, tries = 1) {
    const key = `${kind} ${conversation.conv}`;
    const isWaiting = kind === "delivered" && !this.#pauses.has(key);
    this.#owed.set(key, { conversation, kind, tries, isWaiting });
    if (kind !== "delivered") this.sendDue();
    else if (isWaiting) this.#waitTimer ??= this.#timers.set(() => this.#endWait(), DELIVERED_WAIT_MS);
  }

  #endWait() {
    this.#waitTimer = null;
    for (const mark of this.#owed.values()) mark.isWaiting = false;
    this.sendDue();
  }

  /** Sends the queued receipts that are not throttled. Also call it after reconnecting. */
  sendDue() {
    for (const [key, mark] of this.#owed) {
      if (!this.#socket.online || this.#inFlight.size >= IN_FLIGHT_MAX) return;
      if (!mark.isWaiting && !this.#pauses.has(key)) this.#send(key, mark);
    }
  }

  /** Sends the queued receipts of one conversation, or of all conversations, ignoring the throttle. */
  flush(conv) {
    for (const [key, mark] of this.#owed)
      if (this.#socket.online && (conv === undefined || conv === mark.conversation.conv)) this.#send(key, mark);
  }

  /** Discards a conversation's queued receipts. */
  drop(conv) {
    for (const kind of ["read", "thread", "delivered"]) this.#owed.delete(`${kind} ${conv}`);
  }

  /** Sends the queued receipts if online, and cancels all timers. */
  close() {
    this.flush();
    this.#pauses.forEach(timer => this.#timers.clear(timer));
    this.#pauses.clear();
    this.#timers.clear(this.#waitTimer);
    this.#endWait();
  }

  #pause(key, delayMs) {
    if (this.#pauses.has(key)) this.#timers.clear(this.#pauses.get(key));
    this.#pauses.set(
      key,
      this.#timers.set(() => {
        this.#pauses.delete(key);
        this.sendDue();
      }, delayMs),
    );
  }

  async #send(key, mark) {
    const { conversation, kind, tries } = mark;
    const { conv, [kind]: seq } = conversation;
    this.#owed.delete(key);
    if (kind === "delivered" && seq <= conversation.read) return;
    // Abandon the retry: a late read receipt would undo a more recent "mark as unread".
    if (kind === "read" && tries > 1 && conversation.unreadFrom !== null) {
      conversation.lostRead = seq;
      return this.#onDone(conversation, kind);
    }
    this.#pause(key, PAUSE_MS);
    this.#inFlight.add(mark);
    const request =
      kind === "thread"
        ? sendThreadMarks(conversation, this.#socket)
        : this.#socket.request(`mark.${kind}`, { conv, seq });
    const error = await request.then(
      () => null,
      failure => failure,
    );
    this.#inFlight.delete(mark);
    if (error?.retry) {
      this.#owed.set(key, { conversation, kind, tries: tries + 1 });
      if (this.#socket.online) this.#pause(key, retryWaitMs(error, tries, this.#random));
    } else if (!error) {
      this.#onDone(conversation, kind);
    }
    if (this.#inFlight.size <= IN_FLIGHT_REFILL) this.sendDue();
  }

  /** Returns the unacknowledged receipts, for the cache. */
  save() {
    return [...this.#owed.values(), ...this.#inFlight].map(({ conversation, kind }) => [conversation.conv, kind]);
  }

  /** Requeues cached receipts. They count as retries, because the server may already have received them. */
  restore(saved, conversations) {
    for (const [conv, kind] of saved) if (conversations.has(conv)) this.owe(conversations.get(conv), kind, 2);
  }
}
