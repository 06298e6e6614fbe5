// Handles everything that arrives. Adds rows and entries to their
// conversations, takes the user's own messages out of the outbox, and tells the
// node what was delivered.

import { Conversation, isLargeGroup } from "./conversation.js";
import { bodyTextOf, isMessage } from "./entries.js";
import { Holes } from "./holes.js";
import { Marks } from "./marks.js";
import { mayChangeMentions, unreadMentions } from "./mentions.js";
import { StreamReader } from "./streams/stream_reader.js";
import { mayHideClosedReply } from "./threads.js";

const ROW_RETRY_MS = 1500;
const HISTORY_PAGE_MAX = 100;

/** The seq after which a conversation begins for a client that has only this
 * row. */
function startOf({ from_seq, head }) {
  return from_seq === undefined ? head : from_seq - 1;
}

/** The same if the user has joined since the client began: all entries from
 * then on are news. */
function startOfJoined(row) {
  return Math.min(startOf(row), Math.max(row.joined_after ?? 0, row.first_seq - 1));
}

export class Inbox {
  /** The user's own id; null before the first `hello` succeeds. */
  me = null;
  /** conv -> Conversation */
  conversations = new Map();
  marks;
  #socket;
  #outbox;
  #timers;
  #emit;
  #hasAll;
  #holes;
  #streams;
  /** conv -> {promise, isStale, wasAdded}: the requests for rows. */
  #asked = new Map();
  #rechecked = new Set();

  /** `emit(name, detail)`: for the events that caucus.js lists.
   * `onMarked(conv)`: the node may have stored a mark, for which it sends no event.
   * `hasAll()`: all conversations were listed, so any other is new. */
  constructor({ socket, outbox, timers, random, emit, onMarked, hasAll, longestHole }) {
    this.#hasAll = hasAll;
    this.#socket = socket;
    this.#outbox = outbox;
    this.#timers = timers;
    this.#emit = emit;
    this.marks = new Marks({
      socket,
      timers,
      random,
      onDone: (one, kind) => {
        onMarked(one.conv);
        if (kind === "read" && one.wantsRow) this.#reloadRow(one.conv);
      },
    });
    this.#streams = new StreamReader({
      socket,
      timers,
      onChange: (conversation, message) => emit("stream", { conversation, message }),
    });
    this.#holes = new Holes({
      socket,
      timers,
      longest: longestHole,
      deliver: (one, page) => this.#takePage(one, page),
      restart: one => this.#restart(one, one.log.head),
      // The user may have left or been removed: the row tells.
      onRefused: ({ conv }) => this.loadRow(conv).catch(() => {}),
    });
  }

  // -- rows -------------------------------------------------------------------

  /** Returns a conversation. If it is unknown, creates it with a run that
   * starts at `start`, and asks for its row. */
  ensure(conv, start) {
    let one = this.conversations.get(conv);
    if (!one) {
      one = new Conversation(conv, start, this.me);
      this.conversations.set(conv, one);
      this.loadRow(conv).catch(() => {});
    }
    return one;
  }

  /** Returns conv -> the newest seq that is known to exist. */
  heads() {
    return new Map([...this.conversations].map(([conv, { log }]) => [conv, log.head]));
  }

  /** Takes a row of `conv.list` or `sync`. `isRestored`: the operator has restored
   * an older backup, so everything held of this conversation is wrong. */
  takeListedRow(row, isRestored) {
    const restored = isRestored && this.conversations.get(row.conv);
    if (restored) {
      restored.forget(startOf(row));
      this.marks.drop(row.conv);
      for (const entry of this.#outbox.pending(row.conv))
        if (entry.state === "acked")
          // the server may have lost it
          this.#outbox.setState(entry, "queued");
    }
    this.#doubtRow(row.conv);
    this.takeRow(row, isRestored);
    if (restored) this.#emit("restarted", restored);
  }

  /** An answer that is on its way may be older than what has just come. */
  #doubtRow(conv, doubt = { isStale: true }) {
    Object.assign(this.#asked.get(conv) ?? {}, doubt);
  }

  /** Asks for a row that is newer than this moment. */
  #reloadRow(conv) {
    this.#doubtRow(conv);
    this.loadRow(conv).catch(() => {});
  }

  /** The next `loadMissing` asks whether the user is still in this conversation. */
  recheck(conv) {
    if (this.conversations.has(conv)) this.#rechecked.add(conv);
  }

  /** Loads the row of a conversation. Returns the Conversation. */
  loadRow(conv) {
    const asked = this.#asked.get(conv) ?? {};
    this.#asked.set(conv, asked);
    return (asked.promise ??= this.#askRow(conv, asked));
  }

  async #askRow(conv, asked) {
    let row, error;
    do {
      asked.isStale = asked.wasAdded = false;
      [row, error] = await this.#socket.request("conv.info", { conv }).then(
        answer => [answer],
        failure => [null, failure],
      );
    } while (!error?.retry && (asked.isStale || (error && asked.wasAdded)));
    this.#asked.delete(conv);
    if (row) {
      this.takeRow(row);
      return this.conversations.get(conv);
    }
    if (!error.retry) this.drop(conv);
    else if (this.#socket.online)
      this.#timers.set(() => this.loadRow(conv).catch(() => {}), error.retry_after_ms || ROW_RETRY_MS);
    throw error;
  }

  /** Takes a row of `conv.list`, `conv.info` or `sync`. `isFirst`: the client
   * has nothing of this conversation. */
  takeRow(row, isFirst = false) {
    const { conv, head } = row;
    const before = this.conversations.get(conv);
    if (!isFirst && before?.unknown === false && before.start < row.start) this.drop(conv);
    let one = this.conversations.get(conv);
    if (!one) {
      const hasJoined = row.messages ? !row.changed : this.#hasAll();
      one = new Conversation(conv, hasJoined ? startOfJoined(row) : startOf(row), this.me);
      this.conversations.set(conv, one);
      isFirst = true;
    }
    this.#takeFirstSeq(one, row);
    const known = unreadMentions(one).map(({ seq }) => seq);
    one.absorb(row);
    one.log.noteHead(head);
    // The newest page does not say what happened to older messages, so it cannot
    // continue a run. Holes asks for a page that does.
    if (row.messages && (isFirst || row.changed)) this.#takePage(one, row);
    else this.#announce(one, []);
    this.#streams.takeRow(one, row);
    for (const mention of unreadMentions(one))
      if (mention.target && !isFirst && !known.includes(mention.seq))
        this.#emit("mentioned", { conversation: one, mention });
    this.#emit("conversation", one);
  }

  /** This event usually comes twice and may be out of date: ask for the row. */
  takeAdded({ conv }) {
    this.#doubtRow(conv, { wasAdded: true });
    if (this.conversations.get(conv)?.unknown ?? true) this.loadRow(conv).catch(() => {});
  }

  /** Takes the event `conv.expired`. */
  takeExpired(event) {
    const one = this.conversations.get(event.conv);
    if (!one) return;
    this.#takeFirstSeq(one, event);
    if (one.wantsRow && one.firstUnread < event.first_seq) this.#reloadRow(one.conv);
  }

  /** Removes a conversation that the user is no longer in. */
  drop(conv) {
    this.#doubtRow(conv);
    if (!this.conversations.has(conv)) return;
    for (const entry of this.#outbox.pending(conv)) this.#outbox.discard(entry);
    this.forget(conv);
  }

  /** Removes a conversation, but not its unsent messages. */
  forget(conv) {
    const one = this.conversations.get(conv);
    this.conversations.delete(conv);
    this.marks.drop(conv);
    this.#emit("removed", one);
  }

  // -- entries ----------------------------------------------------------------

  /** Takes an event that is an entry of a conversation's log. */
  takeEntry(event) {
    const { conv, seq } = event;
    const putOut = event.ev === "conv.member_removed" && event.members.includes(this.me);
    if (!putOut) this.deliver(this.ensure(conv, seq - 1), [event]);
    else if (seq > (this.conversations.get(conv)?.log.seen ?? 0))
      // or the user is back
      this.drop(conv);
  }

  /** Takes the event `msg.appended`. */
  takeAppend(event) {
    const one = this.conversations.get(event.conv);
    if (one) this.#streams.takeAppend(one, event);
  }

  /** An answer has named this entry. Its event may never come; then the entry
   * is loaded as a missing one. */
  noteSeq({ conv, seq }) {
    const one = this.conversations.get(conv);
    one?.log.noteHead(seq);
    if (one) this.#holes.lookAt(one);
  }

  takeHeads(heads) {
    for (const [conv, head] of Object.entries(heads ?? {})) {
      const one = this.conversations.get(conv);
      if (!one) continue; // `sync` brings it
      one.log.noteHead(head);
      this.#holes.lookAt(one, 0);
      this.#streams.load(one);
    }
  }

  /** Takes a mark that another device of the user has set. */
  takeOwnMark(event) {
    const one = this.conversations.get(event.conv);
    if (one) this.raiseMarks(one, event);
    else this.#doubtRow(event.conv);
  }

  /** Takes the event `conv.preferences`. */
  takePreferences(event) {
    const { conv } = event;
    this.#doubtRow(conv);
    const one = this.ensure(conv, event.head);
    one.takePreferences(event);
    this.#emit("conversation", one);
  }

  /** Takes marks of the user that the node has stored. */
  raiseMarks(one, marks) {
    if (!one.raiseMarks(marks)) return;
    if (one.wantsRow) this.#reloadRow(one.conv);
    this.#emit("conversation", one);
  }

  /** Adds a sent message at the seq of its ack. Its event may never come. */
  takeAck({ conv, cid, body, buttons, mentions, mentions_all, reply_to, files, link_preview }, ack) {
    const one = this.ensure(conv, ack.seq - 1);
    const message = { ...ack, conv, from: this.me, cid, body };
    const mayMention = mentions?.length || mentions_all || bodyTextOf(message).includes("@");
    if (reply_to === undefined && !files && !buttons && !link_preview && !mayMention && !ack.checked)
      this.deliver(one, [message]);
    // only the node knows its thread, whom it mentions, the files' hashes, or its body
    else this.noteSeq(message);
    if (ack.seq <= one.log.seen) this.#settle([message]);
  }

  deliver(one, offered) {
    this.#announce(
      one,
      offered.flatMap(entry => one.log.offer(entry)),
    );
  }

  /** Takes a page that continues the run. */
  #takePage(one, page) {
    this.#takeFirstSeq(one, page);
    const { seen } = one.log;
    const { joined, older } = one.log.append(page);
    if (one.log.seen > seen) one.followPage(page);
    this.#announce(one, joined, older, seen);
    if (one.wantsRow && one.log.seen > seen) this.#reloadRow(one.conv);
  }

  /** Takes the `first_seq` of a row or a page. Older entries will never come,
   * so they are no hole. */
  #takeFirstSeq(one, { first_seq }) {
    if (!(first_seq > one.log.firstSeq)) return;
    one.dropBefore(first_seq);
    if (!one.unknown) this.#emit("expired", one);
    if (one.log.seen < first_seq - 1) this.#restart(one, first_seq - 1);
    else if (!one.unknown) this.#emit("conversation", one);
  }

  /** Acts on entries that have joined the run, and tells the listeners. */
  #announce(one, joined, changed = [], pageAfter) {
    this.#streams.follow(one, [...changed, ...joined]);
    // Reads them again: a change may have arrived together with the message.
    const messages = joined
      .filter(isMessage)
      .map(({ seq }) => one.log.at(seq))
      .filter(Boolean);
    this.#settle(messages);
    if (
      [...changed, ...joined.filter(({ target }) => target)].some(entry => mayChangeMentions(one, entry, this.me)) ||
      [...changed, ...joined].some(entry => mayHideClosedReply(one, entry, this.me))
    )
      this.#reloadRow(one.conv);
    for (const entry of joined) one.follow(entry, this.me);
    // The node sends no mark for this. A row has it already.
    if (messages.some(({ seq }) => seq === one.read + 1 && one.isNewerThanRow(seq)))
      this.raiseMarks(one, { read: one.passOwnMessages(one.read) });
    if (one.wantsRow && joined.some(({ ev }) => ev === "message.deleted")) this.#reloadRow(one.conv);
    if (messages.length > 0) this.#emit("messages", { conversation: one, messages });
    if (joined.length > 0 || changed.length > 0)
      this.#emit("entries", { conversation: one, entries: joined, changed, pageAfter });
    this.#holes.lookAt(one);
    this.#tellDelivered(one);
  }

  #tellDelivered(one) {
    if (one.unknown || isLargeGroup(one)) return;
    // The user's own message does not confirm those before it.
    const last =
      one.last?.from !== this.me ? one.last : one.log.lines.findLast(line => isMessage(line) && line.from !== this.me);
    const seq = last?.seq ?? 0;
    if (seq > 0 && one.raiseMarks({ delivered: seq })) this.marks.owe(one, "delivered");
  }

  /** Loads older entries. Returns the lines that they add. */
  async loadOlder(one, limit) {
    const { log } = one;
    if (!log.hasOlder) return [];
    const page = await this.#socket.request("msg.history", {
      conv: one.conv,
      before: log.base + 1,
      limit: Math.min(limit, HISTORY_PAGE_MAX),
      seen: log.head, // another node may have told us more
    });
    if (log !== one.log) return []; // the operator has restored an older backup
    this.#takeFirstSeq(one, page);
    const lines = log.prepend(page);
    this.#streams.follow(one, lines);
    this.#settle(lines.filter(isMessage));
    this.#emit("older", one);
    return lines;
  }

  /** Call this after a new connection, for holes and rows that could not be
   * loaded before. */
  loadMissing() {
    for (const one of this.conversations.values()) {
      this.#holes.lookAt(one);
      if (this.#rechecked.delete(one.conv) || one.unknown || one.wantsRow) this.loadRow(one.conv).catch(() => {});
    }
  }

  loadOpenTexts() {
    for (const one of this.conversations.values()) this.#streams.load(one);
  }

  /** Takes messages out of the outbox that are now in the conversation. */
  #settle(messages) {
    for (const { conv, seq, id, ts, from, cid } of messages) {
      const entry = from === this.me && this.#outbox.get(cid, conv);
      if (!entry) continue;
      this.#outbox.settle(entry, { conv, seq, id, ts });
      this.#emit("outbox", { conv, cid });
    }
  }

  #restart(one, start) {
    const joined = one.restart(start);
    this.#streams.load(one);
    for (const entry of this.#outbox.pending(one.conv))
      if (entry.state === "acked" && entry.outcome.seq <= one.log.base) this.#outbox.settle(entry, entry.outcome);
    this.loadRow(one.conv).catch(() => {});
    this.#emit("restarted", one);
    this.#announce(one, joined);
  }
}
