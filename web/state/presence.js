// The presence of the people on the screen. The node sends only changes, so the
// page asks for the others when it draws them.

/** The node's limit for `presence.get`. */
const BATCH_MAX = 100;
const RETRY_MS = 2000;
const SPREAD_MS = 10_000;
/** How much of a row is up to date, or has been asked for. */
const [NOTHING, STATUS, LAST_SEEN] = [0, 1, 2];

export class Presence {
  #client;
  #timers;
  #onChange;
  /** user -> {row, fresh, changed}. `changed` is the count of changes at the
   * user's last event or doubt. */
  #entries = new Map();
  #changes = 0;
  #wanted = new Set();
  #isLoading = false;
  #doubtTimer = null;

  constructor(client, { timers, onChange }) {
    this.#client = client;
    this.#timers = timers;
    this.#onChange = onChange;
  }

  /** {status, last_seen} as it was last heard; undefined if it never was. */
  get(user) {
    return this.#entries.get(user)?.row;
  }

  takeEvent(row) {
    this.#store(row, ++this.#changes);
    this.#onChange();
  }

  /** Call this before a request whose answer has presence. Returns the function
   * that takes its rows, except those that an event has overtaken. */
  expectRows() {
    const asked = this.#changes;
    return rows => {
      for (const row of rows) if ((this.#entries.get(row.user)?.changed ?? 0) <= asked) this.#store(row, asked);
      this.#onChange();
    };
  }

  #store({ user, status, last_seen }, changed) {
    this.#entries.set(user, { row: { status, last_seen }, fresh: LAST_SEEN, changed });
    this.#wanted.delete(user);
  }

  /** Events about these users may have been missed. Default: about everybody. */
  doubt(users = [...this.#entries.keys()]) {
    for (const user of users)
      this.#entries.set(user, { row: this.get(user), fresh: NOTHING, changed: ++this.#changes });
    this.#onChange();
  }

  /** The same after a random wait, for an event that thousands get at once. */
  doubtSoon() {
    this.#doubtTimer ??= this.#timers.set(() => {
      this.#doubtTimer = null;
      this.doubt();
    }, Math.random() * SPREAD_MS);
    this.#doubtTimer.unref?.(); // tests run this in Node, which must not wait for it
  }

  clear() {
    this.#entries.clear();
    this.#wanted.clear();
  }

  /** Loads a user's row soon, unless it is up to date. */
  want(user, withLastSeen) {
    const { row, fresh = NOTHING, changed } = this.#entries.get(user) ?? {};
    const needed = !row || (withLastSeen && row.status === "offline") ? LAST_SEEN : STATUS;
    if (fresh >= needed || this.#client.state !== "online") return;
    this.#entries.set(user, { row, fresh: needed, changed });
    this.#wanted.add(user);
    if (!this.#isLoading) queueMicrotask(() => this.#loadWanted());
    this.#isLoading = true;
  }

  async #loadWanted() {
    while (this.#wanted.size > 0) {
      const wanted = [...this.#wanted];
      const unless = this.#statusToConfirm(wanted[0]);
      const users = wanted.filter(user => this.#statusToConfirm(user) === unless).slice(0, BATCH_MAX);
      users.forEach(user => this.#wanted.delete(user));
      await this.#load(users, unless);
    }
    this.#isLoading = false;
  }

  /** A status that is as it was needs no row, so a reconnect costs only names. */
  #statusToConfirm(user) {
    const { row, fresh } = this.#entries.get(user);
    return fresh === STATUS ? row.status : undefined;
  }

  async #load(users, unless) {
    const takeRows = this.expectRows();
    try {
      const { presence } = await this.#client.presence(users, { unless });
      takeRows(presence);
    } catch ({ retry, retry_after_ms = 0 }) {
      if (retry && this.#client.state === "online")
        // `ready` doubts them anyway
        this.#timers.set(() => this.doubt(users), Math.max(RETRY_MS, retry_after_ms));
    }
  }
}
