// Immutable snapshots of a CaucusClient, whose own state changes in place. A
// snapshot stays the same object until its content changes, so a view can compare
// with `===`. store.d.ts describes each method.
//
//   const store = new CaucusStore(client);
//   store.subscribe(() => draw(store.inbox()));

import { checkedOptions } from "./client/checks.js";
import { Emitter } from "./client/emitter.js";
import { realTimers } from "./client/timers.js";
import { People } from "./store/people.js";
import { detailsOf, nextSnapshot, summaryOf } from "./store/snapshots.js";
import { Watches } from "./store/watches.js";

/** The events of the client that may change a snapshot. */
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
/** A conversation with fewer lines loads a page when a view shows it. */
const FIRST_LINES = 50;
/** The node's limit for `profile.get`. */
const PROFILES_BATCH = 100;
/** Beyond this, the store forgets the profiles that no view shows. */
const PROFILES_MAX = 5000;

/** A snapshot that is made again when somebody reads it after a change. */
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
  #client;
  #listeners = new Emitter();
  #willNotify = false;
  #connection = new Cached();
  #inbox = new Cached();
  /** Conversation -> {summary, details} */
  #caches = new WeakMap();
  #profiles = new Map();
  #shownConversations;
  #shownProfiles;
  #people;

  /** The option `timers` is for tests. */
  constructor(client, options = {}) {
    const { timers = realTimers } = checkedOptions(options, "timers");
    this.#client = client;
    this.#shownConversations = new Watches({
      client,
      timers,
      batch: 1,
      load: ([conv]) => this.#loadConversation(conv),
    });
    this.#shownProfiles = new Watches({
      client,
      timers,
      batch: PROFILES_BATCH,
      load: users => this.#loadProfiles(users),
    });
    this.#people = new People(client, { timers, onChange: () => this.#notifySoon() });
    for (const name of CHANGES) client.on(name, detail => this.#invalidate((detail.conversation ?? detail).conv));
    client.on("restarted", ({ conv }) => this.#shownConversations.reload(conv));
    // A view may show a conversation before the user is added to it.
    client.on("conversation", ({ conv, rights }) => rights ?? this.#shownConversations.reload(conv));
    client.on("profile", ({ user }) => this.#shownProfiles.reload(user));
    client.on("heads", () => this.#shownProfiles.reloadAll());
  }

  subscribe = listener => this.#listeners.on("change", listener);

  connection() {
    const { state, me, rights } = this.#client;
    return this.#connection.read(() => ({ state, me, rights }));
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
    if (!this.#profiles.has(user)) this.#profiles.set(user, Object.freeze({ user, name: user, about: "" }));
    return this.#profiles.get(user);
  }

  typing(conv) {
    return this.#people.typing(conv);
  }

  presence(user) {
    return this.#people.presence(user);
  }

  receipts(conv) {
    return this.#people.receipts(conv);
  }

  watchConversation(conv) {
    const ends = [this.#shownConversations.add(conv), this.watchTyping(conv)];
    return () => ends.forEach(end => end());
  }

  watchTyping(conv) {
    return this.#people.groupWatches.add(conv);
  }

  watchPresence(user) {
    return this.#people.presenceWatches.add(user);
  }

  watchReceipts(conv) {
    return this.#people.receiptWatches.add(conv);
  }

  watchProfile(user) {
    return this.#shownProfiles.add(user);
  }

  #find(conv) {
    const conversation = this.#client.conversations.get(conv);
    return conversation && !conversation.unknown ? conversation : null;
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

  /** One change can be several events. Between them, a sent message is both in the
   * log and in the outbox, and no listener must see that. */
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
    else this.#client.loadAllConversations().catch(() => {}); // it may be an older one
  }

  async #loadProfiles(users) {
    const { profiles } = await this.#client.profiles(users);
    for (const profile of profiles) this.#profiles.set(profile.user, nextSnapshot(this.profile(profile.user), profile));
    for (const user of this.#profiles.keys())
      if (this.#profiles.size > PROFILES_MAX && !this.#shownProfiles.has(user)) this.#profiles.delete(user);
    this.#notifySoon();
  }
}
