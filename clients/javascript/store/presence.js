// Caches the presence of users. The server pushes only changes, so the current status must be requested, either by a
// subscription or on demand with `want`.

import { Loader } from "../client/loader.js";
import { StaleGuard } from "../client/stale_guard.js";
import { nextSnapshot } from "./snapshots.js";

/** The server's limit on users per `presence.get` or `presence.watch`. */
const BATCH_MAX = 100;
/**
 * Maximum random delay before presence is reloaded after a `heads` event, which reports skipped events.
 * Thousands of clients
 * may be affected at once.
 */
const JITTER_MS = 10_000;
/** Freshness levels: which fields of a user's presence are up to date or already requested. */
const [NOTHING, STATUS, LAST_SEEN] = [0, 1, 2];
const STATUSES = ["offline", "online", "away", "busy"];
/** If more users than this share a status, confirming them in a separate request is cheaper than receiving them. */
const MINORITY_MAX = 16;

export class Presence {
  watches;
  #client;
  #onChange;
  #rows = new Map();
  #freshness = new Map();
  /** The watched users whose presence was received since their current subscription began. */
  #confirmed = new Set();
  #guard = new StaleGuard();
  #loader;
  #timer = null;

  constructor(client, { timers, onChange }) {
    this.#client = client;
    this.#onChange = onChange;
    client.on("presence", row => this.#applyEvent(row));
    client.on("presence.batch", ({ presence }) => presence.forEach(row => this.#applyEvent(row)));
    client.on("ready", () => this.invalidate()); // must run before the loaders' `ready` handlers
    client.on("heads", () => {
      this.watches.reloadAll();
      this.#timer ??= timers.set(() => {
        this.#timer = null;
        this.invalidate();
      }, Math.random() * JITTER_MS);
      this.#timer.unref?.(); // do not keep a Node.js process alive
    });
    client.on("state", ({ state }) => state === "connecting" && !client.knows("presence.get") && this.#rows.clear());
    // The server starts pushing the other user's presence shortly after the first direct message, and then repeats
    // `conv.added`. A refresh at the message itself would miss a change in between.
    client.on("_added", ({ kind, members = [] }) => kind === "direct" && this.invalidate(members));
    const needsOnlyStatus = user => this.#freshness.get(user) === STATUS && this.#rows.has(user);
    const options = { client, timers, batch: BATCH_MAX };
    this.#loader = new Loader({
      ...options,
      groupOf: needsOnlyStatus,
      load: users => (needsOnlyStatus(users[0]) ? this.#confirm(users) : this.fetch(() => client.presence(users, {}))),
    });
    this.watches = new Loader({
      ...options,
      load: users => this.#watch(users),
      unload: user => {
        this.#confirmed.delete(user);
        client.unwatch([user]).catch(() => {}); // a disconnect also ends the watch
      },
    });
  }

  /** Returns the last known {user, status, last_seen}, or undefined. */
  get(user) {
    return this.#rows.get(user);
  }

  /** Returns a watched user's presence, or null until it has been refreshed: a cached value may be hours old. */
  getWatched(user) {
    return (this.#confirmed.has(user) && this.get(user)) || null;
  }

  /** Requests a user's presence, unless it is up to date. */
  want(user, withLastSeen) {
    const row = this.get(user);
    const needed = !row || (withLastSeen && row.status === "offline") ? LAST_SEEN : STATUS;
    if ((this.#freshness.get(user) ?? NOTHING) >= needed || this.#client.state !== "online") return;
    this.#freshness.set(user, needed);
    this.#loader.request(user);
  }

  /** Runs a request, caches the presence records in its response, and returns the response. */
  fetch(request, rowsOf = ({ presence }) => presence) {
    return this.#guard.run(request, (response, changed) => {
      for (const row of rowsOf(response)) if (!changed.has(row.user)) this.#store(row);
    });
  }

  /** Marks users (by default all) as stale, because events about them may have been missed. */
  invalidate(users = [...this.#freshness.keys()]) {
    for (const user of users) {
      this.#freshness.set(user, NOTHING);
      // Discard in-flight responses for this user. Keep them for a watched user, whose presence is not refetched.
      if (!this.watches.isWatched(user)) this.#guard.record(user);
    }
    this.#onChange();
  }

  async #watch(users) {
    const client = this.#client;
    // The server rejects a presence subscription if there are too many, or if the user may not look up other users
    // (the `find` permission). Then fetch the presence once. Changes are still pushed for direct-message peers and
    // members of watched groups.
    const { presence } = await this.fetch(() =>
      client.watch(users).catch(error => (error.retry ? Promise.reject(error) : client.presence(users))),
    );
    // An event that arrived meanwhile may predate the subscription, and then be older than the response.
    const differing = presence.filter(({ user, status }) => this.get(user)?.status !== status).map(({ user }) => user);
    if (differing.length > 0) await this.fetch(() => client.presence(differing, {}));
  }

  /** Refreshes cached statuses. The response omits the users who have the most common status, `unless`. */
  #confirm(wanted) {
    const countOf = status => wanted.filter(user => this.get(user).status === status).length;
    const [unless, ...others] = [...STATUSES].sort((a, b) => countOf(b) - countOf(a));
    const separate = others.filter(status => countOf(status) > MINORITY_MAX);
    const users = [];
    for (const user of wanted)
      if (separate.includes(this.get(user).status)) this.#loader.request(user);
      else users.push(user);
    return this.fetch(
      () => this.#client.presence(users, { unless }),
      ({ presence }) => [
        ...users.filter(user => this.get(user).status !== unless).map(user => ({ user, status: unless })),
        ...presence,
      ],
    );
  }

  #applyEvent(row) {
    this.#guard.record(row.user);
    this.#store(row);
  }

  /** `last_seen` is undefined if only the status is known. */
  #store({ user, status, last_seen }) {
    const known = this.get(user);
    this.#rows.set(user, nextSnapshot(known, { user, status, last_seen: last_seen ?? known?.last_seen }));
    this.#freshness.set(user, last_seen === undefined ? STATUS : LAST_SEEN);
    if (this.watches.isWatched(user)) this.#confirmed.add(user);
    this.#loader.cancel(user);
    this.#onChange();
  }
}
