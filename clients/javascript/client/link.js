// Keeps a client connected: opens a connection, says hello, notices
// when it is dead, and opens a new one after a wait with jitter.

import { backoff_ms, verdict_of } from "./backoff.js";
import { Connection } from "./connection.js";
import { CaucusError, needs_login } from "./errors.js";

/** After this silence the client tests the connection. It cannot wait for the
 * node's pings, because browsers hide them from pages. */
const SILENCE_MS = 45_000;
const PROBE_TIMEOUT_MS = 5_000;
/** Only a connection that lasted so long resets the backoff. Whatever ended a
 * shorter one may happen again. */
const STEADY_MS = 15_000;

/** Returns the WebSocket's address. `url`: the address of a node's pages, which
 * may have a path. */
function socket_url(url) {
  const result = new URL("ws", url.endsWith("/") ? url : `${url}/`);
  result.protocol = result.protocol === "https:" ? "wss:" : "ws:";
  return result.href;
}

export class Link {
  /** "connecting", "online", "waiting" (for the next attempt) or "stopped". */
  state = "stopped";
  /** Why the link has stopped by itself, if it never worked: a CaucusError. */
  failure = null;
  #options;
  #timers;
  #connection = null;
  #attempt = 0;
  #retry_timer = null;
  #silence_timer = null;
  #heard_at = 0;
  #online_at = 0;
  #goaway = null;
  #has_worked = false;
  /** Addresses at which another attempt would fail in the same way. */
  #useless = new Set();
  /** Changes when an attempt begins or is cancelled. */
  #generation = 0;
  /** The address of the current connection or the next attempt. */
  #url;

  /** `greet(connection)` says hello and catches up. `on_fresh()` is called when
   * the client can no longer resume. `urls` are tried in turn. `roams`:
   * whether to go to the address in a `goaway`. `prepare()` returns a promise
   * if an attempt has to wait for a token. `can_renew(error)`: whether there
   * will be another token, after the node has refused one. */
  constructor(options) {
    this.#options = options;
    this.#timers = options.timers;
    this.#url = options.urls[0];
  }

  /** The address of the newest connection. */
  get url() {
    return this.#url;
  }

  get online() {
    return this.state === "online";
  }

  connect() {
    if (this.online || this.state === "connecting")
      return;
    this.#timers.clear(this.#retry_timer);
    this.failure = null;
    this.#begin();
  }

  /** Closes the connection. It stays closed until `connect()` is called. */
  close() {
    this.#timers.clear(this.#retry_timer);
    this.#timers.clear(this.#silence_timer);
    ++this.#generation;
    this.#useless.clear();
    this.#set_state("stopped", 0, this.failure);
    this.#connection?.end(1000);
    this.#connection = null;
  }

  /** Call this when the network or the device is back. Connects without waiting
   * for the timer, or tests the connection. */
  wake() {
    if (this.state === "waiting")
      this.connect();
    else if (this.online)
      this.#probe();
  }

  /** Keeps the delay and the address of a `goaway` for the next attempt. The
   * node closes the connection itself. */
  note_goaway({ delay_ms = 0, url }) {
    this.#goaway = { delay_ms, url };
  }

  request(op, fields) {
    if (!this.online)
      return Promise.reject(this.failure ?? CaucusError.disconnected());
    return this.#connection.request(op, fields);
  }

  /** Sends a command that asks for no reply, if there is a connection. Also
   * works while the client catches up. */
  tell(op, fields) {
    this.#connection?.tell(op, fields);
  }

  async #begin() {
    const generation = ++this.#generation;
    this.#set_state("connecting");
    const preparing = this.#options.prepare?.();
    const error = preparing && await preparing.then(() => null, thrown => thrown);
    if (generation !== this.#generation)
      return;
    if (!error)
      this.#open();
    else if (error.retry)
      this.#retry_later(0, error);
    else
      this.#expel();
  }

  #open() {
    const { WebSocket, on_event } = this.#options;
    try {
      const connection = new Connection({
        url: this.#url, WebSocket, timers: this.#timers,
        on_event: event => {
          this.#heard_at = this.#timers.now();
          on_event(event);
        },
        on_end: code => this.#on_end(connection, code),
      });
      this.#connection = connection;
      this.#greet(connection);
    } catch (error) { // a malformed address, or no class for WebSockets
      this.#on_loss(CaucusError.cannot_connect(error));
    }
  }

  async #greet(connection) {
    try {
      await connection.opened();
      const ready = await this.#options.greet(connection);
      if (this.#connection !== connection)
        return; // it has ended in the meantime
      this.#online_at = this.#timers.now();
      this.#has_worked = true;
      this.#set_state("online");
      ready();
      this.#watch_silence();
    } catch (error) {
      if (needs_login(error) && !this.#options.can_renew(error))
        return this.#expel();
      if (["bad_request", "too_large"].includes(error.code))
        connection.error = error; // for example, `device` is too long
      connection.end();
    }
  }

  #on_end(connection, code) {
    if (connection !== this.#connection || this.state === "stopped")
      return;
    this.#connection = null;
    this.#timers.clear(this.#silence_timer);
    const goaway = this.#goaway ?? {};
    this.#goaway = null;
    if (this.online && this.#timers.now() - this.#online_at >= STEADY_MS)
      this.#attempt = 0;
    const verdict = verdict_of(code);
    if (verdict === "login" && !this.#options.can_renew())
      return this.#expel();
    if (verdict === "stay_away")
      return this.close();
    if (verdict === "fresh")
      this.#options.on_fresh();
    this.#on_loss(connection.error, goaway);
  }

  /** Chooses the next address. A link that has worked never gives up: a bad
   * certificate, for example, may be that of a hotel's login page. */
  #on_loss(error, { delay_ms = 0, url } = {}) {
    const { roams, urls } = this.#options;
    if (error?.retry === false && !this.#has_worked)
      this.#useless.add(this.#url);
    if (urls.every(one => this.#useless.has(one))) {
      this.failure = error;
      return this.close();
    }
    if (url && roams)
      this.#url = socket_url(url);
    else if (!this.online)
      this.#url = urls[(this.#attempt + 1) % urls.length];
    this.#retry_later(delay_ms, error);
  }

  #retry_later(delay_ms, error) {
    const retry_ms = delay_ms
      + backoff_ms(this.#attempt++, this.#options.random);
    this.#retry_timer = this.#timers.set(() => this.connect(), retry_ms);
    this.#set_state("waiting", retry_ms, error);
  }

  #expel() {
    this.close();
    this.#options.on_unauthorized();
  }

  #watch_silence() {
    this.#heard_at = this.#timers.now();
    const look = () => {
      if (this.#timers.now() - this.#heard_at >= SILENCE_MS)
        this.#probe();
      this.#silence_timer = this.#timers.set(look, SILENCE_MS);
    };
    this.#silence_timer = this.#timers.set(look, SILENCE_MS);
  }

  async #probe() {
    await this.#connection.probe(PROBE_TIMEOUT_MS);
    this.#heard_at = this.#timers.now();
  }

  #set_state(state, retry_ms = 0, error = null) {
    this.state = state;
    this.#options.on_state({ state, retry_ms, ...(error && { error }) });
  }
}
