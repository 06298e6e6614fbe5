// Handles everything that arrives. Adds rows and entries to their
// conversations, takes the user's own messages out of the outbox, and tells the
// node what was delivered.

import { catch_up, known_of, load_list, load_older } from "./catch_up.js";
import { Conversation } from "./conversation.js";
import { is_message } from "./entries.js";
import { Holes } from "./holes.js";

const ROW_RETRY_MS = 1500;
const RESYNC_AGAIN_MS = 4000;

export class Inbox {
  /** The user's own id; null before the first `hello` succeeds. */
  me = null;
  /** conv -> Conversation */
  conversations = new Map();
  #link;
  #outbox;
  #timers;
  #random;
  #emit;
  #holes;
  #listing = null;
  #asked = new Map();

  /** `emit(name, detail)`: for the events that caucus.js lists. */
  constructor({ link, outbox, timers, random, emit, longest_hole }) {
    this.#link = link;
    this.#outbox = outbox;
    this.#timers = timers;
    this.#random = random;
    this.#emit = emit;
    this.#holes = new Holes({
      link, timers, longest: longest_hole,
      deliver: (one, entries) => this.deliver(one, entries),
      restart: one => this.#restart(one),
      // The user may have left or been removed: the row tells.
      on_refused: ({ conv }) => this.load_row(conv).catch(() => {}),
    });
  }

  // -- rows -------------------------------------------------------------------

  /** Returns a conversation. If it is unknown, creates it with a run that
   * starts at `start`, and asks for its row. */
  ensure(conv, start) {
    let one = this.conversations.get(conv);
    if (!one) {
      one = new Conversation(conv, start);
      this.conversations.set(conv, one);
      this.load_row(conv).catch(() => {});
    }
    return one;
  }

  /** Loads the list. If a load is already running, waits for that one. */
  load_list() {
    this.#listing ??= load_list(this.#link, row => this.take_row(row))
      .finally(() => { this.#listing = null; });
    return this.#listing;
  }

  /** Loads the list on a new connection that does not resume. If it lacks a
   * conversation that the client has, the user may have left: the row tells. */
  async load_anew(connection) {
    const known = this.known();
    await load_list(connection, row => {
      this.#take_news(row, known.get(row.conv));
      known.delete(row.conv);
    });
    await Promise.all([...known.keys()].map(
      conv => this.#ask_row(conv, connection).catch(() => {})));
  }

  /** Loads the marks of other devices: `sync` leaves out conversations that
   * were only read elsewhere. */
  load_marks() {
    this.load_list().catch(() => {
      if (this.#link.online)
        this.resync_within(RESYNC_AGAIN_MS);
    });
  }

  /** Returns what the client has, see `known_of`. */
  known() {
    return known_of(this.conversations.values());
  }

  /** Loads everything that has changed while there was no connection. `first`:
   * {page, known} of the first page, if it is here already. */
  catch_up(connection, first = null) {
    return catch_up(connection, {
      known: () => this.known(), drop: conv => this.drop(conv),
      take: (row, before) => this.#take_news(row, before),
    }, first);
  }

  /** Takes a row. If its log ends before an entry that existed when the client
   * asked, the operator has restored an older backup, and everything held is
   * wrong. Entries that came after the question prove nothing. */
  #take_news(row, before) {
    const one = this.conversations.get(row.conv);
    const restored = one && row.head < (before?.head ?? 0);
    if (restored)
      one.forget((row.messages?.[0]?.seq ?? row.head + 1) - 1);
    this.take_row(row);
    if (restored)
      this.#emit("restarted", one);
  }

  /** Catches up after a random wait, because all clients of the node do the
   * same. Without a connection, the next `hello` catches up anyway. */
  resync_within(limit_ms) {
    this.#timers.set(() => this.#resync().catch(() => {
      if (this.#link.online)
        this.resync_within(RESYNC_AGAIN_MS);
    }), this.#random() * limit_ms);
  }

  async #resync() {
    await this.catch_up(this.#link);
    // The list also has the marks.
    await this.load_list();
    this.fill_holes();
    this.#emit("heads", { heads: {} });
  }

  /** Loads the row of a conversation. Returns the Conversation. */
  load_row(conv) {
    if (!this.#asked.has(conv))
      this.#asked.set(conv, this.#ask_row(conv)
        .finally(() => this.#asked.delete(conv)));
    return this.#asked.get(conv);
  }

  async #ask_row(conv, connection = this.#link) {
    try {
      this.take_row(await connection.request("conv.info", { conv }));
    } catch (error) {
      if (!error.retry)
        this.drop(conv);
      else if (this.#link.online)
        this.#timers.set(() => this.load_row(conv).catch(() => {}),
                         error.retry_after_ms || ROW_RETRY_MS);
      throw error;
    }
    return this.conversations.get(conv);
  }

  /** Takes a row of `conv.list`, `conv.info` or `sync`. */
  take_row(row) {
    const { conv, head, messages = [] } = row;
    let one = this.conversations.get(conv);
    if (!one) {
      one = new Conversation(conv, messages[0] ? messages[0].seq - 1 : head);
      this.conversations.set(conv, one);
    }
    one.absorb(row);
    // Marks are sent without asking for a reply. Send a lost one again.
    if (one.read > row.read)
      this.#link.tell("mark.read", { conv, seq: one.read });
    if (one.delivered > Math.max(one.read, row.delivered))
      this.#link.tell("mark.delivered", { conv, seq: one.delivered });
    one.log.note_head(head);
    this.deliver(one, messages);
    this.#emit("conversation", one);
  }

  /** This event usually comes twice and may be out of date: ask for the row. */
  take_added({ conv }) {
    if (this.conversations.get(conv)?.unknown ?? true)
      this.load_row(conv).catch(() => {});
  }

  /** Removes a conversation that the user is no longer in. */
  drop(conv) {
    const one = this.conversations.get(conv);
    if (!one)
      return;
    this.conversations.delete(conv);
    for (const { cid } of this.#outbox.of(conv))
      this.#outbox.discard(cid);
    this.#emit("removed", one);
  }

  // -- entries ----------------------------------------------------------------

  /** Takes an event that is an entry of a conversation's log. */
  take_entry(event) {
    const { conv, seq } = event;
    const put_out = event.ev === "conv.member_removed"
      && event.members.includes(this.me);
    if (put_out)
      this.drop(conv);
    else
      this.deliver(this.ensure(conv, seq - 1), [event]);
  }

  /** An answer has named this entry. Its event may never come; then the entry
   * is loaded as a missing one. */
  note_place({ conv, seq }) {
    const one = this.conversations.get(conv);
    one?.log.note_head(seq);
    if (one)
      this.#holes.look_at(one);
  }

  take_heads(heads) {
    for (const [conv, head] of Object.entries(heads ?? {})) {
      const one = this.ensure(conv, head);
      one.log.note_head(head);
      this.#holes.look_at(one, 0);
    }
  }

  /** Takes a mark that another device of the user has set. */
  take_own_mark(event) {
    const one = this.conversations.get(event.conv);
    if (one)
      this.raise_marks(one, event);
  }

  /** Raises the user's marks. Returns whether one of them rose. */
  raise_marks(one, marks) {
    if (!one.raise_marks(marks))
      return false;
    if (one.wants_row)
      this.load_row(one.conv).catch(() => {});
    this.#emit("conversation", one);
    return true;
  }

  /** Adds a sent message at the seq of its ack. Its event may never come. */
  take_ack({ conv, cid, body, mentions }, ack) {
    const one = this.ensure(conv, ack.seq - 1);
    const message = { ...ack, conv, from: this.me, cid, body, mentions };
    this.deliver(one, [message]);
    if (ack.seq <= one.log.seen)
      this.#settle([message]);
  }

  deliver(one, offered) {
    const joined = offered.flatMap(entry => one.log.offer(entry));
    // Reads them again: a change may have arrived together with the message.
    const messages = joined.filter(is_message)
      .map(({ seq }) => one.log.at(seq)).filter(Boolean);
    this.#settle(messages);
    for (const entry of joined)
      one.follow(entry, this.me);
    // Whoever sends a message has read everything before it. The node sends no
    // mark for that.
    const own = messages.findLast(({ from }) => from === this.me)?.seq ?? 0;
    this.raise_marks(one, { read: own, delivered: own });
    if (messages.length > 0)
      this.#emit("messages", { conversation: one, messages });
    if (joined.length > 0)
      this.#emit("entries", { conversation: one, entries: joined });
    this.#holes.look_at(one);
    this.#tell_delivered(one);
  }

  #tell_delivered(one) {
    const { last } = one;
    if (last && last.from !== this.me
        && one.raise_marks({ delivered: last.seq }))
      this.#link.tell("mark.delivered", { conv: one.conv, seq: last.seq });
  }

  /** Loads older entries. Returns the lines that they add. */
  async load_older(one, limit) {
    const lines = await load_older(this.#link, one, limit);
    this.#settle(lines.filter(is_message));
    return lines;
  }

  /** Call this after a new connection, for holes that could not be filled
   * before. */
  fill_holes() {
    for (const one of this.conversations.values())
      this.#holes.look_at(one);
  }

  /** Takes messages out of the outbox that are now in the conversation. */
  #settle(messages) {
    for (const { conv, seq, id, ts, from, cid } of messages) {
      if (from !== this.me || !this.#outbox.get(cid))
        continue;
      this.#outbox.settle(cid, { conv, seq, id, ts });
      this.#emit("outbox", { conv, cid });
    }
  }

  #restart(one) {
    this.#settle(one.restart(one.log.head).filter(is_message));
    for (const { cid, state, outcome } of this.#outbox.of(one.conv))
      if (state === "acked" && outcome.seq <= one.log.base)
        this.#outbox.settle(cid, outcome);
    this.load_row(one.conv).catch(() => {});
    this.#emit("restarted", one);
  }
}
