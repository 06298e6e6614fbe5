// Syncs the inbox with the server. The initial sync lists the most recent conversations and obtains a cursor. Later
// syncs fetch only the changes since that cursor. Only one sync round runs at a time, so a stale response never
// overwrites a newer one.

import { retryWaitMs } from "./backoff.js";
import { CaucusError } from "./errors.js";
import { isRolledBack, newestEntries } from "./rollback.js";

const PAGE = 100;
/**
 * Maximum number of conversations in the `since` field of `sync`, chosen so that the longest ids fit in one frame. For
 * the other conversations, the server resends entries that the client already has.
 */
const SINCE_MAX = 200;
/**
 * Live events do not advance the sync cursor. Once more conversations than this have changed, the client runs an extra
 * `sync` (a checkpoint), so that the next reconnect does not fetch those changes again.
 */
const TOUCHED_MAX = 4;
/** Minimum delay before a checkpoint sync. Jitter can double it. */
const CHECKPOINT_MS = 30_000;
/** Maximum delay before an event triggers a sync. Such events come in bursts and reach many clients at once. */
const SOON_MS = 500;
/** Maximum number of entries to fetch for a newly discovered conversation when the server provides no cursor. */
const NEW_ENTRIES_MAX = 50;
/** These events have no seq, so they cannot be ordered relative to a concurrent sync response. */
const UNORDERED = ["conv.added", "conv.removed", "conv.preferences"];

export class CatchUp {
  /** Whether the inbox has all conversations, and not only the newest. */
  hasAll = false;
  #options;
  #inbox;
  /** The sync cursor. Null before the first `conv.list`, and on servers that do not support cursors. */
  #cursor = null;
  /** Ids of the conversations that have changed since the cursor was issued. */
  #touched = new Set();
  /**
   * Conversations that are not loaded, and whose events were ignored because the next `sync` covers them. Maps conv ->
   * the seq of the first ignored entry, if any.
   */
  #deferred = new Map();
  /** conv -> latest seq, for conversations loaded before the cursor was lost that `conv.list` has not returned yet. */
  #unconfirmed = new Map();
  /** The newest entries received on earlier connections. Cleared once the rollback check finds one on the server. */
  #unverified = [];
  /** Whether the inbox had all conversations before it lost its cursor. */
  #hadAll = false;
  /** The pagination cursor for listing all conversations. */
  #after;
  /** {promise, resolve, reject} while a `loadAll` call is pending. */
  #wantsAll = null;
  #wantsImportant = false;
  /** The pagination cursor at which `#listImportant` starts. Undefined once there is nothing left to list. */
  #importantAfter;
  #isRunning = false;
  /** Whether another sync round is needed, even if one is already running. */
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

  /** Picks the entries for the rollback check. Call it before `hello`: only older entries can reveal a rollback. */
  planRollbackCheck() {
    if (this.#cursor !== null && this.#unverified.length === 0)
      this.#unverified = newestEntries(this.#inbox.conversations);
  }

  /**
   * Syncs on a new connection. Returns true if the sync was incremental. Throws if the sync fails and the client has no
   * trustworthy state to fall back on.
   */
  async begin(connection) {
    const hadCursor = this.#cursor !== null;
    try {
      return await this.#runRound(connection);
    } catch (error) {
      if (this.#cursor === null || this.#unconfirmed.size > 0) throw error;
      return hadCursor; // a retry is already scheduled
    }
  }

  /** Handles a change of the socket's state. */
  takeState(state) {
    if (state === "online") return;
    this.#clearTimer();
    this.#isBehind = true;
    if (state === "stopped") {
      this.#wantsAll?.reject(CaucusError.disconnected());
      this.#wantsAll = null;
    }
  }

  /** Forces a full sync in the next round. */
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

  /** Schedules a sync round after a random delay of up to `limitMs`. */
  runWithin(limitMs = SOON_MS) {
    this.#isBehind = true;
    this.#runIn(this.#options.random() * limitMs);
  }

  /** Handles the `resync` event. */
  resyncWithin(limitMs) {
    this.#owesHeads = true;
    this.runWithin(limitMs);
  }

  /** Records that a conversation has changed on the server, and schedules a checkpoint sync if many have. */
  touch(conv) {
    if (this.#cursor !== null && this.#touched.size < SINCE_MAX && this.#touched.add(conv).size === TOUCHED_MAX + 1)
      this.#planCheckpoint();
  }

  /** Filters server events. Returns false if the inbox must ignore the event because the next `sync` covers it. */
  admits(event) {
    const { ev, conv, seq, user, members } = event;
    const { me, conversations } = this.#inbox;
    const isUnordered = UNORDERED.includes(ev);
    if (!isUnordered && seq === undefined && ev !== "mark") return true;
    this.touch(conv);
    const isListed = conversations.has(conv);
    if (this.#isRunning && (isUnordered || (!isListed && user === me))) this.runWithin();
    if (isListed || this.#cursor === null || ev === "mark" || ev === "conv.removed") return true;
    // Accept the event only if the conversation is new to the user. Otherwise `sync` must find out which earlier
    // entries were missed. `conv.added` is no proof: it is also sent when an existing group becomes a large group.
    const isNew = (this.hasAll && !(seq > 1)) || (ev === "conv.member_added" && members.includes(me));
    if (isNew && !this.#isBehind && !this.#isRunning && !this.#deferred.has(conv)) return true;
    this.#deferred.set(conv, this.#deferred.get(conv) ?? (ev === "msg.appended" ? null : seq));
    this.runWithin();
    return false;
  }

  // -- sync rounds ------------------------------------------------------------

  #planCheckpoint() {
    if (this.#dueAt === Infinity) this.#runIn(CHECKPOINT_MS * (1 + this.#options.random()));
  }

  /** Schedules a sync round, unless one is due sooner or the client is backing off after a failure. */
  #runIn(delayMs) {
    const { socket, timers } = this.#options;
    const dueAt = timers.now() + delayMs;
    if (
      this.#isRunning ||
      socket.state === "stopped" ||
      (this.#timer !== null && (this.#tries > 0 || this.#dueAt <= dueAt))
    )
      return; // if a round is running, `#endRound` schedules the next one
    this.#clearTimer();
    this.#dueAt = dueAt;
    this.#timer = timers.set(() => socket.online && this.#runRound(socket).catch(() => {}), delayMs);
  }

  #clearTimer() {
    this.#options.timers.clear(this.#timer);
    this.#timer = null;
    this.#dueAt = Infinity;
  }

  /** Runs one sync round. Returns true if it was incremental. */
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

  // -- incremental sync -------------------------------------------------------

  /** Runs the incremental sync and the rollback check in parallel. Returns false if a full sync is needed. */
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
    // The `gone` list of `sync` omits conversations whose creation was rolled back, so check these individually.
    unreadable.forEach(conv => this.#inbox.recheck(conv));
    return synced && !rolledBack;
  }

  /** Invalidates all loaded conversations: after a restore or rollback, their seqs may refer to different entries. */
  #distrustAll() {
    this.#cursor = null;
    this.#unverified = [];
    for (const conv of this.#inbox.conversations.keys()) this.#unconfirmed.set(conv, Infinity);
  }

  /** Fetches all changes since the cursor. Returns false if the server rejects the cursor. */
  async #sync(round) {
    const { conversations } = this.#inbox;
    const touched = [...this.#touched];
    let after;
    do {
      const heads = this.#inbox.heads();
      // The server omits the last message for conversations in `since`, so exclude those that are not loaded yet.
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

  /** Handles a `sync` error: rethrows it if it is temporary, and otherwise discards the cursor. */
  #takeRefusal(error) {
    if (error.retry && error.code !== "internal") throw error;
    this.#cursor = null;
    if (error.code === "cursor_expired") this.#distrustAll();
  }

  #takeChanges({ gone = [], conversations }, heads) {
    // Process removals first, because a new conversation may reuse the id of a deleted one.
    for (const conv of gone) {
      this.#deferred.delete(conv);
      this.#inbox.drop(conv);
    }
    for (const row of conversations) {
      this.#takeRow(row, heads.get(row.conv));
      if (row.marks_changed) this.#options.emit("marks.changed", { conv: row.conv });
    }
  }

  /** `head` is the latest seq known before the request. A lower seq in `row` means that a backup was restored. */
  #takeRow(row, head = 0) {
    const { conv } = row;
    const isRestored = row.head < (this.#unconfirmed.get(conv) ?? head);
    this.#isBehind ||= isRestored; // the reset also discards events newer than `row`, so sync again
    this.#inbox.takeListedRow(row, isRestored);
    this.#unconfirmed.delete(conv);
    this.#deferred.delete(conv);
  }

  // -- full sync --------------------------------------------------------------

  async #listNewest(round) {
    this.#unconfirmed = new Map([...this.#inbox.heads(), ...this.#unconfirmed]);
    const page = await round.connection.request("conv.list", { order: "recent", limit: PAGE });
    this.#inbox.loadOpenTexts(); // unlike `sync`, `conv.list` omits the text of open streams
    for (const conv of this.#unconfirmed.keys()) this.#options.emit("marks.changed", { conv });
    this.#hadAll = !page.cursor && (this.#hadAll || this.hasAll);
    this.hasAll = false;
    this.#after = undefined;
    this.#importantAfter = page.next;
    this.#touched.clear();
    this.#deferred.clear();
    if (page.partial)
      // Ignore the cursor of a partial list: syncing from it would report old messages as new.
      round.problem = new CaucusError("unavailable");
    else this.#cursor = page.cursor ?? null;
    this.#takeList(page);
  }

  /**
   * Lists the important conversations. Each page scans all of the user's conversations on the server, so if one page is
   * not enough, the client loads all conversations instead.
   */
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
      this.loadAll().catch(() => {}); // rejects only if the client stops
    else this.#importantAfter = undefined;
  }

  /** Paginates in id order, which is stable between requests. */
  async #listNextPage({ connection }) {
    const page = await connection.request("conv.list", { limit: PAGE, after: this.#after });
    this.#after = page.next;
    this.#takeList(page);
  }

  #takeList({ conversations, next, partial }) {
    for (const row of conversations) {
      // The number of entries to report as new if this conversation is not loaded yet.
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

  /** Returns the sync state to cache, or null if no cursor is valid for all loaded conversations. */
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
