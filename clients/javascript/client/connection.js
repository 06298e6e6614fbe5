// One WebSocket. Sends commands in batches, matches replies to them by
// `rid`, and passes events on. ReconnectingSocket replaces it when it ends.

import { isOwnFault } from "./backoff.js";
import { PAGE_OPS } from "./commands.js";
import { CaucusError } from "./errors.js";
import { batchesOf, bytesOf, toJson } from "./json.js";

export const SUBPROTOCOL = "caucus.v1.json";

/** Below the node's limits of 64 commands and 64 KiB per frame. */
const FRAME_COMMANDS_MAX = 60;
const FRAME_BYTES_MAX = 60 * 1024;
/** The node refuses more requests for pages at a time; further ones wait
 * here. */
const PAGES_IN_FLIGHT_MAX = 4;
/** Longer than the node's own limit of 15 s for a command. */
const REPLY_TIMEOUT_MS = 17_000;
/** Tests the connection: the node answers at once, and nothing changes. */
const PROBE = ["presence.unwatch", { conv: "g:0" }];
const PROBE_TIMEOUT_MS = 3_000;
const NO_ANSWER = { code: "no_answer", text: "The server did not respond.", retry: true };
const OPEN_TIMEOUT_MS = 10_000;

export class Connection {
  /** Why the socket has failed, if the platform says so: a CaucusError. */
  error = null;
  #socket = null;
  #timers;
  #handlers;
  #nextRid = 1;
  #waiting = new Map();
  #pages = 0; // requests for pages without a reply
  #held = []; // commands that may not be sent yet
  /** Set after the node could not read a frame. Then only one command is under
   * way at a time, until the bad one is found. */
  #oneByOne = false;
  #outgoing = [];
  #expected = null; // {names, resolve, reject}
  #openTimer = null;
  #ended = false;

  /** `onEvent(event)` gets each event; `onEnd(closeCode)` is called once. */
  constructor({ url, WebSocket, timers, onEvent, onEnd }) {
    this.#timers = timers;
    this.#handlers = { onEvent, onEnd };
    this.#socket = new WebSocket(url, SUBPROTOCOL);
  }

  /** Resolves when the socket is open. Rejects if it closes before. */
  opened() {
    return new Promise((resolve, reject) => {
      const socket = this.#socket;
      this.#openTimer = this.#timers.set(() => this.end(), OPEN_TIMEOUT_MS);
      socket.onopen = () => {
        this.#timers.clear(this.#openTimer);
        resolve();
      };
      socket.onmessage = message => this.#receive(message.data);
      // A close follows every error, so `onclose` handles both.
      socket.onerror = event => {
        if (event?.error && !this.#ended) this.error = CaucusError.fromNetwork(event.error);
      };
      socket.onclose = closing => this.#finish(closing?.code ?? 1006);
      this.refuseOpen = () => reject(CaucusError.disconnected());
    });
  }

  /** Sends a command. Returns its `ok`, or throws CaucusError. */
  async request(op, fields = {}) {
    if (this.#ended) throw CaucusError.disconnected();
    const rid = this.#nextRid++;
    const text = toJson({ op, rid, ...fields });
    // The node would close the connection, and again after each retry.
    if (bytesOf(text) > FRAME_BYTES_MAX)
      throw new CaucusError("too_large", "The request exceeds the maximum frame size.");
    return new Promise((resolve, reject) => {
      const asked = { rid, text, resolve, reject, page: PAGE_OPS.has(op) };
      if (this.#mayAsk(asked)) this.#ask(asked);
      else this.#held.push(asked);
    });
  }

  #mayAsk({ page }) {
    return this.#oneByOne ? this.#waiting.size === 0 : !page || this.#pages < PAGES_IN_FLIGHT_MAX;
  }

  #ask(asked) {
    asked.timer = this.#timers.set(() => this.#miss(asked), REPLY_TIMEOUT_MS);
    this.#waiting.set(asked.rid, asked);
    this.#pages += asked.page ? 1 : 0;
    this.#enqueue(asked.text);
  }

  #askHeld() {
    while (this.#held.length > 0 && this.#mayAsk(this.#held[0])) this.#ask(this.#held.shift());
  }

  /** A reply is late. Either the connection is dead, or the node answers
   * everything but this command. */
  async #miss({ rid }) {
    await this.probe();
    this.#settle({ re: rid, err: NO_ANSWER });
  }

  /** Tests the connection. Resolves when the node has answered, or when the
   * connection was closed because the node did not answer. */
  probe(timeoutMs = PROBE_TIMEOUT_MS) {
    const rid = this.#nextRid++;
    const [op, fields] = PROBE;
    const timer = this.#timers.set(() => this.end(), timeoutMs);
    this.#enqueue(toJson({ op, rid, ...fields }));
    return new Promise(resolve => this.#waiting.set(rid, { timer, resolve, reject: resolve, isProbe: true }));
  }

  /** Sends a command that asks for no reply. */
  tell(op, fields = {}) {
    if (!this.#ended) this.#enqueue(toJson({ op, ...fields }));
  }

  /** Resolves with the next event of one of these names; `onEvent` does not
   * get it. Call this before you send the command that causes the event. */
  expect(...names) {
    return new Promise((resolve, reject) => {
      this.#expected = { names, resolve, reject };
    });
  }

  /** Closes at once, without waiting for the other side, which may be gone. */
  end(code = 1006) {
    if (this.#ended) return;
    this.#finish(code);
    this.#socket.close();
  }

  #finish(code) {
    if (this.#ended) return;
    this.#ended = true;
    this.#timers.clear(this.#openTimer);
    const waiting = [...this.#waiting.values(), ...this.#held];
    // The node closed because of a command, not because of the connection. If
    // only one was under way, that one is refused. Otherwise nobody knows which
    // one it was, and all are sent again.
    const hasCulprit = isOwnFault(code) && this.#waiting.size > 0;
    const error =
      hasCulprit && waiting.length === 1
        ? new CaucusError("bad_request", "The server could not parse the request.")
        : CaucusError.disconnected();
    this.#waiting.clear();
    this.#held = [];
    this.#outgoing = [];
    for (const { reject, timer } of waiting) {
      this.#timers.clear(timer);
      reject(error);
    }
    this.#expected?.reject(CaucusError.disconnected());
    this.refuseOpen?.();
    this.#handlers.onEnd(hasCulprit ? 1006 : code);
  }

  /** All commands of one turn of the event loop leave as one array frame. */
  #enqueue(text) {
    this.#outgoing.push(text);
    if (this.#outgoing.length === 1) queueMicrotask(() => this.flush());
  }

  /** Writes the commands of this turn now. */
  flush() {
    const commands = this.#outgoing;
    this.#outgoing = [];
    for (const batch of batchesOf(commands, FRAME_COMMANDS_MAX, FRAME_BYTES_MAX, String)) this.#write(batch);
  }

  #write(batch) {
    // A socket is closing (2) some time before `onclose`, which fails these commands.
    if (this.#ended || this.#socket.readyState >= 2) return;
    this.#socket.send(batch.length === 1 ? batch[0] : `[${batch.join(",")}]`);
  }

  #receive(text) {
    if (this.#ended) return;
    let frame;
    try {
      frame = JSON.parse(text);
    } catch {
      this.end();
      return;
    }
    for (const item of Array.isArray(frame) ? frame : [frame])
      try {
        this.#take(item);
      } catch (error) {
        // A handler has failed. The other items of the frame must still arrive.
        queueMicrotask(() => {
          throw error;
        });
      }
  }

  #take(item) {
    if (item.re !== undefined) this.#settle(item);
    else if (item.ev === "error" && item.code === "bad_request") this.#onUnreadableFrame(item);
    else this.#takeEvent(item);
  }

  /** The node could not read a frame, so its error has no `rid`. If only one
   * command is under way, it must be the bad one. If there are several, they
   * are sent again one by one until the bad one is found. */
  #onUnreadableFrame(event) {
    const out = [...this.#waiting];
    // This error has been handled already: the node answers a probe after the
    // errors of all earlier frames.
    if (out.some(([, { isProbe }]) => isProbe)) return;
    this.#oneByOne = out.length > 1;
    if (this.#oneByOne) this.probe();
    for (const [re] of out) this.#settle({ re, err: this.#oneByOne ? NO_ANSWER : event });
    this.#takeEvent(event);
  }

  #takeEvent(event) {
    const expected = this.#expected;
    if (!expected?.names.includes(event.ev)) return this.#handlers.onEvent(event);
    this.#expected = null;
    expected.resolve(event);
  }

  #settle(reply) {
    const waiting = this.#waiting.get(reply.re);
    if (!waiting) return;
    this.#waiting.delete(reply.re);
    this.#timers.clear(waiting.timer);
    this.#pages -= waiting.page ? 1 : 0;
    this.#askHeld();
    if (reply.err) waiting.reject(CaucusError.fromWire(reply.err));
    else waiting.resolve(reply.ok ?? {});
  }
}
