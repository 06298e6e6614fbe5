// Holds the client's token and renews it before it expires, so that a connection can stay open for weeks.

import { baseOf, renew } from "./account.js";
import { backoffMs } from "./backoff.js";
import { claimsOf } from "./claims.js";
import { CaucusError } from "./errors.js";

/** A token is renewed when it has less than this much time left. */
const RENEW_BELOW_S = 3 * 24 * 3600;
/** Session tokens are also renewed after this fraction of their lifetime, so that only idle sessions expire. */
const LOGIN_RENEWAL_PART = 1 / 30;
/** Minimum renewal interval, because renewals count against the login rate limit. */
const LOGIN_RENEWAL_MIN_S = 600;
/** Maximum renewal interval, because a shorter `session-lifetime` or a new signing key only applies on renewal. */
const LOGIN_RENEWAL_MAX_S = 24 * 3600;
/** `setTimeout` overflows after 24 days, so long waits are split into steps of this length. */
const LONGEST_WAIT_S = 24 * 3600;
/** After this time, a call of `renewToken` counts as failed. */
const RENEW_TIMEOUT_MS = 30_000;
/** The client stops renewing after the server has rejected this many tokens in a row. */
const REJECTIONS_MAX = 3;

export class TokenManager {
  /** The token for the next `hello` handshake. */
  token;
  /** How far the node's clock is ahead of this device's, to about a second. */
  clockOffsetMs = 0;
  #said; // the last token sent to the server
  #ended; // the last token that was rejected, expired or revoked
  #unrenewable; // the last token whose renewal was rejected, such as an SSO token
  #rejections = 0;
  #failures = 0;
  #options;
  #timer = null;

  /**
   * `options` is {socket, timers, random, renewToken, onToken, onError}. The optional `renewToken(token)` fetches a
   * token from an external issuer. `onToken(response)` is called for each new token.
   */
  constructor(token, options) {
    this.token = token;
    this.#options = options;
  }

  /** Returns the token for a `hello` handshake. */
  takeForHello() {
    this.#said = this.token;
    return this.token;
  }

  /** Whether there is a newer token than the last one sent to the node. */
  get isNew() {
    return this.token !== this.#said;
  }

  /** Records that the last token sent is no longer valid. Returns whether `prepare` will fetch a new one. */
  canRenew(error) {
    this.#ended = this.#said;
    if (error && error.code !== "token_expired") ++this.#rejections;
    if (this.#rejections < REJECTIONS_MAX) return Boolean(this.#options.renewToken) && !this.isNew;
    this.#rejections = 0;
    return false;
  }

  /**
   * Call it before connecting. If the token is no longer valid, starts fetching a new one and returns a promise, which
   * may reject with a CaucusError. Otherwise returns null.
   */
  prepare() {
    return this.#options.renewToken && this.token === this.#ended ? this.#fetch() : null;
  }

  /**
   * Schedules the renewal of a token that the server has accepted for another `leftS` seconds. `renewed` means that the
   * token was just issued: a short-lived token is then renewed after half its lifetime rather than immediately.
   */
  watch(leftS, renewed = false) {
    this.#rejections = 0;
    this.#failures = 0;
    const latestS = Math.max(leftS - RENEW_BELOW_S, renewed ? leftS / 2 : 0);
    this.#wait(Math.min(latestS, this.#secondsToLoginRenewal(leftS)));
  }

  #secondsToLoginRenewal(leftS) {
    const { auth_time, iat, exp } = claimsOf(this.#said);
    if (!auth_time || !iat || this.#options.renewToken || this.token === this.#unrenewable) return Infinity;
    const lifetimeS = exp - iat;
    const intervalS = Math.min(Math.max(lifetimeS * LOGIN_RENEWAL_PART, LOGIN_RENEWAL_MIN_S), LOGIN_RENEWAL_MAX_S);
    return Math.max(intervalS - (lifetimeS - leftS), 0);
  }

  /** Estimates the server's clock as the token's expiry time minus `leftS`, the remaining time that it reported. */
  setClock(leftS) {
    const nodeMs = (claimsOf(this.#said).exp - leftS) * 1000;
    if (Number.isFinite(nodeMs)) this.clockOffsetMs = nodeMs - this.#options.timers.now();
  }

  /** Cancels the scheduled renewal. Call it when the connection closes. */
  stop() {
    this.#options.timers.clear(this.#timer);
    this.#timer = null;
  }

  async #try() {
    const mine = this.#timer;
    const againS = backoffMs(this.#failures++, this.#options.random) / 1000;
    try {
      const leftS = await this.#renew();
      if (mine === this.#timer) this.watch(leftS, true);
    } catch (error) {
      // Without `renewToken`, a rejection is normal: the server renews only its own session tokens.
      if (this.#options.renewToken && mine === this.#timer) this.#options.onError(error);
      // After a permanent error, stop renewing. The connection lasts until the token expires.
      if (!error.retry) this.#unrenewable = this.token;
      else if (mine === this.#timer) this.#wait(againS);
    }
  }

  async #renew() {
    if (!this.isNew) await this.#fetch();
    const { token } = this;
    try {
      const { token_s } = await this.#options.socket.request("token.renew", { token });
      this.#said = token;
      this.setClock(token_s);
      return token_s;
    } catch (error) {
      if (!error.retry && this.#options.renewToken) {
        this.#said = token;
        error.retry = this.canRenew(error);
      }
      throw error;
    }
  }

  /** Gets the next token, or throws a CaucusError. */
  async #fetch() {
    const { socket, renewToken, onToken } = this.#options;
    const before = this.token;
    const next = renewToken ? await this.#askCaller(before) : await renew(baseOf(socket.url), { token: before });
    if (this.token !== before)
      // `setToken` replaced the token in the meantime.
      return;
    this.token = next.token;
    this.#ended = null; // try the returned token even if it is unchanged
    onToken(next);
  }

  /** Calls `renewToken`. Only an error with `retry: false` is final. */
  async #askCaller(token) {
    const { renewToken, timers } = this.#options;
    let timer;
    try {
      const result = await new Promise((resolve, reject) => {
        timer = timers.set(() => reject(new Error("no answer")), RENEW_TIMEOUT_MS);
        Promise.resolve(renewToken(token)).then(resolve, reject);
      });
      const next = typeof result === "string" ? { token: result } : result;
      if (typeof next?.token !== "string" || next.token === "")
        throw new TypeError("renewToken must return the token, as a string or as {token}");
      return next;
    } catch (cause) {
      throw new CaucusError("no_token", `renewToken failed: ${cause}`, { retry: cause?.retry !== false, cause });
    } finally {
      timers.clear(timer);
    }
  }

  #wait(seconds) {
    const nowS = Math.min(seconds, LONGEST_WAIT_S);
    this.stop();
    this.#timer = this.#options.timers.set(
      () => (seconds > nowS ? this.#wait(seconds - nowS) : this.#try()),
      nowS * 1000,
    );
  }
}
