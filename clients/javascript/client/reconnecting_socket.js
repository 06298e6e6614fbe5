// Keeps the client connected: opens and authenticates a connection, detects when it is dead, and reconnects with
// jittered backoff.

import { backoffMs, verdictOf } from "./backoff.js";
import { Connection } from "./connection.js";
import { CaucusError, needsLogin } from "./errors.js";

/** Idle time after which the client probes the connection. Browsers do not expose the server's WebSocket pings. */
const SILENCE_MS = 45_000;
const PROBE_TIMEOUT_MS = 5_000;
/** The backoff resets only after a connection has lasted this long, to avoid a tight reconnect loop. */
const STEADY_MS = 15_000;
/** The close code when no close frame was received (RFC 6455, 7.4.1). The node may be down. */
const ABNORMAL_CLOSURE = 1006;

/** Converts a node's HTTP base URL, which may include a path, to its WebSocket URL. */
function socketUrl(url) {
  const result = new URL("ws", url.endsWith("/") ? url : `${url}/`);
  result.protocol = result.protocol === "https:" ? "wss:" : "ws:";
  return result.href;
}

export class ReconnectingSocket {
  /** "connecting", "online", "waiting" (for the next attempt) or "stopped". */
  state = "stopped";
  /** The CaucusError that made the socket give up without ever having connected, or null. */
  failure = null;
  #options;
  #timers;
  #connection = null;
  #attempt = 0;
  #retryTimer = null;
  #silenceTimer = null;
  #heardAt = 0;
  #onlineAt = 0;
  #goaway = null;
  #hasWorked = false;
  /** URLs that failed with a permanent error. */
  #useless = new Set();
  /** Changes when a connection attempt begins or is cancelled, so that an outdated attempt can be recognised. */
  #generation = 0;
  /** The URL of the current connection, or of the next connection attempt. */
  #url;
  #urls;

  /**
   * Options:
   * - `url`: one URL, or a list for failover.
   * - `roams`: whether to follow the redirect URL in a `goaway` event.
   * - `handshake(connection)`: authenticates and syncs.
   * - `onFresh()`: called when the client cannot resume and needs a full sync.
   * - `prepare()`: returns a promise if the connection attempt must wait for a token.
   * - `canRenew(error)`: whether a new token can be obtained after the server rejected the current one.
   */
  constructor(options) {
    this.#options = options;
    this.#timers = options.timers;
    this.urls = options.url;
    [this.#url] = this.#urls;
  }

  /** Accepts one URL or a list. */
  set urls(url) {
    this.#urls = [...new Set([url].flat())];
  }

  get url() {
    return this.#url;
  }

  get online() {
    return this.state === "online";
  }

  connect() {
    if (this.online || this.state === "connecting") return;
    this.#timers.clear(this.#retryTimer);
    this.failure = null;
    this.#begin();
  }

  /** Closes the connection. It stays closed until `connect()` is called. */
  close() {
    this.#timers.clear(this.#retryTimer);
    this.#timers.clear(this.#silenceTimer);
    ++this.#generation;
    this.#useless.clear();
    this.#setState("stopped", 0, this.failure);
    this.#connection?.flush(); // sends the final receipts
    this.#connection?.end(1000);
    this.#connection = null;
  }

  /** Call it when the network returns or the device wakes. Reconnects immediately, or probes an open connection. */
  wake() {
    if (this.state === "waiting") this.connect();
    else if (this.online) this.#probe();
  }

  /** Saves the reconnect delay and URL from a `goaway` event, which a node sends before it closes the connection. */
  noteGoaway({ delay_ms: delayMs = 0, url }) {
    this.#goaway = { delayMs, url };
  }

  request(op, fields) {
    if (!this.online) return Promise.reject(this.failure ?? CaucusError.disconnected());
    return this.#connection.request(op, fields);
  }

  /** Sends a fire-and-forget command if there is a connection, even during the initial sync. */
  tell(op, fields) {
    this.#connection?.tell(op, fields);
  }

  async #begin() {
    const generation = ++this.#generation;
    this.#setState("connecting");
    const preparing = this.#options.prepare?.();
    const error =
      preparing &&
      (await preparing.then(
        () => null,
        thrown => thrown,
      ));
    if (generation !== this.#generation) return;
    if (!error) this.#open();
    else if (error.retry) this.#retryLater(0, error);
    else this.#expel();
  }

  #open() {
    const { WebSocket, onEvent } = this.#options;
    try {
      const connection = new Connection({
        url: this.#url,
        WebSocket,
        timers: this.#timers,
        onEvent: event => {
          this.#heardAt = this.#timers.now();
          onEvent(event);
        },
        onEnd: code => this.#onEnd(connection, code),
      });
      this.#connection = connection;
      this.#handshake(connection);
    } catch (error) {
      // The URL is malformed, or there is no WebSocket implementation.
      this.#onLoss(CaucusError.cannotConnect(error));
    }
  }

  async #handshake(connection) {
    try {
      await connection.opened();
      const ready = await this.#options.handshake(connection);
      if (this.#connection !== connection) return; // the connection closed in the meantime
      this.#onlineAt = this.#timers.now();
      this.#hasWorked = true;
      this.#setState("online");
      ready();
      this.#watchSilence();
    } catch (error) {
      if (needsLogin(error) && !this.#options.canRenew(error)) return this.#expel();
      if (["bad_request", "too_large"].includes(error.code)) connection.error = error; // for example, `device` is too long
      connection.end();
    }
  }

  #onEnd(connection, code) {
    if (connection !== this.#connection || this.state === "stopped") return;
    this.#connection = null;
    this.#timers.clear(this.#silenceTimer);
    const goaway = this.#goaway;
    this.#goaway = null;
    if (this.online && this.#timers.now() - this.#onlineAt >= STEADY_MS) this.#attempt = 0;
    const verdict = verdictOf(code);
    if (verdict === "login" && !this.#options.canRenew()) return this.#expel();
    if (verdict === "stay_away") return this.close();
    if (verdict === "fresh") this.#options.onFresh();
    this.#onLoss(connection.error, goaway, code);
  }

  /**
   * Picks the next URL and schedules a reconnect. After one successful connection, even permanent errors are retried:
   * an invalid certificate, for example, may come from a captive portal.
   */
  #onLoss(error, goaway = null, code = null) {
    const { roams } = this.#options;
    const urls = this.#urls;
    if (error?.retry === false && !this.#hasWorked) this.#useless.add(this.#url);
    if (urls.every(one => this.#useless.has(one))) {
      this.failure = error;
      return this.close();
    }
    if (goaway?.url && roams) this.#url = socketUrl(goaway.url);
    else if (goaway || !this.online || code === ABNORMAL_CLOSURE)
      this.#url = urls[(urls.indexOf(this.#url) + 1) % urls.length];
    this.#retryLater(goaway?.delayMs ?? 0, error);
  }

  #retryLater(delayMs, error) {
    const retryMs = delayMs + backoffMs(this.#attempt++, this.#options.random);
    this.#retryTimer = this.#timers.set(() => this.connect(), retryMs);
    this.#setState("waiting", retryMs, error);
  }

  #expel() {
    this.close();
    this.#options.onUnauthorized();
  }

  #watchSilence() {
    this.#heardAt = this.#timers.now();
    const look = () => {
      if (this.#timers.now() - this.#heardAt >= SILENCE_MS) this.#probe();
      this.#silenceTimer = this.#timers.set(look, SILENCE_MS);
    };
    this.#silenceTimer = this.#timers.set(look, SILENCE_MS);
  }

  async #probe() {
    await this.#connection.probe(PROBE_TIMEOUT_MS);
    this.#heardAt = this.#timers.now();
  }

  #setState(state, retryMs = 0, error = null) {
    this.state = state;
    this.#options.onState({ state, retryMs, ...(error && { error }) });
  }
}
