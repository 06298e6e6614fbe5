// A conversation on the fake node: its log, its members, and its row in the conversation list.

const START_MS = 1_700_000_000_000;

export class FakeConversation {
  /** All events of the conversation as they were first sent. Later edits and deletions do not modify them. */
  log = [];
  /** user -> role */
  users = new Map();
  /** The seqs of the pinned messages, newest first. */
  pins = [];

  constructor(conv, fields = {}) {
    this.row = {
      conv,
      kind: "direct",
      title: "",
      created: 1,
      ...(fields.kind !== "group" && { peer: "ben" }),
      first_seq: 1,
      delivered: 0,
      read: 0,
      ...fields,
    };
  }

  /** Appends an event to the conversation's log without notifying clients, and returns the event. */
  put(from, fields) {
    const seq = this.log.length + 1;
    const entry = { conv: this.row.conv, seq, id: String(seq), ts: START_MS + seq, from, ...fields };
    this.log.push(entry);
    return entry;
  }

  say(from, text, cid = `${from}-${Math.random()}`) {
    return this.put(from, { cid, body: { text } });
  }

  edit(from, target, text) {
    return this.put(from, { ev: "message.edited", target, body: { text } });
  }

  erase(from, target) {
    return this.put(from, { ev: "message.deleted", target });
  }

  react(from, target, reaction, on = true) {
    return this.put(from, { ev: "message.reaction", target, reaction, on });
  }

  pin(from, target, on = true) {
    this.pins = [...(on ? [target] : []), ...this.pins.filter(seq => seq !== target)];
    return this.put(from, { ev: "message.pinned", target, on });
  }

  /** The pinned messages, the newest first. */
  pinned() {
    return [...this.pins]
      .sort((a, b) => b - a)
      .map(seq => this.#message(seq))
      .filter(({ deleted }) => deleted === undefined);
  }

  add(from, members) {
    members.forEach(user => this.users.set(user, "member"));
    return this.put(from, { ev: "conv.member_added", members });
  }

  remove(from, members) {
    members.forEach(user => this.users.delete(user));
    return this.put(from, { ev: "conv.member_removed", members });
  }

  giveRole(from, members, role) {
    members.forEach(user => this.users.set(user, role));
    return this.put(from, { ev: "conv.updated", members, role });
  }

  update(from, { title = this.row.title, open = this.row.open ?? false }) {
    Object.assign(this.row, { title, open });
    return this.put(from, { ev: "conv.updated", title, open });
  }

  /** Returns the current state of the messages and system messages with a seq in (after, upto]. */
  lines(after = 0, upto = this.log.length) {
    const targets = new Set(this.log.map(({ target }) => target));
    return this.log
      .slice(Math.max(after, this.row.first_seq - 1), upto)
      .filter(({ target }) => target === undefined)
      .map(entry => (targets.has(entry.seq) ? this.#message(entry.seq) : { ...entry }));
  }

  pageBefore(before, limit) {
    const { conv, first_seq } = this.row;
    const to_seq = Math.max(first_seq - 1, Math.min(before - 1, this.log.length));
    const all = this.lines(0, to_seq);
    const messages = all.slice(-limit);
    const more = all.length > limit;
    return { conv, messages, from_seq: more ? messages[0].seq : first_seq, to_seq, first_seq, more };
  }

  /** Returns a `msg.history` result that covers up to `limit` seqs following `after`. A real node may cover more. */
  pageAfter(after, limit) {
    const { conv, first_seq } = this.row;
    const start = Math.max(after, first_seq - 1);
    const to_seq = Math.min(start + limit, this.log.length);
    const targets = new Set(this.log.slice(start, to_seq).map(e => e.target));
    return {
      conv,
      messages: this.lines(start, to_seq),
      changed: this.lines(0, start).filter(({ seq }) => targets.has(seq)),
      from_seq: start + 1,
      to_seq,
      first_seq,
      more: to_seq < this.log.length,
    };
  }

  #message(seq) {
    let message = { ...this.log[seq - 1] };
    const reactions = Object.create(null);
    for (const change of this.log.filter(({ target }) => target === seq)) {
      if (change.ev === "message.edited") message = { ...message, body: change.body, edited: change.ts };
      if (change.ev === "message.deleted")
        return { ...message, body: undefined, edited: undefined, pinned: undefined, deleted: change.ts };
      if (change.ev === "message.pinned") message = { ...message, pinned: change.on || undefined };
      if (change.ev === "message.reaction") {
        const { reaction, from, on } = change;
        const users = (reactions[reaction] ?? []).filter(u => u !== from);
        reactions[reaction] = on ? [...users, from].sort() : users;
      }
    }
    const left = Object.entries(reactions).filter(([, all]) => all.length > 0);
    return left.length === 0 ? message : { ...message, reactions: Object.fromEntries(left) };
  }

  rowFor(user) {
    const messages = this.lines().filter(({ ev, deleted }) => ev === undefined && deleted === undefined);
    return {
      role: this.users.get(user) ?? "member",
      members: this.users.size || 2,
      ...this.row,
      head: this.log.length,
      ...(this.pins.length > 0 && { has_pins: true }),
      unread: messages.filter(({ seq, from }) => seq > this.row.read && from !== user).length,
    };
  }

  last() {
    const last = this.lines().findLast(({ ev }) => ev === undefined);
    return last ? { last } : {};
  }
}
