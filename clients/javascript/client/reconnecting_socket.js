// Keeps the client connected: opens and authenticates a connection, detects when it is dead, and reconnects with
// jittered backoff.

import { backoffMs, verdictOf } from "./backoff.js";
import { Connection } from "./connection.js";
import { CaucusError, needsLogin } from "./errors.js";
import { socketUrlsOf } from "./urls.js";

/** Idle time after which the client probes the connection. Browsers do not expose the server's WebSocket pings. */
const SILENCE_MS = 45_000;
const PROBE_TIMEOUT_MS = 5_000;
/** The backoff resets only after a connection has lasted this long, to avoid a tight reconnect loop. */
const STEADY_MS = 15_000;
/** The close code when no close frame was received (RFC 6455, 7.4.1). The node may be down. */
const ABNORMAL_CLOSURE = 1006;
/** `connect()` rejects after a failed attempt if the next attempt would start later than this. */
const CONNECT_WITHIN_MS = 10_000;

const offlineError = (text, cause) => new CaucusError("disconnected", text, { retry: true, cause });

export class ReconnectingSocket {
  /** "connecting", "online", "waiting" (for the next attempt) or "stopped". */
  state = "stopped";
  /** The CaucusError that made the socket give up without ever having connected, or null. */
  failure = null;
  /** The CaucusError that explains why the socket is not online, or null if no attempt has failed. */
  error = null;
  /** The pending result of `connect()`, as {promise, resolve, reject, until}. */
  #connecting = null;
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
  /** For each configured URL, the WebSocket URLs that it may stand for. */
  #candidates;

  /**
   * Options:
   * - `url`: one URL, or a list for failover.
   * - `roams`: whether to follow the redirect URL in a `goaway` event.
   * - `handshake(connection)`: authenticates and syncs.
   * - `spreadMs()`: the period over which the node's clients should spread their reconnects if it fails.
   * - `onFresh()`: called when the client cannot resume and needs a full sync.
   * - `prepare()`: returns a promise if the connection attempt must wait for a token.
   * - `canRenew(error)`: whether a new token can be obtained after the server rejected the current one.
   * - `hasNewToken()`: whether the rejected token has since been replaced.
   * - `onError(error)`: called when a connection attempt fails, or when the socket gives up.
   */
  constructor(options) {
    this.#options = options;
    this.#timers = options.timers;
    this.urls = options.url;
  }

  /** Accepts one URL or a list. */
  set urls(url) {
    const candidates = [url].flat().map(socketUrlsOf);
    if (candidates.length === 0) throw new TypeError("the list of URLs is empty");
    this.#candidates = candidates;
    if (this.state === "stopped" && !candidates.flat().includes(this.#url)) this.#url = candidates[0][0];
  }

  get url() {
    return this.#url;
  }

  get online() {
    return this.state === "online";
  }

  /** See `CaucusClient.connect`. */
  connect() {
    if (this.online) return Promise.resolve();
    if (!this.#connecting) {
      const connecting = (this.#connecting = { until: this.#timers.now() + CONNECT_WITHIN_MS });
      connecting.promise = new Promise((resolve, reject) => Object.assign(connecting, { resolve, reject }));
      connecting.promise.catch(() => {}); // the caller need not await the promise, because `onError` gets the reason too
    }
    const { promise } = this.#connecting;
    this.#reconnect();
    return promise;
  }

  #settleConnect(error) {
    if (error) this.#connecting?.reject(error);
    else this.#connecting?.resolve();
    this.#connecting = null;
  }

  #reconnect() {
    if (this.online || this.state === "connecting") return;
    this.#timers.clear(this.#retryTimer);
    this.failure = null;
    this.#begin();
  }

  /** Closes the connection. It stays closed until `connect()` is called. */
  close(error = null) {
    this.#settleConnect(error ?? new CaucusError("disconnected", "The client was closed before it connected."));
    this.#stop(error);
  }

  #stop(error) {
    this.#timers.clear(this.#retryTimer);
    this.#timers.clear(this.#silenceTimer);
    ++this.#generation;
    this.#useless.clear();
    const connection = this.#connection;
    this.error = error;
    this.#setState("stopped", 0, error ?? this.failure);
    if (this.#connection === connection) this.#connection = null; // a listener may have reconnected
    connection?.flush(); // sends the final receipts
    connection?.end(1000);
    if (error) this.#options.onError(error);
  }

  /** Call it when the network returns or the device wakes. Reconnects immediately, or probes an open connection. */
  wake() {
    if (this.state === "waiting") this.#reconnect();
    else if (this.online) this.#probe();
  }

  /** Saves the reconnect delay and URL from a `goaway` event, which a node sends before it closes the connection. */
  noteGoaway({ delay_ms: delayMs = 0, url }) {
    this.#goaway = { delayMs, url };
  }

  /** Returns the error for a command that cannot be sent, because the socket is not online. */
  explainOffline() {
    if (this.error) return offlineError(`The client is not connected. ${this.error.message}`, this.error);
    return this.#hasWorked && this.state !== "stopped"
      ? CaucusError.disconnected()
      : offlineError("The client is not connected. Call `await client.connect()` first.");
  }

  request(op, fields) {
    if (!this.online) return Promise.reject(this.failure ?? this.explainOffline());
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
    else this.#expel(error);
  }

  #open() {
    const { WebSocket, onEvent } = this.#options;
    try {
      if (!WebSocket)
        throw new Error('This platform has no WebSocket. Pass the npm package "ws" as the WebSocket option.');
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
      this.#candidates = this.#candidates.map(urls => (urls.includes(this.#url) ? [this.#url] : urls));
      this.error = null;
      this.#settleConnect();
      this.#setState("online");
      ready();
      this.#watchSilence();
    } catch (error) {
      if (needsLogin(error) && !this.#options.canRenew(error)) return this.#expel(error);
      // Another attempt cannot succeed if the request is invalid, for example because `device` is too long.
      const retry = !["bad_request", "too_large"].includes(error.code);
      connection.error ??= new CaucusError(error.code ?? "internal", error.message, { ...error, retry });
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
    if (verdict === "login" && !this.#options.canRenew())
      return this.#expel(new CaucusError("bad_token", "The token has expired or was revoked."));
    if (verdict === "stay_away")
      return this.close(new CaucusError("disconnected", `The server closed the connection with code ${code}.`));
    if (verdict === "fresh") this.#options.onFresh();
    // Browsers do not expose the cause of a failed attempt. The message omits credentials in the URL.
    const unreachable = !this.online && offlineError(`Cannot reach ${this.#url.replace(/[^/]*@|\?.*/g, "")}.`);
    const hasNodeFailed = this.online && code === ABNORMAL_CLOSURE && !connection.isAbandoned;
    this.#onLoss(connection.error || unreachable || null, goaway, code, hasNodeFailed ? this.#options.spreadMs() : 0);
  }

  /**
   * Picks the next URL and schedules a reconnect. After one successful connection, even permanent errors are retried:
   * an invalid certificate, for example, may come from a captive portal.
   */
  #onLoss(error, goaway = null, code = null, spreadMs = 0) {
    const { roams } = this.#options;
    const urls = [...new Set(this.#candidates.flat())];
    const isNewlyUseless = error?.retry === false && !this.#hasWorked && !this.#useless.has(this.#url);
    if (isNewlyUseless) this.#useless.add(this.#url);
    if (urls.every(one => this.#useless.has(one))) {
      this.failure = error;
      return this.close(error);
    }
    if (goaway?.url && roams) [this.#url] = socketUrlsOf(goaway.url);
    else if (goaway || !this.online || code === ABNORMAL_CLOSURE)
      this.#url = urls[(urls.indexOf(this.#url) + 1) % urls.length];
    this.#retryLater(goaway?.delayMs ?? (spreadMs && Math.round(spreadMs * this.#options.random())), error);
    if (isNewlyUseless) this.wake(); // try the next URL without a delay
  }

  #retryLater(delayMs, error) {
    const retryMs = delayMs + backoffMs(this.#attempt++, this.#options.random);
    this.#retryTimer = this.#timers.set(() => this.#reconnect(), retryMs);
    this.error = error;
    if (error && this.#timers.now() + retryMs > this.#connecting?.until) this.#settleConnect(error);
    this.#setState("waiting", retryMs, error);
    if (error) this.#options.onError(error);
  }

  #expel(error) {
    if (this.#options.hasNewToken()) this.#stop(null);
    else this.close(error);
    // Check again, because a listener may have called `setToken`.
    if (this.#options.hasNewToken()) this.#reconnect();
    else this.#options.onUnauthorized();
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
