// Reports the user's presence status and activity to the server. A value set while offline is included in the next
// `hello`, so that other users never see the old value.

import { retryWaitMs } from "./backoff.js";

/** A value that is synced to the server in the field `field` of the command `op`. */
export class Choice {
  value;
  /** The locally set value that the server has not acknowledged yet, or null. */
  unsaid = null;
  /** The value that the server has, as far as this client knows. */
  saved;
  #op;
  #field;
  #socket;
  #timers;
  #random;
  #onError;
  #saying = false;

  constructor(op, field, { socket, timers, random, onError }) {
    this.#op = op;
    this.#field = field;
    this.#socket = socket;
    this.#timers = timers;
    this.#random = random;
    this.#onError = onError;
  }

  choose(value) {
    this.value = value;
    this.unsaid = value;
    this.say();
  }

  /**
   * Sends the pending value. Each retry uses the latest value, so it cannot overwrite a newer one sent in the `hello`
   * handshake of a reconnect.
   */
  async say() {
    if (this.#saying) return;
    this.#saying = true;
    for (let tries = 1; this.unsaid !== null && this.#socket.online; ++tries) {
      const value = this.unsaid;
      const error = await this.#socket.request(this.#op, { [this.#field]: value }).then(
        () => null,
        failure => failure,
      );
      if (error?.retry) await this.#wait(retryWaitMs(error, tries, this.#random));
      else this.#settle(value, error);
    }
    this.#saying = false;
  }

  /** A rejected value gives way to the saved one, unless a newer value is waiting. */
  #settle(value, error) {
    if (!error) this.saved = value;
    if (value === this.unsaid) {
      this.unsaid = null;
      this.value = this.saved;
    }
    if (error) this.#onError(error);
  }

  #wait(delayMs) {
    return new Promise(resolve => this.#timers.set(resolve, delayMs));
  }
}

/** The presence status, which the server shares between all of the user's devices. */
export class Status extends Choice {
  value = "online";
  saved = "online";

  constructor(options) {
    super("presence.set", "status", options);
  }

  /** Adopts the status reported by the server, which another device may have set. */
  adopt(status) {
    if (this.unsaid === status) this.unsaid = null;
    if (!status || status === "offline") return;
    this.saved = status;
    if (this.unsaid === null) this.value = status;
  }
}
