// Gathers the user's marks, and repeats each until the node has answered it.

import { retryWaitMs } from "./backoff.js";
import { sendThreadMarks } from "./threads.js";

/** A delivered mark waits this long, because a read mark may replace it. */
const DELIVERED_WAIT_MS = 250;
/** The least time between two marks of one kind in one conversation. */
const PAUSE_MS = 1000;
/** Marks without an answer. The connection's other room is for sends. */
const IN_FLIGHT_MAX = 32;

export class Marks {
  #socket;
  #timers;
  #random;
  #onDone;
  /** key -> {conversation, kind, tries}: the marks that must still be sent. */
  #owed = new Map();
  /** key -> timer: no such mark leaves before the timer ends. */
  #pauses = new Map();
  #inFlight = new Set();

  /** `onDone(conversation, kind)`: the node has stored a mark, or it was given up. */
  constructor({ socket, timers, random, onDone }) {
    this.#socket = socket;
    this.#timers = timers;
    this.#random = random;
    this.#onDone = onDone;
  }

  /** The conversation's mark has risen. `kind`: "read", "thread" or "delivered". */
  owe(conversation, kind, tries = 1) {
    const key = `${kind} ${conversation.conv}`;
    this.#owed.set(key, { conversation, kind, tries });
    if (kind !== "delivered") this.sendDue();
    else if (!this.#pauses.has(key)) this.#pause(key, DELIVERED_WAIT_MS);
  }

  /** Sends the marks whose pause is over. Call this after a new connection. */
  sendDue() {
    for (const [key, mark] of this.#owed) {
      if (!this.#socket.online || this.#inFlight.size >= IN_FLIGHT_MAX) return;
      if (!this.#pauses.has(key)) this.#send(key, mark);
    }
  }

  /** Sends the marks of one conversation, or of all, without a further wait. */
  flush(conv) {
    for (const [key, mark] of this.#owed)
      if (this.#socket.online && (conv === undefined || conv === mark.conversation.conv)) this.#send(key, mark);
  }

  /** Forgets the marks of a conversation that is gone. */
  drop(conv) {
    for (const kind of ["read", "thread", "delivered"]) this.#owed.delete(`${kind} ${conv}`);
  }

  /** Sends what it can, and leaves no timer behind. */
  close() {
    this.flush();
    this.#pauses.forEach(timer => this.#timers.clear(timer));
    this.#pauses.clear();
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
    // A late read mark would remove an unread mark that was set after it.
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
    this.sendDue();
  }

  /** Returns the marks that the node may lack, for the cache. */
  save() {
    return [...this.#owed.values(), ...this.#inFlight].map(({ conversation, kind }) => [conversation.conv, kind]);
  }

  /** The node may have got these before, so each counts as a second try. */
  restore(saved, conversations) {
    for (const [conv, kind] of saved) if (conversations.has(conv)) this.owe(conversations.get(conv), kind, 2);
  }
}
