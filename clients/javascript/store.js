// Immutable snapshots of a CaucusClient, whose own state changes in place. A
// snapshot stays the same object until its content changes, so a view can compare
// with `===`. store.d.ts describes each method.
//
//   const store = new CaucusStore(client);
//   store.subscribe(() => draw(store.inbox()));

import { checkedClient, checkedOptions } from "./client/checks.js";
import { Emitter } from "./client/emitter.js";
import { Loader } from "./client/loader.js";
import { realTimers } from "./client/timers.js";
import { checkCalls, checkType, warnOnce } from "./client/warnings.js";
import { detailsOf, nextSnapshot, summaryOf } from "./store/snapshots.js";
import { Users } from "./store/users.js";

/** Client events that may change a snapshot. */
const CHANGES = [
  "state",
  "ready",
  "rights",
  "conversation",
  "entries",
  "stream",
  "older",
  "restarted",
  "expired",
  "removed",
  "outbox",
];
/** Watching a conversation loads a page of history if fewer than this many conversation events are loaded. */
const FIRST_LINES = 50;

/** A snapshot that is rebuilt lazily, on the first read after a change. */
class Cached {
  isStale = true;
  #snapshot;

  read(make) {
    if (this.isStale) this.#snapshot = nextSnapshot(this.#snapshot, make());
    this.isStale = false;
    return this.#snapshot;
  }
}

export class CaucusStore {
  /** Profiles, presence and typing indicators. Not public API, but the bundled web client uses it. */
  _users;
  #client;
  #listeners = new Emitter();
  #willNotify = false;
  #connection = new Cached();
  #inbox = new Cached();
  /** The cached snapshots of each Conversation, as {summary, details}. */
  #caches = new WeakMap();
  #shownConversations;
  /** Watched conversation ids, which are compared with the conversation list once the client is online. */
  #unverified;

  /** The option `timers` is for tests. */
  constructor(client, options = {}) {
    const { timers = realTimers } = checkedOptions(options, "timers");
    this.#client = checkedClient(client, "CaucusStore");
    this.#shownConversations = new Loader({ client, timers, load: ([conv]) => this.#loadConversation(conv) });
    this.#unverified = new Loader({ client, timers, load: ([conv]) => this.#warnIfMissing(conv) });
    this._users = new Users(client, timers);
    this._users.on("change", () => this.#notifySoon());
    for (const name of CHANGES) client.on(name, detail => this.#invalidate((detail.conversation ?? detail).conv));
    client.on("restarted", ({ conv }) => this.#shownConversations.reload(conv));
    // A view may watch a conversation before the user has joined it, so load its data once the conversation appears.
    client.on("conversation", ({ conv, rights }) => rights ?? this.#shownConversations.reload(conv));
  }

  subscribe = listener => {
    checkType(this, "listener in subscribe(listener)", listener, "function");
    this.#client._expectConnection?.();
    return this.#listeners.on("change", listener);
  };

  connection() {
    const { state, me, rights, error } = this.#client;
    return this.#connection.read(() => ({ state, me, rights, ...(error && { error }) }));
  }

  inbox() {
    return this.#inbox.read(() =>
      [...this.#client.conversations.values()]
        .filter(({ unknown }) => !unknown)
        .map(conversation => this.#cachesOf(conversation).summary.read(() => summaryOf(conversation)))
        .sort((a, b) => b.activeAt - a.activeAt),
    );
  }

  unreadTotal() {
    return this.inbox().reduce((sum, { unread }) => sum + unread, 0);
  }

  conversation(conv) {
    const conversation = this.#find(conv);
    return (
      conversation && this.#cachesOf(conversation).details.read(() => detailsOf(conversation, this.#client.outbox))
    );
  }

  profile(user) {
    return this._users.profiles.get(user) ?? this._users.profiles.placeholder(user);
  }

  typing(conv) {
    return this._users.typing(conv);
  }

  presence(user) {
    return this._users.presence.getWatched(user);
  }

  receipts(conv) {
    return this._users.members.receipts(conv);
  }

  watchConversation(conv) {
    const ends = [this.#shownConversations.watch(conv), this.watchTyping(conv)];
    return () => ends.forEach(end => end());
  }

  watchTyping(conv) {
    this.#unverified.request(conv);
    return this._users.groupWatches.watch(conv);
  }

  watchPresence(user) {
    return this._users.presence.watches.watch(user);
  }

  watchReceipts(conv) {
    this.#unverified.request(conv);
    return this._users.members.receiptWatches.watch(conv);
  }

  watchProfile(user) {
    return this._users.profiles.loader.watch(user);
  }

  #find(conv) {
    const conversation = this.#client.conversations.get(conv);
    return conversation && !conversation.unknown ? conversation : null;
  }

  #warnIfMissing(conv) {
    if (conv && this.#client.hasAllConversations && !this.#client.conversations.has(conv))
      warnOnce(this, `conversation ${conv} does not exist, or ${this.#client.me} is not a member`);
  }

  #cachesOf(conversation) {
    if (!this.#caches.has(conversation))
      this.#caches.set(conversation, { summary: new Cached(), details: new Cached() });
    return this.#caches.get(conversation);
  }

  #invalidate(conv) {
    const caches = this.#caches.get(this.#client.conversations.get(conv)) ?? {};
    for (const cached of [this.#connection, this.#inbox, ...Object.values(caches)]) cached.isStale = true;
    this.#notifySoon();
  }

  /** Notifies subscribers in a microtask, because one change can consist of several events. Between those
   * events, a sent message is in both the log and the outbox, and would be rendered twice. */
  #notifySoon() {
    if (this.#willNotify) return;
    this.#willNotify = true;
    queueMicrotask(() => {
      this.#willNotify = false;
      this.#listeners.emit("change");
    });
  }

  async #loadConversation(conv) {
    const conversation = this.#find(conv);
    if (conversation)
      await Promise.all([
        conversation.rights ?? this.#client.loadRights(conv),
        conversation.log.lines.length < FIRST_LINES && this.#client.loadOlder(conv, FIRST_LINES),
      ]);
    // The conversation may be on a later page of the list.
    else
      this.#client.loadAllConversations().then(
        () => this.#warnIfMissing(conv),
        () => {},
      );
  }
}

// An id may be null, because a React hook cannot be called conditionally.
const BY_CONV = { conv: "string?" };
checkCalls(CaucusStore, {
  connection: {},
  inbox: {},
  unreadTotal: {},
  conversation: BY_CONV,
  typing: BY_CONV,
  receipts: BY_CONV,
  profile: { user: "string" },
  presence: { user: "string?" },
  watchConversation: BY_CONV,
  watchTyping: BY_CONV,
  watchReceipts: BY_CONV,
  watchProfile: { user: "string" },
  watchPresence: { user: "string" },
});
