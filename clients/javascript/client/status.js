// The status that the user has chosen. The node keeps it for all of
// the user's devices. A status chosen without a connection goes into the next
// `hello`, so that nobody sees the old one.

import { retryWaitMs } from "./backoff.js";

export class Status {
  value = "online";
  /** The status that was chosen here and that the node does not know yet; or
   * null. */
  unsaid = null;
  #socket;
  #timers;
  #random;
  #saying = false;

  constructor({ socket, timers, random }) {
    this.#socket = socket;
    this.#timers = timers;
    this.#random = random;
  }

  choose(status) {
    this.value = status;
    this.unsaid = status;
    this.say();
  }

  /** Takes over a status from the node, perhaps chosen on another device. */
  adopt(status) {
    if (this.unsaid === status)
      this.unsaid = null;
    if (status && status !== "offline" && this.unsaid === null)
      this.value = status;
  }

  /** Tells the node. Each attempt sends the newest choice: an older one must
   * not undo what a `hello` has said in the meantime. */
  async say() {
    if (this.#saying)
      return;
    this.#saying = true;
    for (let tries = 1; this.unsaid !== null && this.#socket.online; ++tries) {
      const status = this.unsaid;
      const error = await this.#socket.request("presence.set", { status })
        .then(() => null, failure => failure);
      if (error?.retry)
        await this.#wait(retryWaitMs(error, tries, this.#random));
      else if (status === this.unsaid)
        this.unsaid = null;
    }
    this.#saying = false;
  }

  #wait(delayMs) {
    return new Promise(resolve => this.#timers.set(resolve, delayMs));
  }
}
