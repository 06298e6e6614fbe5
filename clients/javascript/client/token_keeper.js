// Keeps the client's token and gets a new one before it expires, so
// that a session can last for weeks.

import { base_of, renew } from "./account.js";

/** With less time left, the client gets a new token. */
const RENEW_BELOW_S = 3 * 24 * 3600;
/** No browser's timer waits longer than 24 days, so a long wait has parts. */
const LONGEST_WAIT_S = 24 * 3600;
const AGAIN_S = 60;

export class TokenKeeper {
  /** The token for the next `hello`. */
  token;
  #said; // the last one that was sent to the node
  #options;
  #timer = null;

  /** `link`, `timers`. `renew_token(token)`: returns {token}, where the node
   * does not issue the tokens. `on_token(answer)`: there is a new token. */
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
  get is_new() {
    return this.token !== this.#said;
  }

  /** Waits until it is time to renew a token that is valid for `left_s`
   * seconds. `renewed`: the token is new; if it is short-lived, wait for half
   * of its time. */
  watch(left_s, renewed = false) {
    this.#wait(Math.max(left_s - RENEW_BELOW_S, renewed ? left_s / 2 : 0));
  }

  /** Call this when the session has ended. */
  stop() {
    this.#options.timers.clear(this.#timer);
    this.#timer = null;
  }

  async #try() {
    const mine = this.#timer;
    try {
      const left_s = await this.#renew();
      if (mine === this.#timer)
        this.watch(left_s, true);
    } catch (error) {
      // After a refusal the session ends with its token. Errors of the page's
      // own `renew_token`, such as a failed `fetch`, have no `retry`.
      if (error.retry !== false && mine === this.#timer)
        this.#wait(AGAIN_S);
    }
  }

  async #renew() {
    const { link, renew_token, on_token } = this.#options;
    const before = this.token;
    if (!this.is_new) {
      const next = renew_token ? await renew_token(before)
        : await renew(base_of(link.url), { token: before });
      if (this.token === before) { // else it was replaced meanwhile
        this.token = next.token;
        on_token(next);
      }
    }
    const { token } = this;
    const { token_s } = await link.request("token.renew", { token });
    this.#said = token;
    return token_s;
  }

  #wait(seconds) {
    const now_s = Math.min(seconds, LONGEST_WAIT_S);
    this.stop();
    this.#timer = this.#options.timers.set(
      () => seconds > now_s ? this.#wait(seconds - now_s) : this.#try(),
      now_s * 1000);
  }
}
