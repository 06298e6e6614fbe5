// Brings the inbox up to date. At first it lists the newest conversations, which
// gives it a cursor. From then on it asks only what has changed since the cursor.
// One round of requests runs at a time, so an old row never replaces a newer one.

import { retryWaitMs } from "./backoff.js";
import { CaucusError } from "./errors.js";
import { isRolledBack, newestEntries } from "./rollback.js";

const PAGE = 100;
/** So many of the longest ids fit into a frame. The node repeats the entries of
 * the others. */
const SINCE_MAX = 200;
/** Only `sync` moves the cursor. If more conversations than this have changed, a
 * checkpoint moves it, so that the next connection need not repeat them. */
const TOUCHED_MAX = 4;
/** A checkpoint waits between this and twice as long. */
const CHECKPOINT_MS = 30_000;
/** Events that ask for a round come in bursts, and to many clients at once. */
const SOON_MS = 500;
/** Without a cursor, a new conversation begins with at most so many entries. */
const NEW_ENTRIES_MAX = 50;
/** No seq says whether such an event is older or newer than a row. */
const UNORDERED = ["conv.added", "conv.removed", "conv.preferences"];

export class CatchUp {
  /** Whether the inbox has all conversations, and not only the newest. */
  hasAll = false;
  #options;
  #inbox;
  /** Null before the first list, and on a server that has no cursors. */
  #cursor = null;
  /** The conversations that have changed here since the cursor. */
  #touched = new Set();
  /** conv -> the seq of the first entry, if any: unlisted conversations whose
   * events were left to `sync`. */
  #deferred = new Map();
  /** conv -> head: what the inbox had before it lost its cursor, until the list
   * confirms it. */
  #unconfirmed = new Map();
  /** The newest entries from before this connection, until the server has confirmed one. */
  #unverified = [];
  /** Whether the inbox had all conversations before it lost its cursor. */
  #hadAll = false;
  /** Where the list of all conversations goes on. */
  #after;
  /** {promise, resolve, reject}, while somebody waits for all conversations. */
  #wantsAll = null;
  #wantsImportant = false;
  /** The `next` of the newest conversations, until the important ones after it are listed. */
  #importantAfter;
  #isRunning = false;
  /** Another round is needed, even if one is running. */
  #isBehind = false;
  #owesHeads = false;
  #tries = 0;
  #timer = null;
  #dueAt = Infinity;

  /** `options`: {inbox, socket, timers, random, emit}. */
  constructor(options) {
    this.#options = options;
    this.#inbox = options.inbox;
  }

  /** Whether the rollback check has finished. */
  get isVerified() {
    return this.#unverified.length === 0 && this.#unconfirmed.size === 0;
  }

  /** Call this before `hello`, because entries from the new connection prove nothing. */
  planRollbackCheck() {
    if (this.#cursor !== null && this.#unverified.length === 0)
      this.#unverified = newestEntries(this.#inbox.conversations);
  }

  /** Catches up on a new connection. Returns whether the cursor was enough.
   * Throws if the client has nothing right to show. */
  async begin(connection) {
    const hadCursor = this.#cursor !== null;
    try {
      return await this.#runRound(connection);
    } catch (error) {
      if (this.#cursor === null || this.#unconfirmed.size > 0) throw error;
      return hadCursor; // another round follows
    }
  }

  /** Takes each new state of the socket. */
  takeState(state) {
    if (state === "online") return;
    this.#clearTimer();
    this.#isBehind = true;
    if (state === "stopped") {
      this.#wantsAll?.reject(CaucusError.disconnected());
      this.#wantsAll = null;
    }
  }

  /** The next round lists the conversations again. */
  dropCursor() {
    this.planRollbackCheck();
    this.#cursor = null;
  }

  /** See `CaucusClient.loadAllConversations`. */
  async loadAll() {
    if (!this.hasAll && !this.#wantsAll) {
      const wanted = (this.#wantsAll = {});
      wanted.promise = new Promise((resolve, reject) => Object.assign(wanted, { resolve, reject }));
      this.runWithin(0);
    }
    return this.#wantsAll?.promise;
  }

  /** See `CaucusClient.loadImportantConversations`. */
  loadImportant() {
    this.#wantsImportant = true;
    if (this.#lacksImportant) this.runWithin(0);
  }

  get #lacksImportant() {
    return this.#wantsImportant && !this.hasAll && this.#importantAfter !== undefined;
  }

  /** Runs a round after a random wait. */
  runWithin(limitMs = SOON_MS) {
    this.#isBehind = true;
    this.#runIn(this.#options.random() * limitMs);
  }

  /** Takes the event `resync`. */
  resyncWithin(limitMs) {
    this.#owesHeads = true;
    this.runWithin(limitMs);
  }

  /** Call this when a conversation has changed at the node. */
  touch(conv) {
    if (this.#cursor !== null && this.#touched.size < SINCE_MAX && this.#touched.add(conv).size === TOUCHED_MAX + 1)
      this.#planCheckpoint();
  }

  /** Looks at an event of the node. Returns false if the inbox must not take it,
   * because `sync` will bring it. */
  admits(event) {
    const { ev, conv, seq, user, members } = event;
    const { me, conversations } = this.#inbox;
    const isUnordered = UNORDERED.includes(ev);
    if (!isUnordered && seq === undefined && ev !== "mark") return true;
    this.touch(conv);
    const isListed = conversations.has(conv);
    if (this.#isRunning && (isUnordered || (!isListed && user === me))) this.runWithin();
    if (isListed || this.#cursor === null || ev === "mark" || ev === "conv.removed") return true;
    // Only the cursor knows which earlier entries the client has missed. Even
    // `conv.added` may be of an old group, which has grown large.
    const isNew = (this.hasAll && !(seq > 1)) || (ev === "conv.member_added" && members.includes(me));
    if (isNew && !this.#isBehind && !this.#isRunning && !this.#deferred.has(conv)) return true;
    this.#deferred.set(conv, this.#deferred.get(conv) ?? (ev === "msg.appended" ? null : seq));
    this.runWithin();
    return false;
  }

  // -- rounds -----------------------------------------------------------------

  #planCheckpoint() {
    if (this.#dueAt === Infinity) this.#runIn(CHECKPOINT_MS * (1 + this.#options.random()));
  }

  /** Keeps an earlier timer, and the wait after a failure. */
  #runIn(delayMs) {
    const { socket, timers } = this.#options;
    const dueAt = timers.now() + delayMs;
    if (
      this.#isRunning ||
      socket.state === "stopped" ||
      (this.#timer !== null && (this.#tries > 0 || this.#dueAt <= dueAt))
    )
      return; // the end of a round plans the next one
    this.#clearTimer();
    this.#dueAt = dueAt;
    this.#timer = timers.set(() => socket.online && this.#runRound(socket).catch(() => {}), delayMs);
  }

  #clearTimer() {
    this.#options.timers.clear(this.#timer);
    this.#timer = null;
    this.#dueAt = Infinity;
  }

  /** Returns whether the cursor was enough. */
  async #runRound(connection) {
    const round = { connection, problem: null };
    this.#clearTimer();
    this.#isRunning = true;
    this.#isBehind = false;
    try {
      const resumed = await this.#resume(round);
      if (!resumed) await this.#listNewest(round);
      while (!this.hasAll && !round.problem && (this.#wantsAll || this.#unconfirmed.size > 0 || this.#cursor === null))
        await this.#listNextPage(round);
      if (this.#lacksImportant && !round.problem) await this.#listImportant(round);
      return resumed;
    } catch (error) {
      throw (round.problem = error);
    } finally {
      this.#isRunning = false;
      this.#endRound(round);
    }
  }

  #endRound({ problem }) {
    const { socket, random, emit } = this.#options;
    if (this.#owesHeads) {
      this.#owesHeads = false;
      emit("heads", { heads: {} });
    }
    this.#tries = problem ? this.#tries + 1 : 0;
    if (problem) {
      this.#isBehind = true;
      return this.#runIn(retryWaitMs(problem, this.#tries, random));
    }
    if (this.#isBehind) this.#runIn(SOON_MS);
    else if (this.#touched.size > TOUCHED_MAX) this.#planCheckpoint();
    if (socket.online) this.#inbox.loadMissing();
  }

  // -- with a cursor ----------------------------------------------------------

  /** Returns whether the cursor was enough. Both requests share one round trip. */
  async #resume(round) {
    const unreadable = [];
    const [synced, rolledBack] = await Promise.all([
      this.#cursor !== null && this.#sync(round),
      isRolledBack(round.connection, this.#unverified, conv => unreadable.push(conv)).catch(error => {
        round.problem = error;
      }),
    ]);
    if (rolledBack) this.#distrustAll();
    else if (rolledBack === false) this.#unverified = [];
    // `gone` does not list a conversation whose creation was rolled back.
    unreadable.forEach(conv => this.#inbox.recheck(conv));
    return synced && !rolledBack;
  }

  /** After a restore or a rollback, the same seqs may belong to other entries. */
  #distrustAll() {
    this.#cursor = null;
    this.#unverified = [];
    for (const conv of this.#inbox.conversations.keys()) this.#unconfirmed.set(conv, Infinity);
  }

  /** Returns false if the node cannot use the cursor. */
  async #sync(round) {
    const { conversations } = this.#inbox;
    const touched = [...this.#touched];
    let after;
    do {
      const heads = this.#inbox.heads();
      // The row of a named conversation lacks `last`, which an unknown one needs.
      const since = touched
        .filter(conv => conversations.get(conv)?.unknown === false)
        .map(conv => [conv, conversations.get(conv).log.seen]);
      const page = await round.connection
        .request("sync", {
          cursor: this.#cursor,
          after,
          ...(since.length > 0 && { since: Object.fromEntries(since) }),
        })
        .catch(error => this.#takeRefusal(error));
      if (!page) return false;
      this.#takeChanges(page, heads);
      this.#cursor = page.cursor ?? this.#cursor;
      if (page.partial) round.problem = new CaucusError("unavailable");
      after = page.next;
    } while (after);
    touched.forEach(conv => this.#touched.delete(conv));
    return true;
  }

  /** Gives up the cursor, or throws if the same request may work later. */
  #takeRefusal(error) {
    if (error.retry && error.code !== "internal") throw error;
    this.#cursor = null;
    if (error.code === "cursor_expired") this.#distrustAll();
  }

  #takeChanges({ gone = [], conversations }, heads) {
    // First, because a new conversation may have the id of a deleted one.
    for (const conv of gone) {
      this.#deferred.delete(conv);
      this.#inbox.drop(conv);
    }
    for (const row of conversations) {
      this.#takeRow(row, heads.get(row.conv));
      if (row.marks_changed) this.#options.emit("marks.changed", { conv: row.conv });
    }
  }

  /** `head`: the inbox's before the request. Only a restore makes a log shorter. */
  #takeRow(row, head = 0) {
    const { conv } = row;
    const isRestored = row.head < (this.#unconfirmed.get(conv) ?? head);
    this.#isBehind ||= isRestored; // it forgets the events that have overtaken the row
    this.#inbox.takeListedRow(row, isRestored);
    this.#unconfirmed.delete(conv);
    this.#deferred.delete(conv);
  }

  // -- lists ------------------------------------------------------------------

  async #listNewest(round) {
    this.#unconfirmed = new Map([...this.#inbox.heads(), ...this.#unconfirmed]);
    const page = await round.connection.request("conv.list", { order: "recent", limit: PAGE });
    this.#inbox.loadOpenTexts(); // unlike `sync`, a list does not have them
    for (const conv of this.#unconfirmed.keys()) this.#options.emit("marks.changed", { conv });
    this.#hadAll = !page.cursor && (this.#hadAll || this.hasAll);
    this.hasAll = false;
    this.#after = undefined;
    this.#importantAfter = page.next;
    this.#touched.clear();
    this.#deferred.clear();
    if (page.partial)
      // its cursor would bring old messages as new ones
      round.problem = new CaucusError("unavailable");
    else this.#cursor = page.cursor ?? null;
    this.#takeList(page);
  }

  /** The node looks at all conversations for such a page, so a second one is not worth it. */
  async #listImportant(round) {
    const { conversations, next, partial } = await round.connection.request("conv.list", {
      order: "recent",
      important: true,
      limit: PAGE,
      after: this.#importantAfter || undefined,
    });
    this.#takeList({ conversations, partial: true });
    if (partial) round.problem = new CaucusError("unavailable");
    else if (next)
      this.loadAll().catch(() => {}); // only if the client stops
    else this.#importantAfter = undefined;
  }

  /** Goes by id, because that order does not change between two pages. */
  async #listNextPage({ connection }) {
    const page = await connection.request("conv.list", { limit: PAGE, after: this.#after });
    this.#after = page.next;
    this.#takeList(page);
  }

  #takeList({ conversations, next, partial }) {
    for (const row of conversations) {
      // If the inbox lacks this conversation, so many entries are news.
      const news = this.#hadAll
        ? NEW_ENTRIES_MAX
        : Math.max(0, row.head + 1 - (this.#deferred.get(row.conv) ?? Infinity));
      this.#takeRow({ ...row, from_seq: Math.max(row.first_seq, row.head + 1 - news) });
    }
    if (next || partial) return;
    for (const conv of this.#unconfirmed.keys()) this.#inbox.drop(conv);
    this.#unconfirmed.clear();
    this.hasAll = true;
    this.#wantsAll?.resolve();
    this.#wantsAll = null;
  }

  // -- the cache --------------------------------------------------------------

  /** Returns null while no cursor covers the inbox. */
  save() {
    return this.#cursor === null || this.#unconfirmed.size > 0
      ? null
      : {
          cursor: this.#cursor,
          touched: [...this.#touched],
          hasAll: this.hasAll,
          unverified: this.#unverified,
          importantAfter: this.hasAll ? undefined : this.#importantAfter,
        };
  }

  restore({ cursor, touched, hasAll, importantAfter, unverified = [] }) {
    this.#unverified = unverified;
    this.#importantAfter = importantAfter;
    this.#cursor = cursor;
    this.#touched = new Set(touched);
    this.hasAll = hasAll;
    if (hasAll) {
      this.#wantsAll?.resolve();
      this.#wantsAll = null;
    }
  }
}
