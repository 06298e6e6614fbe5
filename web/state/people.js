// What the page knows about people: their presence, the members of
// conversations and how far they have read, and who is typing.

import { isLargeGroup } from "../client/conversation.js";
import { Emitter } from "../client/emitter.js";
import { isMessage } from "../client/entries.js";
import { realTimers } from "../client/timers.js";
import { codesLoaded } from "../emoji/table.js";
import { FileLinks } from "../files/links.js";
import { t } from "../i18n/i18n.js";
import { nameOf } from "../ui/format.js";
import { summaryOf } from "../ui/markdown.js";
import { Blocks } from "./blocks.js";
import { Contacts } from "./contacts.js";
import { GroupWatch } from "./group_watch.js";
import { Presence } from "./presence.js";
import { Profiles } from "./profiles.js";

const MEMBERS_PAGE = 100;
/** The cache has the members of so many conversations, those that were loaded last. */
const CACHED_LISTS_MAX = 30;

/** The part of the store that is about people. */
export class People extends Emitter {
  contacts;
  profiles;
  blocks;
  links;
  groupWatch;
  #client;
  #presence;
  /** conv -> {rows: Map user -> {role, delivered, read, mutedUntil?}, next?} */
  #members = new Map();
  #stale = new Set();
  #loadingMembers = new Set();
  #typing = new Map();
  #notified = false;

  constructor(client) {
    super();
    this.#client = client;
    this.profiles = new Profiles(client, () => this.#onCachedChange());
    this.blocks = new Blocks(client, () => this.#onCachedChange());
    this.#keepInCache();
    this.links = new FileLinks(client, () => this.changed());
    codesLoaded.then(() => this.changed());
    this.#presence = new Presence(client, { timers: realTimers, onChange: () => this.changed() });
    const onRow = row => this.#presence.takeEvent(row);
    this.contacts = new Contacts(client, {
      expectRows: () => this.#presence.expectRows(),
      onChange: () => this.changed(),
    });
    this.groupWatch = new GroupWatch(client, {
      onStarted: (conv, isNew) => this.#onWatchStarted(conv, isNew),
      timers: realTimers,
    });
    for (const name of ["ready", "rights.changed"])
      client.on(name, () => this.may("find") && !this.contacts.loaded && this.contacts.load().catch(() => {}));
    client.on("rights", () => this.changed());
    client.on("entries", event => this.#onEntries(event));
    client.on("mark", event => this.#onMark(event));
    client.on("marks.changed", ({ conv }) => this.#stale.add(conv));
    client.on("presence", onRow);
    client.on("presence.batch", ({ presence }) => presence.forEach(onRow));
    client.on("typing", event => this.#onTyping(event));
    client.on("removed", ({ conv }) => this.#members.delete(conv));
    client.on("restarted", ({ conv }) => this.#forgetMarks(conv));
    client.on("ready", () => this.#presence.doubt());
    client.on("heads", () => this.#presence.doubtSoon());
    client.on("state", ({ state }) => {
      if (state === "connecting" && !client.knows("presence.get")) this.#presence.clear();
    });
  }

  get client() {
    return this.#client;
  }

  get me() {
    return this.#client.me;
  }

  /** Whether the user has a right that needs no conversation, such as "start". */
  may(right) {
    return !this.me || this.#client.rights.includes(right);
  }

  /** The title of a group, or the name of the other person. */
  titleOf(conversation) {
    return conversation.peer ? this.profiles.nameOf(conversation.peer) : nameOf(conversation);
  }

  /** A message in one line, for previews and quotes. */
  summaryOf(message, length) {
    return this.blocks.folds(message)
      ? t("Blocked message")
      : summaryOf(message, length, user => this.profiles.nameOf(user));
  }

  /** Opens a person's card. */
  showPerson(user) {
    this.emit("person", user);
  }

  /** {status, last_seen}; undefined if it is unknown, or if the page would not
   * hear of a change. `last_seen` may be old, unless the caller asks for it. */
  presenceOf(user, { withLastSeen = false } = {}) {
    if (!user || this.blocks.has(user) || this.profiles.isRemoved(user)) return undefined;
    if (user === this.me) return { status: this.#client.status, last_seen: 0 };
    if (this.#client.knows("presence.get")) {
      // caucus-redis tells everybody
      const isFriend = this.#isFriend(user);
      if (!isFriend && !this.membersOf(this.groupWatch.conv)?.has(user)) return undefined;
      if (isFriend || this.groupWatch.isActive) this.#presence.want(user, withLastSeen);
    }
    return this.#presence.get(user);
  }

  /** Whether the node reports the user's presence without a watch. */
  #isFriend(user) {
    return this.#client.conversations.has(`d:${[this.me, user].sort().join(":")}`) || this.contacts.has(user);
  }

  /** Map user -> {role, delivered, read, mutedUntil?}; undefined until it is loaded. */
  membersOf(conv) {
    return this.#members.get(conv)?.rows;
  }

  /** Whether the node has members that are not loaded yet. */
  hasMoreMembers(conv) {
    return this.#members.get(conv)?.next !== undefined;
  }

  /** The names of the people who are typing. */
  typingIn(conv) {
    return [...(this.#typing.get(conv)?.keys() ?? [])]
      .filter(user => !this.blocks.has(user))
      .map(user => this.profiles.nameOf(user));
  }

  /** People to suggest: contacts, and members of the conversations. */
  knownPeople() {
    const people = new Set(this.contacts.names);
    for (const { peer } of this.#client.conversations.values()) people.add(peer);
    for (const { rows } of this.#members.values()) for (const user of rows.keys()) people.add(user);
    return [...people].filter(user => user && user !== this.me);
  }

  /** Loads the first page of members, unless it is here and up to date. */
  async loadMembers(conv) {
    const isHere = this.#members.has(conv) && !this.#stale.has(conv);
    if (isHere || this.#loadingMembers.has(conv)) return;
    this.#loadingMembers.add(conv);
    this.#stale.delete(conv);
    try {
      const page = await this.#loadPage(conv);
      const before = this.membersOf(conv);
      this.#members.delete(conv); // it becomes the last one
      this.#members.set(conv, { rows: new Map(), next: page.next });
      this.#takePage(conv, page, before);
    } catch (error) {
      this.#stale.add(conv);
      throw error;
    } finally {
      this.#loadingMembers.delete(conv);
    }
    if (this.#stale.has(conv))
      // it has changed during the request
      await this.loadMembers(conv);
  }

  /** For a group that the user is not in, because no entry tells of its changes. */
  reloadMembers(conv) {
    this.#stale.add(conv);
    return this.loadMembers(conv);
  }

  loadMoreMembers(conv) {
    return this.#addPage(conv, { after: this.#members.get(conv).next });
  }

  /** Loads the members whose names match. Returns {users, more}. */
  async findMembers(conv, text) {
    const takeRows = this.profiles.expectRows();
    const { profiles, more } = await this.#client.searchUsers({ conv, text, with_disabled: true });
    takeRows(profiles);
    const users = profiles.map(({ user }) => user);
    if (users.length > 0) await this.#addPage(conv, { users });
    return { users, more };
  }

  async #addPage(conv, wanted) {
    const known = this.#members.get(conv);
    const overtaking = [];
    const stopListening = this.#client.on(
      "entries",
      ({ conversation, entries }) => conversation.conv === conv && overtaking.push(...entries),
    );
    const page = await this.#loadPage(conv, wanted).finally(stopListening);
    if (known !== this.#members.get(conv)) return; // the list has begun again, or the user has left
    if (!wanted.users) known.next = page.next;
    this.#takePage(conv, page, known.rows);
    overtaking.forEach(entry => this.#onPeople(conv, entry));
  }

  async #loadPage(conv, wanted) {
    const takeRows = this.#presence.expectRows();
    const page = await this.#client.members(conv, { limit: MEMBERS_PAGE, ...wanted });
    takeRows(page.members);
    return page;
  }

  #takePage(conv, page, before) {
    const rows = this.membersOf(conv);
    for (const { user, role, delivered, read, muted_until } of page.members) {
      const known = before?.get(user);
      rows.set(user, {
        role,
        ...(muted_until && { mutedUntil: muted_until }),
        delivered: Math.max(delivered ?? 0, known?.delivered ?? 0),
        read: Math.max(read ?? 0, known?.read ?? 0),
      });
    }
    // A silent member may have the same name as one who writes.
    this.profiles.load(page.members.map(({ user }) => user));
    this.#onCachedChange();
  }

  /** Marks only rise, but after a restored backup they are lower. */
  #forgetMarks(conv) {
    for (const marks of this.membersOf(conv)?.values() ?? []) Object.assign(marks, { delivered: 0, read: 0 });
    this.#stale.add(conv);
  }

  /** Emits one `change` for all changes of a moment. Does not wait for an
   * animation frame: a hidden tab has none, and its title must show the unread
   * count. */
  changed() {
    if (this.#notified) return;
    this.#notified = true;
    queueMicrotask(() => {
      this.#notified = false;
      this.emit("change");
    });
  }

  // -- the cache --------------------------------------------------------------

  #keepInCache() {
    const { cache } = this.#client;
    cache.keep("profiles", this.profiles);
    cache.keep("blocks", this.blocks);
    cache.keep("members", {
      save: () =>
        [...this.#members]
          .slice(-CACHED_LISTS_MAX)
          .map(([conv, { rows, next }]) => ({
            conv,
            rows: [...rows].slice(0, MEMBERS_PAGE),
            next: rows.size > MEMBERS_PAGE ? [...rows.keys()][MEMBERS_PAGE - 1] : next,
          })),
      restore: lists =>
        lists.forEach(({ conv, rows, next }) => {
          this.#members.set(conv, { rows: new Map(rows), next });
          this.#stale.add(conv);
        }),
    });
  }

  #onCachedChange() {
    this.#client.cache.saveSoon();
    this.changed();
  }

  // -- events from the client -------------------------------------------------

  #onWatchStarted(conv, isNew) {
    const peer = this.#client.conversations.get(conv)?.peer;
    if (peer) return this.#presence.doubt([peer]);
    const needsWatch = user => user !== this.me && !this.#isFriend(user);
    if (isNew) this.profiles.doubt(needsWatch);
    this.#presence.doubt([...(this.membersOf(conv)?.keys() ?? [])].filter(needsWatch));
    if (isNew && this.membersOf(conv) && isLargeGroup(this.#client.conversations.get(conv))) {
      this.#stale.add(conv); // no entry says who has joined
      this.loadMembers(conv).catch(() => {}); // the next entry tries again
    }
  }

  #onEntries({ conversation: { conv, peer }, entries }) {
    if (peer && entries[0]?.seq === 1)
      // events about a partner begin only now
      this.#presence.doubt([peer]);
    for (const entry of entries)
      if (isMessage(entry)) this.#typing.get(conv)?.delete(entry.from);
      else this.#onPeople(conv, entry);
    this.changed();
  }

  #onPeople(conv, { ev, members, role, seq, until }) {
    if (members && this.#loadingMembers.has(conv))
      // the page may be older
      this.#stale.add(conv);
    const known = this.#members.get(conv);
    if (!known || !members) return;
    for (const user of members)
      if (ev === "conv.member_removed") known.rows.delete(user);
      else if (ev === "conv.member_added") known.rows.set(user, { role: "member", delivered: seq, read: seq });
      else if (known.rows.has(user)) Object.assign(known.rows.get(user), role ? { role } : { mutedUntil: until });
    // Only a page of members says whether a new member is online.
    if (ev === "conv.member_added" && known.next === undefined) this.#stale.add(conv);
  }

  #onMark({ conv, user, delivered, read }) {
    if (!this.#members.has(conv) && this.#loadingMembers.has(conv))
      // likewise
      this.#stale.add(conv);
    const marks = this.membersOf(conv)?.get(user);
    if (!marks) return;
    marks.delivered = Math.max(marks.delivered, delivered ?? 0);
    marks.read = Math.max(marks.read, read ?? 0);
    this.changed();
  }

  #onTyping({ conv, user, on }) {
    if (on && user !== this.me) this.#typing.set(conv, (this.#typing.get(conv) ?? new Set()).add(user));
    else this.#typing.get(conv)?.delete(user);
    this.changed();
  }
}
