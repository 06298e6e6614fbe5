// What the client knows about one conversation.

import { attentionOf } from "./attention.js";
import { changed, isMessage, isOpen, textChangeOf } from "./entries.js";
import { mentionsUser, messageSeqOf } from "./mentions.js";
import { MessageLog } from "./message_log.js";
import { dropReplies, followReplies, takeListedReplies } from "./threads.js";

const ROW_FIELDS = [
  "kind",
  "title",
  "peer",
  "creator",
  "created",
  "start",
  "open",
  "public",
  "role",
  "members",
  "data",
];

const SMALL_GROUP_MAX = 100;

/** In a large group, nobody is shown whether a message was delivered. */
export function isLargeGroup(conversation) {
  return conversation?.members > SMALL_GROUP_MAX;
}

export class Conversation {
  log;
  kind = "group";
  title = "";
  topic = "";
  peer = null;
  creator = null;
  /** For groups: whether everyone may join, and the user's own role. */
  open = false;
  role = "member";
  /** rights.js sets these four, after `loadRights`. */
  rights = null;
  mutedUntil = 0;
  readOnly = "off";
  history = "shared";
  /** People can join it while it is open, although a product has named it. */
  public = false;
  /** The group's own retention time in seconds. 0: none. */
  keepMessagesS = 0;
  members = 0;
  created = 0;
  /** Rises if the conversation is deleted, and a new one takes its id. */
  start = 0;
  /** The product's own object; null if there is none. */
  data = null;
  /** The id of the group's picture, or null. */
  avatar = null;
  /** How far the user has read and received. These marks only rise. */
  read = 0;
  /** {seq, target}: the newest `message.closed` that came as an event. */
  lastClose = null;
  delivered = 0;
  /** A read mark that was given up without an answer. The next row replaces it. */
  lostRead = null;
  /** {level, until?, then?}, or null if all messages notify. See `levelAt`. */
  notify = null;
  /** "main", "favourites" or "archive". */
  folder = "main";
  /** The object of `setDraft`, or null. */
  draft = null;
  /** The seq from which the user has marked messages as unread, or null. */
  unreadFrom = null;
  /** threads.js keeps these three. `threadMarks`: thread -> seq, until the node has it. */
  unreadReplies = [];
  repliesAsOf = 0;
  threadMarks = {};
  /** seq -> message: the known open messages, also those before the run. */
  unfinished = new Map();
  /** Unread mentions according to a row. The run may not have them. */
  #listedMentions = [];
  #user;
  /** Set until the node has sent the row. Entries may arrive before it. */
  unknown = true;
  #early = []; // notices that came while it was unknown
  filling = false;
  /** The newest message according to a row. The run may not have it. */
  #listed = null;
  /** Unread messages up to `head`, as the node has counted them. */
  #counted = { unread: 0, head: 0 };
  /** Only a part of `#counted` was read, so the node must count again. */
  #unsure = false;
  /** The seq up to which the fields of the row are up to date. */
  #asOf = 0;

  constructor(conv, start, user = null) {
    this.#user = user;
    this.conv = conv;
    this.log = new MessageLog(start, user);
  }

  /** The seq at which unread messages begin, if there are any. */
  get firstUnread() {
    return this.unreadFrom ?? this.read + 1;
  }

  /** Which messages notify at this time of the node: "all", "mentions" or
   * "nothing". */
  levelAt(ms) {
    const { level = "all", until = Infinity, then } = this.notify ?? {};
    return ms < until ? level : then;
  }

  /** Why a message is meant for the user, or null. Knows nothing of blocks. */
  attentionOf(message, ms) {
    return attentionOf(message, this.#user, this.levelAt(ms));
  }

  /** How many messages there are from `firstUnread` on. Deleted messages and
   * other entries do not count. */
  get unread() {
    if (this.#readIsHeld) return this.#messagesAbove(this.firstUnread - 1);
    return this.#counted.unread + this.#messagesAbove(this.#counted.head);
  }

  /** The read mark that covers the end of the streamed messages; 0 if `read` does. Pages of
   * history leave out the entry that closes one. */
  get unreadClose() {
    const { last, read } = this;
    const mayHaveMissed = last?.stream && !isOpen(last) && read <= last.seq;
    const seq = mayHaveMissed ? this.log.seen : this.lastClose?.seq;
    return seq > read ? seq : 0;
  }

  /** Whether a message, a reply in a thread or a mention is unread, at any level. */
  get hasUnread() {
    return this.unread > 0 || this.unreadReplies.length > 0 || this.mentioned.length > 0;
  }

  /** Whether `unread` may be wrong until the node sends a new row. */
  get wantsRow() {
    return (this.#unsure && !this.#readIsHeld) || this.lostRead !== null;
  }

  /** The known messages after `read` that mention the client's user: [{seq,
   * from, target?}], the oldest first. */
  get mentioned() {
    return this.#mentionsOf(this.#user);
  }

  /** Whether a known message after `read` mentions this user. */
  mentions(user) {
    return this.#mentionsOf(user).length > 0;
  }

  #mentionsOf(user) {
    const { lines } = this.log;
    const loaded = lines.slice(lines.findLastIndex(({ seq }) => seq <= this.read) + 1);
    const found = [...loaded, this.#listed]
      .filter(line => line && isMessage(line) && mentionsUser(line, user) && !line.imported && !line.thread_only)
      .map(({ seq, from, hook_creator }) => ({ seq, from: hook_creator ?? from }))
      .concat(user === this.#user ? this.#listedMentions : []);
    return [...new Map(found.map(one => [messageSeqOf(one), one])).values()]
      .filter(({ seq }) => seq > this.read)
      .sort((a, b) => a.seq - b.seq);
  }

  #forgetMention(seq) {
    this.#listedMentions = this.#listedMentions.filter(one => messageSeqOf(one) !== seq);
  }

  /** The newest known message, or null. */
  get last() {
    const held = this.log.last;
    return (held?.seq ?? 0) >= (this.#listed?.seq ?? 0) ? held : this.#listed;
  }

  /** Lists are sorted by this time, in ms since 1970. */
  get activeAt() {
    return this.last?.ts ?? this.created;
  }

  /** Takes over a row of `conv.list`, `conv.info` or `sync`. */
  absorb(row) {
    if (row.head >= this.#asOf || this.unknown) {
      for (const field of ROW_FIELDS) if (row[field] !== undefined) this[field] = row[field];
      this.keepMessagesS = row.keep_messages_s ?? 0;
      this.avatar = row.avatar || null;
      this.topic = row.topic ?? "";
      this.#asOf = row.head;
    }
    const last = row.last ?? row.messages?.findLast(isMessage);
    if (last && last.seq >= (this.#listed?.seq ?? 0))
      this.#listed = isOpen(last) && last.seq === this.#listed?.seq ? changed(this.#listed, last) : last;
    if (this.lostRead === this.read) this.read = this.delivered = 0;
    this.lostRead = null;
    this.unknown = false;
    // Notices may have overtaken the first row.
    for (const [notice, me] of this.#early.splice(0)) this.follow(notice, me);
    this.#listedMentions = row.mentioned ?? [];
    this.takePreferences(row);
    this.#raise(row);
  }

  /** Takes a row, or the event `conv.preferences`. */
  takePreferences(row) {
    this.notify = row.notify ?? null;
    this.folder = row.folder ?? "main";
    this.draft = row.draft ?? null;
    this.unreadFrom = row.unread_from ?? null;
    this.#count(row);
    takeListedReplies(this, row);
  }

  /** Removes the mark of `unreadFrom`. Returns whether there was one. */
  clearUnreadMark() {
    if (this.unreadFrom === null) return false;
    this.unreadFrom = null;
    this.#recount();
    return true;
  }

  /** Call this when `firstUnread` has risen. */
  #recount() {
    if (this.firstUnread > this.#counted.head) this.#counted.unread = 0;
    else this.#unsure = true;
  }

  #count({ unread, head, read }) {
    // A node that does not know the newest read mark counts too many.
    if (read < this.read) return;
    this.#counted = { unread, head };
    this.#unsure = false;
  }

  /** Updates the fields after an entry has joined the run. */
  follow(entry, me) {
    followReplies(this, entry, me);
    if (entry.ev === "message.closed") this.lastClose = { seq: entry.seq, target: entry.target };
    if (this.#listed && this.#listed.seq === entry.target) this.#listed = changed(this.#listed, entry, me);
    if (entry.seq <= this.#asOf) return;
    if (entry.ev?.startsWith("conv.")) {
      this.#asOf = entry.seq;
      if (this.unknown) this.#early.push([entry, me]);
    }
    switch (entry.ev) {
      case "message.deleted":
        this.#forgetMention(entry.target);
        if (entry.target >= this.firstUnread && entry.target <= this.#counted.head)
          this.#uncount(this.log.at(entry.target) ?? this.#listed, entry.target);
        break;
      case "conv.member_added":
        this.members += entry.members.length;
        break;
      case "conv.member_removed":
        this.members = entry.remaining ?? this.members - entry.members.length;
        break;
      case "conv.updated":
        this.avatar = (entry.avatar ?? this.avatar) || null;
        this.topic = entry.topic ?? this.topic;
        if (entry.role === undefined)
          Object.assign(this, {
            title: entry.title,
            open: entry.open,
            keepMessagesS: entry.keep_messages_s ?? 0,
            readOnly: entry.read_only ?? "off",
            history: entry.history ?? "shared",
            data: entry.data ?? this.data,
          });
        else if (entry.members.includes(me)) this.role = entry.role;
        break;
    }
  }

  /** A deleted message that is not loaded has probably counted. The next row corrects
   * that, and is needed at once if the count would end. */
  #uncount(message, seq) {
    const isKnown = message?.seq === seq;
    this.#unsure ||= !isKnown && this.#counted.unread === 1;
    if (!isKnown || this.#counts(message)) this.#counted.unread = Math.max(0, this.#counted.unread - 1);
  }

  /** Updates the fields after a page has joined the run. It has the outcome of
   * edits and deletions, but not these entries themselves. */
  followPage({ messages, changed: older = [], to_seq }) {
    const { head } = this.#counted;
    for (const message of [...older, ...messages]) {
      if (message.seq === this.#listed?.seq) this.#listed = changed(this.#listed, message);
      if (message.deleted !== undefined) this.#forgetMention(message.seq);
      if (message.deleted !== undefined) followReplies(this, message);
      // Only the node knows whether it counted before or after the deletion.
      this.#unsure ||=
        message.deleted !== undefined && to_seq > head && message.seq >= this.firstUnread && message.seq <= head;
    }
  }

  /** Takes a streamed message with its newest text. */
  takeText(message) {
    const change = textChangeOf(message);
    if (isOpen(message)) this.unfinished.set(message.seq, message);
    else this.unfinished.delete(message.seq);
    this.log.update(change);
    if (this.#listed?.seq === message.seq) this.#listed = changed(this.#listed, change);
  }

  /** Forgets the messages that the node no longer has. */
  dropBefore(firstSeq) {
    this.log.dropBefore(firstSeq);
    dropReplies(this, reply => messageSeqOf(reply) < firstSeq);
    this.unfinished = new Map([...this.unfinished].filter(([seq]) => seq >= firstSeq));
    this.#listedMentions = this.#listedMentions.filter(one => messageSeqOf(one) >= firstSeq);
    if (this.#listed?.seq < firstSeq) this.#listed = null;
    this.#unsure = true;
  }

  isNewerThanRow(seq) {
    return seq > this.#counted.head;
  }

  /** As on the node, a read mark passes the user's own messages that directly follow it. */
  passOwnMessages(read) {
    const isOwn = line => line?.from === this.#user && line.body && !line.imported && !line.thread_only;
    while (isOwn(this.log.at(read + 1))) ++read;
    return read;
  }

  /** Raises the user's marks. Returns whether one of them rose. */
  raiseMarks(marks) {
    const { read } = this;
    const rose = this.#raise(marks);
    if (this.read > read) this.#recount();
    return rose;
  }

  /** Empties the run. The node must then count the unread messages again. */
  restart(start) {
    this.#unsure = true;
    return this.log.restart(start);
  }

  /** Forgets all messages and marks, and starts again at `start`. */
  forget(start) {
    this.log = new MessageLog(start, this.#user);
    this.unfinished.clear();
    Object.assign(this, { unreadReplies: [], repliesAsOf: 0, threadMarks: {}, lastClose: null });
    this.read = 0;
    this.delivered = 0;
    this.#listed = null;
    this.#counted = { unread: 0, head: 0 };
    this.#asOf = 0;
  }

  #raise({ read = 0, delivered = 0 }) {
    const rose = read > this.read || delivered > this.delivered;
    this.read = Math.max(this.read, read);
    this.delivered = Math.max(this.delivered, delivered, this.read);
    return rose;
  }

  /** The user's own messages count only if they were read, and then marked as unread. */
  #counts(line) {
    return (
      isMessage(line) && !line.imported && !line.thread_only && (line.from !== this.#user || line.seq <= this.read)
    );
  }

  #messagesAbove(seq) {
    const { lines } = this.log;
    let count = 0;
    for (let i = lines.length - 1; i >= 0 && lines[i].seq > seq; --i)
      count += lines[i].deleted === undefined && this.#counts(lines[i]) ? 1 : 0;
    return count;
  }

  get #readIsHeld() {
    return this.firstUnread > this.log.base || !this.log.hasOlder;
  }

  /** Returns plain JSON for the cache, with at most `lineCount` lines. It has no
   * rights, because the cursor does not cover them. */
  save(lineCount) {
    const { log, unfinished, filling, rights, mutedUntil, ...fields } = this;
    return {
      fields,
      log: log.save(lineCount),
      unfinished: [...unfinished.values()],
      last: this.last,
      mentioned: this.mentioned,
      unsure: this.wantsRow,
      asOf: this.#asOf,
      counted: { unread: this.unread, head: this.#readIsHeld ? log.seen : Math.max(log.seen, this.#counted.head) },
    };
  }

  static restore({ fields, log, unfinished, last, mentioned, unsure, asOf, counted }, user) {
    const restored = Object.assign(new Conversation(fields.conv, 0, user), fields);
    Object.assign(restored.log, log);
    if (last?.seq === log.base)
      // so even one that was never opened shows something
      restored.log.prepend({ messages: [last], from_seq: last.seq, to_seq: last.seq });
    restored.unfinished = new Map(unfinished.map(message => [message.seq, message]));
    restored.#listed = last;
    restored.#listedMentions = mentioned;
    restored.#unsure = unsure;
    restored.#asOf = asOf;
    restored.#counted = counted;
    return restored;
  }
}

/** Returns a saved conversation without the lines from before this time of the node. */
export function withoutLinesBefore(saved, ms) {
  const { log, last, unfinished } = saved;
  const base = log.lines.findLast(({ ts }) => ts < ms)?.seq ?? log.base;
  return {
    ...saved,
    log: { ...log, base, lines: log.lines.filter(({ seq }) => seq > base) },
    last: last?.ts >= ms ? last : null,
    unfinished: unfinished.filter(({ ts }) => ts >= ms),
  };
}
