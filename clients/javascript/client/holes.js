// Fills gaps in a conversation's event log. Waits briefly for the missing events, then fetches them from the server.

const PAGE = 100;
/** How long to wait for out-of-order conversation events before fetching them. */
const GRACE_MS = 250;
const RETRY_MS = 1500;

export class Holes {
  #socket;
  #timers;
  #longest;
  #handlers;

  /**
   * `deliver(conversation, page)` receives each history page. `restart(conversation)` is called if more than `longest`
   * conversation events are missing, and `onRejected(conversation)` if the server rejects the history request.
   */
  constructor({ socket, timers, longest, deliver, restart, onRejected }) {
    this.#socket = socket;
    this.#timers = timers;
    this.#longest = longest;
    this.#handlers = { deliver, restart, onRejected };
  }

  /** Schedules a fetch of the missing events if the conversation's log has a gap. */
  lookAt(one, delayMs = GRACE_MS) {
    if (one.filling || one.log.missing === 0) return;
    one.filling = true;
    this.#timers.set(() => this.#fill(one), delayMs);
  }

  async #fill(one) {
    let closed = false;
    let delayMs = RETRY_MS;
    try {
      closed = await this.#try(one);
    } catch (error) {
      if (!error.retry) return this.#giveUp(one);
      delayMs = Math.max(delayMs, error.retry_after_ms);
    }
    one.filling = false;
    if (!closed && this.#socket.online) this.lookAt(one, delayMs);
  }

  #giveUp(one) {
    one.filling = false;
    this.#handlers.onRejected(one);
  }

  /** Fetches the missing conversation events. Returns whether the gap is closed. */
  async #try(one) {
    const { conv, log } = one;
    while (log.missing > 0) {
      if (log.missing > this.#longest) {
        this.#handlers.restart(one);
        return true;
      }
      const before = log.seen;
      const page = await this.#socket.request("msg.history", {
        conv,
        after: before,
        limit: PAGE,
        seen: log.head,
      });
      this.#handlers.deliver(one, page);
      if (log.seen === before) return false;
    }
    return true;
  }
}
