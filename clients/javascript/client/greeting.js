// Starts a session on a new connection: says hello and brings the
// client up to date.

import { sinceOf } from "./catch_up.js";
import { needsLogin } from "./errors.js";

/** Errors that this one command may have caused in the node. */
const FAULTS = ["internal", "no_answer"];
/** The node may need 10 s for `hello`, and another 10 s to read the page. */
const FIRST_PAGE_MS = 30_000;

export class Greeting {
  /** Set if there is nothing to resume. */
  fresh = true;
  /** How many seconds the token of the newest session is valid. */
  tokenSeconds = Infinity;
  #inbox;
  #timers;
  #onHello;
  #onEvent;

  /** `onHello(ok)` gets the node's answer; `onEvent(event)` gets a `resync`
   * that comes instead of the first page. */
  constructor({ inbox, timers, onHello, onEvent }) {
    this.#inbox = inbox;
    this.#timers = timers;
    this.#onHello = onHello;
    this.#onEvent = onEvent;
  }

  /** `who`: {token, device, agent, status?}. Returns whether the client has
   * resumed. */
  async say(connection, who) {
    try {
      return await this.#say(connection, who);
    } catch (error) {
      // The cause may be what the client tried to resume: start fresh next
      // time.
      this.fresh ||= !needsLogin(error)
        && (!error.retry || FAULTS.includes(error.code));
      throw error;
    }
  }

  async #say(connection, who) {
    const resumed = !this.fresh;
    const known = this.#inbox.known();
    const page = resumed && this.#firstPage(connection);
    const hello = await connection.request("hello", {
      ...who, ...(resumed ? { since: sinceOf(known) } : {}) });
    this.#onHello(hello);
    this.tokenSeconds = hello.token_s ?? Infinity;
    if (resumed)
      await this.#resume(connection, await page, known);
    else
      await this.#inbox.loadAnew(connection);
    this.fresh = false;
    return resumed;
  }

  /** Waits for the page that the node sends after a `hello` with `since`, and
   * ends the connection if it does not come. Null: the connection has ended. */
  async #firstPage(connection) {
    const timer = this.#timers.set(() => {
      this.fresh = true;
      connection.end();
    }, FIRST_PAGE_MS);
    const page = await connection.expect("sync", "resync").catch(() => null);
    this.#timers.clear(timer);
    return page;
  }

  /** Takes the first page and asks for the others. `known`: what the client
   * had when it said hello. If the node cannot read the page now, it sends
   * `resync`, which says when to ask. If the connection has ended, the next
   * request throws. */
  #resume(connection, page, known) {
    if (page?.ev === "resync")
      return this.#onEvent(page);
    return this.#inbox.catchUp(connection, page && { page, known });
  }
}
