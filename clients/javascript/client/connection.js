// One WebSocket connection. Batches commands, matches responses to requests by `rid`, and forwards events.
// ReconnectingSocket replaces the connection when it closes.

import { isOwnFault } from "./backoff.js";
import { PAGE_OPS } from "./commands.js";
import { CaucusError } from "./errors.js";
import { batchesOf, bytesOf, toJson } from "./json.js";

export const SUBPROTOCOL = "caucus.v1.json";

/** Batch size limits, below the server's limits of 64 commands and 64 KiB per WebSocket frame. */
const FRAME_COMMANDS_MAX = 60;
const FRAME_BYTES_MAX = 60 * 1024;
/**
 * A frame waits this many microtasks for further commands. One response or click causes commands through several promise
 * chains of different lengths. A timer would be throttled in a hidden tab.
 */
const BATCH_MICROTASKS = 32;
/** The server's limit on concurrent paginated requests. Further requests are queued in the client. */
const PAGES_IN_FLIGHT_MAX = 4;
/** The request timeout, which exceeds the server's own 15 s limit for a command. */
const REPLY_TIMEOUT_MS = 17_000;
/** A no-op command used as a liveness probe. The server responds to it immediately. */
const PROBE = ["presence.unwatch", { conv: "g:0" }];
const PROBE_TIMEOUT_MS = 3_000;
const NO_RESPONSE = { code: "no_answer", text: "The server did not respond.", retry: true };
const OPEN_TIMEOUT_MS = 10_000;

export class Connection {
  /** Whether this side has closed the connection. */
  isAbandoned = false;
  /** A CaucusError that explains why the socket failed, if the platform reports a cause. */
  error = null;
  #socket = null;
  #timers;
  #handlers;
  #nextRid = 1;
  #waiting = new Map();
  #pages = 0; // paginated requests in flight
  #held = []; // requests queued until `#mayAsk` allows them
  /**
   * Set when the server could not parse a WebSocket frame. Commands are then sent one at a time to isolate the invalid
   * one.
   */
  #oneByOne = false;
  #outgoing = [];
  #expected = null; // the pending `expect` call, as {names, resolve, reject}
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
      // A close follows every error, so `onclose` handles both. Built-in WebSockets do not expose the cause.
      socket.onerror = event => {
        if ((event?.error?.message || event?.error?.code) && !this.#ended)
          this.error = CaucusError.fromNetwork(event.error);
      };
      socket.onclose = closing => this.#finish(closing?.code ?? 1006);
      this.rejectOpen = () => reject(CaucusError.disconnected());
    });
  }

  /** Sends a command. Resolves with the response's `ok` field, or rejects with a CaucusError. */
  async request(op, fields = {}) {
    if (this.#ended) throw CaucusError.disconnected();
    const rid = this.#nextRid++;
    const text = toJson({ op, rid, ...fields });
    // An oversized WebSocket frame would make the server close the connection on every retry.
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

  /** Handles a request timeout. A liveness probe distinguishes a dead connection from a single unanswered command. */
  async #miss({ rid }) {
    await this.probe();
    this.#settle({ re: rid, err: NO_RESPONSE });
  }

  /** Checks that the connection is alive, and closes it if the server does not respond in time. Never rejects. */
  probe(timeoutMs = PROBE_TIMEOUT_MS) {
    const rid = this.#nextRid++;
    const [op, fields] = PROBE;
    const timer = this.#timers.set(() => this.end(), timeoutMs);
    this.#enqueue(toJson({ op, rid, ...fields }));
    return new Promise(resolve => this.#waiting.set(rid, { timer, resolve, reject: resolve, isProbe: true }));
  }

  /** Sends a fire-and-forget command. */
  tell(op, fields = {}) {
    if (!this.#ended) this.#enqueue(toJson({ op, ...fields }));
  }

  /**
   * Resolves with the next event that has one of these names, bypassing `onEvent`. Call it before sending the command
   * that causes the event.
   */
  expect(...names) {
    return new Promise((resolve, reject) => {
      this.#expected = { names, resolve, reject };
    });
  }

  /** Closes at once, without waiting for the other side, which may be gone. */
  end(code = 1006) {
    if (this.#ended) return;
    this.isAbandoned = true;
    this.#finish(code);
    this.#socket.close();
  }

  #finish(code) {
    if (this.#ended) return;
    this.#ended = true;
    this.#timers.clear(this.#openTimer);
    const waiting = [...this.#waiting.values(), ...this.#held];
    // Some WebSocket close codes mean that the client sent an invalid command. If only one request was pending, fail it
    // permanently. Otherwise the culprit is unknown, so all requests get a retryable error.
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
    this.rejectOpen?.();
    this.#handlers.onEnd(hasCulprit ? 1006 : code);
  }

  /** Batches the commands from one event loop tick into a single WebSocket frame. */
  #enqueue(text) {
    this.#outgoing.push(text);
    if (this.#outgoing.length === 1) this.#flushAfter(BATCH_MICROTASKS);
  }

  #flushAfter(microtasks) {
    queueMicrotask(() => (microtasks > 1 ? this.#flushAfter(microtasks - 1) : this.flush()));
  }

  /** Sends the batched commands immediately. */
  flush() {
    const commands = this.#outgoing;
    this.#outgoing = [];
    for (const batch of batchesOf(commands, FRAME_COMMANDS_MAX, FRAME_BYTES_MAX, String)) this.#write(batch);
  }

  #write(batch) {
    // The socket enters CLOSING (2) some time before `onclose` fires. That handler rejects the dropped commands.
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
        // Rethrow a handler's error asynchronously, so that the rest of the WebSocket frame is still processed.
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

  /**
   * Handles a parse error from the server, which carries no request id (`rid`). If only one command is in flight, it is
   * the invalid one. Otherwise the commands are retried one at a time to find it.
   */
  #onUnreadableFrame(event) {
    const out = [...this.#waiting];
    // A pending liveness probe means that the search for the invalid command has already started. The server responds
    // to the probe only after it has reported the parse errors of all earlier WebSocket frames.
    if (out.some(([, { isProbe }]) => isProbe)) return;
    this.#oneByOne = out.length > 1;
    if (this.#oneByOne) this.probe();
    for (const [re] of out) this.#settle({ re, err: this.#oneByOne ? NO_RESPONSE : event });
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
