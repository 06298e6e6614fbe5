// Asks for the presence of people on screen for whom the node sends no
// events by itself: they are no contacts and share only large groups with the
// user.

/** The node's limit for a session. */
const WATCHES_MAX = 100;
/** The list changes often while the user scrolls, so wait for a pause. */
const PAUSE_MS = 300;

export class Watching {
  #client;
  #onRow;
  #timers;
  #wanted = new Set();
  #watched = new Set();
  #stale = false;
  #timer = null;
  #busy = false;

  /** `client` has watch(users) and unwatch(users?). `onRow(row)` gets the
   * presence of a user. */
  constructor(client, { onRow, timers }) {
    this.#client = client;
    this.#onRow = onRow;
    this.#timers = timers;
  }

  /** Sets who is on screen. */
  want(users) {
    this.#wanted = new Set(users.slice(0, WATCHES_MAX));
    if (!this.#isLevel)
      this.#soon();
  }

  /** Call this after a new session, or when events may have been missed. */
  renew() {
    this.#stale = this.#wanted.size > 0 || this.#watched.size > 0;
    if (this.#stale)
      this.#soon();
  }

  get #isLevel() {
    return !this.#stale && this.#wanted.size === this.#watched.size
      && [...this.#wanted].every(user => this.#watched.has(user));
  }

  #soon(delayMs = PAUSE_MS) {
    this.#timers.clear(this.#timer);
    this.#timer = this.#timers.set(() => this.#level(), delayMs);
  }

  /** Tells the node about changes, one request at a time. Without a connection
   * it stops, and `renew` starts it again. */
  async #level() {
    if (this.#busy)
      return;
    this.#busy = true;
    let again = true;
    let delayMs = PAUSE_MS;
    try {
      await this.#step();
    } catch (error) {
      again = error.retry && error.code !== "disconnected";
      delayMs = Math.max(delayMs, error.retry_after_ms ?? 0);
    }
    this.#busy = false;
    if (again && !this.#isLevel)
      this.#soon(delayMs);
  }

  async #step() {
    if (this.#stale) {
      this.#stale = false;
      this.#watched.clear();
      await this.#client.unwatch();
    }
    const gone = [...this.#watched].filter(user => !this.#wanted.has(user));
    if (gone.length > 0)
      await this.#client.unwatch(gone);
    gone.forEach(user => this.#watched.delete(user));
    const added = [...this.#wanted].filter(user => !this.#watched.has(user));
    if (added.length === 0)
      return;
    const { presence } = await this.#client.watch(added);
    added.forEach(user => this.#watched.add(user));
    presence.forEach(row => this.#onRow(row));
  }
}
