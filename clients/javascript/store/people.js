// What other people do: typing, presence, and how far they have read. The node sends
// only changes, and some only to watchers. store.d.ts describes the snapshots.

import { isLargeGroup } from "../client/conversation.js";
import { isMessage } from "../client/entries.js";
import { nextSnapshot } from "./snapshots.js";
import { Watches } from "./watches.js";

/** The node's limit for `presence.watch` and `conv.members`. */
const USERS_MAX = 100;
const NOBODY = Object.freeze([]);

export class People {
  groupWatches;
  presenceWatches;
  receiptWatches;
  #client;
  #onChange;
  #typing = new Map();
  #presence = new Map();
  #receipts = new Map();
  /** The users with an event since the last request for presence. */
  #overtaken = new Set();

  constructor(client, { timers, onChange }) {
    this.#client = client;
    this.#onChange = onChange;
    this.groupWatches = new Watches({
      client,
      timers,
      batch: 1,
      load: ([conv]) => this.#watchGroup(conv),
      unload: conv => this.#isGroup(conv) && client.unwatchGroup(conv).catch(() => {}),
    });
    this.presenceWatches = new Watches({
      client,
      timers,
      batch: USERS_MAX,
      load: users => this.#loadPresence(users),
      unload: user => {
        this.#presence.delete(user);
        client.unwatch([user]).catch(() => {}); // at the latest, it ends with the connection
      },
    });
    this.receiptWatches = new Watches({
      client,
      timers,
      batch: 1,
      load: ([conv]) => this.#loadReceipts(conv),
      unload: conv => this.#receipts.delete(conv),
    });
    this.#listen(client);
  }

  typing(conv) {
    return this.#typing.get(conv) ?? NOBODY;
  }

  presence(user) {
    return this.#presence.get(user) ?? null;
  }

  receipts(conv) {
    return this.#receipts.get(conv) ?? NOBODY;
  }

  #listen(client) {
    const seen = new WeakSet(client.conversations.values());
    client.on("conversation", conversation => {
      if (conversation.unknown || seen.has(conversation)) return;
      seen.add(conversation); // a view may show it before the user is added
      this.groupWatches.reload(conversation.conv);
      this.receiptWatches.reload(conversation.conv);
    });
    client.on("heads", () => {
      this.groupWatches.reloadAll();
      this.presenceWatches.reloadAll();
    });
    client.on("typing", event => this.#takeTyping(event));
    client.on("presence", row => this.#takePresence(row));
    client.on("presence.batch", ({ presence }) => presence.forEach(row => this.#takePresence(row)));
    client.on("mark", mark => this.#takeMark(mark));
    client.on("entries", ({ conversation: { conv }, entries }) => {
      for (const entry of entries)
        if (isMessage(entry)) this.#takeTyping({ conv, user: entry.from, on: false });
        else if (entry.members) this.receiptWatches.reload(conv);
    });
    client.on("marks.changed", ({ conv }) => this.receiptWatches.reload(conv));
    for (const name of ["restarted", "removed"])
      client.on(name, ({ conv }) => {
        this.#receipts.delete(conv); // marks are lower after a restore
        this.receiptWatches.reload(conv);
      });
  }

  #isGroup(conv) {
    return this.#client.conversations.get(conv)?.kind === "group" && this.#client.knows("presence.watch");
  }

  async #watchGroup(conv) {
    if (!this.#isGroup(conv)) return;
    await this.#client.watchGroup(conv);
    this.presenceWatches.reloadAll(); // events about its members begin only now
  }

  #store(snapshots, key, fresh) {
    snapshots.set(key, nextSnapshot(snapshots.get(key), fresh));
    this.#onChange();
  }

  #takeTyping({ conv, user, on }) {
    const users = this.typing(conv);
    if (user !== this.#client.me && on !== users.includes(user))
      this.#store(this.#typing, conv, on ? [...users, user] : users.filter(id => id !== user));
  }

  #takePresence({ user, status, last_seen }) {
    if (!this.presenceWatches.has(user)) return;
    this.#overtaken.add(user);
    this.#store(this.#presence, user, { user, status, last_seen });
  }

  async #loadPresence(users) {
    this.#overtaken.clear();
    // A watch needs the right `find`, and has a limit. Without one, partners and
    // watched groups still send events.
    const { presence } = await this.#client
      .watch(users)
      .catch(error => (error.retry ? Promise.reject(error) : this.#client.presence(users)));
    presence.filter(({ user }) => !this.#overtaken.has(user)).forEach(row => this.#takePresence(row));
  }

  /** Marks only rise, so an answer that an event has overtaken does no harm. */
  #raise(conv, { user, delivered = 0, read = 0 }) {
    const known = this.receipts(conv).find(row => row.user === user);
    return {
      user,
      delivered: Math.max(delivered, read, known?.delivered ?? 0),
      read: Math.max(read, known?.read ?? 0),
    };
  }

  #storeReceipts(conv, rows) {
    if (this.receiptWatches.has(conv))
      this.#store(
        this.#receipts,
        conv,
        rows
          .filter(({ user }) => user !== this.#client.me)
          .map(row => this.#raise(conv, row))
          .sort((a, b) => (a.user < b.user ? -1 : 1)),
      );
  }

  #takeMark(mark) {
    this.#storeReceipts(mark.conv, [...this.receipts(mark.conv).filter(({ user }) => user !== mark.user), mark]);
  }

  async #loadReceipts(conv) {
    const conversation = this.#client.conversations.get(conv);
    if (!conversation || conversation.unknown) return;
    this.#storeReceipts(
      conv,
      isLargeGroup(conversation)
        ? [] // it sends no marks
        : (await this.#client.members(conv, { limit: USERS_MAX })).members,
    );
  }
}
