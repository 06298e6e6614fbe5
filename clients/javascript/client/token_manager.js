// Keeps the client's token and gets a new one before it expires, so
// that a session can last for weeks.

import { baseOf, renew } from "./account.js";
import { backoffMs } from "./backoff.js";
import { claimsOf } from "./claims.js";
import { CaucusError } from "./errors.js";

/** With less time left, the client gets a new token. */
const RENEW_BELOW_S = 3 * 24 * 3600;
/** A login is also renewed after this part of its lifetime, so that it ends only without use. */
const LOGIN_RENEWAL_PART = 1 / 30;
/** Renewals count against the rate limit for logins. */
const LOGIN_RENEWAL_MIN_S = 600;
/** A shorter `session-lifetime` or a new signing key takes effect only with a renewal. */
const LOGIN_RENEWAL_MAX_S = 24 * 3600;
/** No browser's timer waits longer than 24 days, so a long wait has parts. */
const LONGEST_WAIT_S = 24 * 3600;
/** After this time, a call of `renewToken` counts as failed. */
const RENEW_TIMEOUT_MS = 30_000;
/** If the node refuses so many tokens in a row, the next one will not help. */
const REFUSALS_MAX = 3;

export class TokenManager {
  /** The token for the next `hello`. */
  token;
  /** How far the node's clock is ahead of this device's, to about a second. */
  clockOffsetMs = 0;
  #said; // the last one that was sent to the node
  #ended; // the last one that the node has refused or ended
  #unrenewable; // the last one whose renewal was rejected, as after SSO
  #refusals = 0;
  #failures = 0;
  #options;
  #timer = null;

  /** `socket`, `timers`, `random`. `renewToken(token)`: returns {token}, where
   * the node does not issue the tokens. `onToken(answer)`: there is a new
   * token. */
  constructor(token, options) {
    this.token = token;
    this.#options = options;
  }

  /** Returns the token for a `hello`. */
  say() {
    this.#said = this.token;
    return this.token;
  }

  /** Whether there is a newer token than the last one sent to the node. */
  get isNew() {
    return this.token !== this.#said;
  }

  /** Call this when the node has refused or ended the token that it got last.
   * Returns whether `prepare` will get another one. */
  canRenew(error) {
    this.#ended = this.#said;
    if (error && error.code !== "token_expired") ++this.#refusals;
    if (this.#refusals < REFUSALS_MAX) return Boolean(this.#options.renewToken) && !this.isNew;
    this.#refusals = 0;
    return false;
  }

  /** Call this before a connection opens. If the token has ended, returns a
   * promise for the next one, which may reject with a CaucusError. */
  prepare() {
    return this.#options.renewToken && this.token === this.#ended ? this.#fetch() : null;
  }

  /** Call this when the node has accepted the token, for `leftS` seconds. Waits
   * until it is time to renew it. `renewed`: the token is new; if it is
   * short-lived, wait for half of its time. */
  watch(leftS, renewed = false) {
    this.#refusals = 0;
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

  /** The node counts `leftS` from its own clock to the end of the token, so the
   * two tell its time. */
  setClock(leftS) {
    const nodeMs = (claimsOf(this.#said).exp - leftS) * 1000;
    if (Number.isFinite(nodeMs)) this.clockOffsetMs = nodeMs - this.#options.timers.now();
  }

  /** Call this when the session has ended. */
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
      // After a refusal the session ends with its token.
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
      // it was replaced in the meantime
      return;
    this.token = next.token;
    this.#ended = null; // even the same token gets another chance
    onToken(next);
  }

  /** Calls `renewToken`. Only an error with `retry: false` is final. */
  async #askCaller(token) {
    const { renewToken, timers } = this.#options;
    let timer;
    try {
      const next = await new Promise((resolve, reject) => {
        timer = timers.set(() => reject(new Error("no answer")), RENEW_TIMEOUT_MS);
        Promise.resolve(renewToken(token)).then(resolve, reject);
      });
      if (typeof next?.token !== "string" || next.token === "") throw new TypeError("renewToken must return {token}");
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
