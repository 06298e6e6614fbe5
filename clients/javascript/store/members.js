// Caches the member lists of conversations, with roles and receipts, and updates them from events.

import { isLargeGroup } from "../client/conversation.js";
import { Emitter } from "../client/emitter.js";
import { Loader } from "../client/loader.js";
import { StaleGuard } from "../client/stale_guard.js";
import { EMPTY, nextSnapshot } from "./snapshots.js";

/** The server's maximum page size for `conv.members`. */
const PAGE = 100;
/** The offline cache stores the first page of this many of the most recently loaded lists. */
const CACHED_MAX = 30;

/** Emits `page` with the member records each time a page of a member list is loaded. */
export class Members extends Emitter {
  /**
   * The loaded member lists by conversation id: {rows: Map user -> {role, delivered, read, mutedUntil?}, next?: page
   * cursor, receipts?: snapshot}
   */
  lists = new Map();
  receiptWatches;
  #client;
  #presence;
  #onChange;
  #stale = new Set();
  #loading = new Set();
  #guard = new StaleGuard();

  constructor(client, { timers, presence, onChange }) {
    super();
    this.#client = client;
    this.#presence = presence;
    this.#onChange = onChange;
    const unload = conv => [this.lists, this.#stale].forEach(all => all.delete(conv));
    const load = ([conv]) => this.#hasReceipts(conv) && this.load(conv);
    this.receiptWatches = new Loader({ client, timers, load, unload });
    const onEvent = event => {
      this.#guard.record(event);
      this.#apply(event);
    };
    client.on("mark", onEvent);
    client.on("entries", ({ conversation: { conv }, entries }) => {
      for (const entry of entries) if (entry.members) onEvent({ ...entry, conv });
    });
    client.on("marks.changed", ({ conv }) => this.invalidate(conv));
    client.on("removed", ({ conv }) => unload(conv));
    client.on("restarted", ({ conv }) => {
      // Receipts normally only advance, but restoring a backup moves them back.
      this.lists.get(conv)?.rows.forEach(row => Object.assign(row, { delivered: 0, read: 0 }));
      this.invalidate(conv);
    });
  }

  receipts(conv) {
    const list = this.lists.get(conv);
    if (!list || !this.#hasReceipts(conv)) return EMPTY;
    const receipts = [...list.rows]
      .filter(([user]) => user !== this.#client.me)
      .map(([user, { delivered, read }]) => ({ user, delivered: Math.max(delivered, read), read }))
      .sort((a, b) => (a.user < b.user ? -1 : 1));
    return (list.receipts = nextSnapshot(list.receipts, receipts));
  }

  invalidate(conv) {
    this.#stale.add(conv);
    this.receiptWatches.reload(conv);
  }

  /**
   * Loads the first page of a conversation's member list, unless it is up to date or already loading. Resolves with the
   * response, if there was a request.
   */
  async load(conv) {
    if ((this.lists.has(conv) && !this.#stale.has(conv)) || this.#loading.has(conv)) return;
    this.#loading.add(conv);
    this.#stale.delete(conv);
    let page;
    try {
      page = await this.loadPage(conv);
    } catch (error) {
      this.#stale.add(conv);
      throw error;
    } finally {
      this.#loading.delete(conv);
    }
    return this.#stale.has(conv) ? this.load(conv) : page;
  }

  /** Adds the members selected by {after} or {users}. Without a selection, replaces the list with its first page. */
  loadPage(conv, selection) {
    const before = this.lists.get(conv);
    const request = () => this.#client.members(conv, { limit: PAGE, ...selection });
    return this.#guard.run(
      () => this.#presence.fetch(request, page => page.members),
      ({ members, next }, events) => {
        if (selection && before !== this.lists.get(conv)) return; // the list was replaced or dropped
        const list = selection ? before : { ...before, rows: new Map() };
        if (!selection?.users) list.next = next;
        for (const { user, role, muted_until, ...receipt } of members) {
          const latest = latestReceipt(receipt, before?.rows.get(user));
          list.rows.set(user, { role, ...(muted_until && { mutedUntil: muted_until }), ...latest });
        }
        this.lists.delete(conv); // keeps the Map in load order
        this.lists.set(conv, list);
        for (const event of events) if (event.conv === conv) this.#apply(event);
        this.emit("page", members);
        this.#client.cache.saveSoon();
        this.#onChange();
      },
    );
  }

  save() {
    return [...this.lists].slice(-CACHED_MAX).map(([conv, { rows, next }]) => ({
      conv,
      rows: [...rows].slice(0, PAGE),
      next: rows.size > PAGE ? [...rows.keys()][PAGE - 1] : next,
    }));
  }

  restore(lists) {
    for (const { conv, rows, next } of lists) {
      this.lists.set(conv, { rows: new Map(rows), next });
      this.invalidate(conv);
    }
  }

  /** Whether the server pushes this conversation's receipts. It does not in groups of over 100 members. */
  #hasReceipts(conv) {
    const conversation = this.#client.conversations.get(conv);
    return conversation && !conversation.unknown && !isLargeGroup(conversation);
  }

  /** Updates a member list for a read or delivery receipt, or for a membership change. */
  #apply(event) {
    const { conv, ev, members, role, seq, until } = event;
    // The group may have shrunk to 100 members or fewer, where receipts become available, so reload the list.
    if (members && this.receiptWatches.isWatched(conv)) this.invalidate(conv);
    if (!this.lists.has(conv)) return;
    const { rows, next } = this.lists.get(conv);
    for (const user of members ?? [event.user]) {
      const row = rows.get(user);
      if (ev === "conv.member_removed") rows.delete(user);
      else if (ev === "conv.member_added") rows.set(user, { role: "member", delivered: seq, read: seq });
      else if (row && members) Object.assign(row, role ? { role } : { mutedUntil: until });
      else if (row) Object.assign(row, latestReceipt(event, row));
    }
    // The join event lacks the new member's presence, so reload the member list, which includes it.
    if (ev === "conv.member_added" && next === undefined) this.invalidate(conv);
    this.#onChange();
  }
}

function latestReceipt({ delivered = 0, read = 0 }, known) {
  return { delivered: Math.max(delivered, known?.delivered ?? 0), read: Math.max(read, known?.read ?? 0) };
}
