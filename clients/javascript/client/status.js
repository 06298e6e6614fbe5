// What a session says about its user: the status, and whether the person is active.
// A value chosen without a connection goes into the next `hello`, so that nobody
// sees the old one.

import { retryWaitMs } from "./backoff.js";

/** A value that the command `op` sets with its `field`. */
export class Choice {
  value;
  /** The value that was chosen here and that the node does not know yet; or null. */
  unsaid = null;
  #op;
  #field;
  #socket;
  #timers;
  #random;
  #saying = false;

  constructor(op, field, { socket, timers, random }) {
    this.#op = op;
    this.#field = field;
    this.#socket = socket;
    this.#timers = timers;
    this.#random = random;
  }

  choose(value) {
    this.value = value;
    this.unsaid = value;
    this.say();
  }

  /** Tells the node. Each attempt sends the newest choice: an older one must
   * not undo what a `hello` has said in the meantime. */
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
      else if (value === this.unsaid) this.unsaid = null;
    }
    this.#saying = false;
  }

  #wait(delayMs) {
    return new Promise(resolve => this.#timers.set(resolve, delayMs));
  }
}

/** The node keeps it for all of the user's devices. */
export class Status extends Choice {
  value = "online";

  constructor(options) {
    super("presence.set", "status", options);
  }

  /** Takes over a status from the node, perhaps chosen on another device. */
  adopt(status) {
    if (this.unsaid === status) this.unsaid = null;
    if (status && status !== "offline" && this.unsaid === null) this.value = status;
  }
}
