// A fake node in memory. A test can make it lose answers, drop events,
// refuse commands or disconnect at any point.

import { FakeConversation } from "./fake_conversation.mjs";

const SYNC_ENTRIES = 20;
const SYNC_ROWS = 40;
/** The most conversations that one `since` may have. */
const SINCE_MAX = 1000;

function pageOf(rows, limit) {
  const contacts = rows.slice(0, limit);
  return rows.length > limit ? { contacts, next: contacts.at(-1).user }
    : { contacts };
}

export class FakeNode {
  /** conv -> FakeConversation */
  conversations = new Map();
  /** Every command that clients sent, in order. */
  heard = [];
  sockets = new Set();
  /** Called with each command. If it returns true, the fake node does nothing
   * more with the command. */
  intercept = () => false;
  reachable = true;
  contacts = new Set();
  watched = new Set();
  /** Every address that clients opened. */
  opened = [];
  /** Hosts at which nobody answers. */
  dead = [];

  /** The status that the user chose. It survives reconnects. */
  status = "online";

  constructor(user = "anna") {
    this.user = user;
    const node = this;
    this.WebSocket = class {
      constructor(url) {
        node.opened.push(url);
        queueMicrotask(() => node.#accept(this, new URL(url).host));
      }

      send(text) {
        node.#hear(this, text);
      }

      close() {
        node.sockets.delete(this);
      }

      say(frame) {
        this.onmessage({ data: JSON.stringify(frame) });
      }
    };
  }

  addConversation(conv, count, fields = {}) {
    const one = new FakeConversation(conv, fields);
    this.conversations.set(conv, one);
    for (let seq = 1; seq <= count; ++seq)
      one.say("ben", `text ${seq}`);
    return one;
  }

  /** Adds the group "g" of anna, its owner, and ben. Anna has read all. */
  addLunchGroup() {
    const group
      = this.addConversation("g", 0, { kind: "group", title: "Lunch" });
    group.people = new Map([["anna", "owner"], ["ben", "member"]]);
    group.say("ben", "When?");
    group.say("anna", "At noon");
    group.row.read = 2;
    return group;
  }

  /** Stores a message without sending an event. Returns the message. */
  append(conv, from, text, cid) {
    return this.conversations.get(conv).say(from, text, cid);
  }

  tell(frame) {
    for (const socket of this.sockets)
      socket.say(frame);
  }

  /** Sends an entry as an event. */
  tellEntry(entry) {
    this.tell({ ev: "message", ...entry });
  }

  /** Drops all connections, as if the node was killed. */
  drop(code = 1006) {
    const gone = [...this.sockets];
    this.sockets.clear();
    gone.forEach(socket => socket.onclose({ code }));
  }

  count(op) {
    return this.heard.filter(command => command.op === op).length;
  }

  /** The page of sync after a `hello` with `since`. A test may replace this
   * function. */
  firstPage({ since }) {
    return { ev: "sync", ...this.#sync({ since }) };
  }

  #accept(socket, host) {
    if (!this.reachable || this.dead.includes(host))
      return socket.onclose({ code: 1006 });
    this.sockets.add(socket);
    socket.onopen();
  }

  #hear(socket, text) {
    const frame = JSON.parse(text);
    for (const command of Array.isArray(frame) ? frame : [frame]) {
      this.heard.push(command);
      if (this.intercept(command, socket))
        continue;
      const ok = this.#answer(command);
      if (command.rid !== undefined)
        queueMicrotask(() => this.sockets.has(socket)
                             && socket.say({ re: command.rid, ok }));
      if (command.op === "hello" && command.since)
        queueMicrotask(() => this.sockets.has(socket)
                             && socket.say(this.firstPage(command)));
    }
  }

  #answer(command) {
    const one = this.conversations.get(command.conv);
    switch (command.op) {
      case "hello":
        this.status = command.status ?? this.status;
        return { user: this.user, session: "1", node: 1, ping_s: 25,
                 status: this.status,
                 limits: {}, resumed: command.since !== undefined };
      case "conv.list":
        return { conversations: [...this.conversations.values()].map(
          each => ({ ...each.rowFor(this.user), ...each.last() })) };
      case "conv.info":
        return one.rowFor(this.user);
      case "conv.members":
        return { conv: command.conv, members: [...one.people].map(
          ([user, role]) => ({ user, role, delivered: 0, read: 0,
                               status: "online", last_seen: 0 })) };
      case "msg.send":
        return this.#store(one, command);
      case "msg.history":
        return this.#history(one, command);
      case "conv.pins":
        return { conv: command.conv, messages: one?.pinned() ?? [],
                 more: false };
      case "sync":
        return this.#sync(command);
      default:
        return this.#tellPeople(command) ?? this.#enter(one, command) ?? {};
    }
  }

  #tellPeople({ op, user, users, conv, status, after = "", limit = 50 }) {
    const row = name => ({ user: name, status: "online", last_seen: 0 });
    switch (op) {
      case "presence.set":
        this.status = status;
        return {};
      case "profile.get":
        return { profiles: [] };
      case "block.list":
        return { users: [] };
      case "contact.add":
        this.contacts.add(user);
        return row(user);
      case "contact.remove":
        this.contacts.delete(user);
        return {};
      case "contact.list":
        return pageOf([...this.contacts].sort().filter(name => name > after)
          .map(row), limit);
      case "presence.get":
        return { presence: users.map(row) };
      case "presence.watch":
        (users ?? [conv]).forEach(name => this.watched.add(name));
        return { presence: users?.map(row) };
      case "presence.unwatch":
        (conv ? [conv] : users ?? [...this.watched])
          .forEach(name => this.watched.delete(name));
        return {};
      default:
        return null;
    }
  }

  #store(one, { cid, body, mentions }) {
    const { conv, seq, id, ts } = one.log.find(
      ({ cid: other }) => other === cid) ?? one.put(
      this.user, { cid, body, ...(mentions ? { mentions } : {}) });
    return { conv, seq, id, ts };
  }

  /** Commands that add an entry to the log. The event comes after the
   * answer. */
  #enter(one, { op, conv, seq, body, reaction, on, members, role, ...what }) {
    const me = this.user;
    const entry = {
      "msg.edit": () => one.edit(me, seq, body.text),
      "msg.delete": () => one.erase(me, seq),
      "msg.react": () => one.react(me, seq, reaction, on),
      "msg.pin": () => one.pin(me, seq, on),
      "conv.join": () => one.add(me, [me]),
      "conv.leave": () => one.remove(me, [me]),
      "conv.add": () => one.add(me, members),
      "conv.remove": () => one.remove(me, members),
      "conv.update": () => role ? one.giveRole(me, members, role)
        : one.update(me, what),
    }[op]?.();
    if (!entry)
      return null;
    queueMicrotask(() => queueMicrotask(() => this.tellEntry(entry)));
    return { conv, changed: true, seq: entry.seq, id: entry.id, ts: entry.ts };
  }

  #history(one, { before = Infinity, after, limit = 50 }) {
    return after === undefined ? one.pageBefore(before, limit)
      : one.pageAfter(after, limit);
  }

  /** Returns rows in the order of their ids. A full page names its last row in
   * `next`. */
  #sync({ since, after = "" }) {
    if (Object.keys(since).length > SINCE_MAX)
      throw new Error("`since` names too many");
    const conversations = [];
    const gone = Object.keys(since).filter(
      conv => !this.conversations.has(conv));
    for (const conv of [...this.conversations.keys()].sort()) {
      if (conv <= after)
        continue;
      if (conversations.length === SYNC_ROWS)
        return { conversations, more: true, gone,
                 next: conversations.at(-1).conv };
      const one = this.conversations.get(conv);
      const head = one.log.length;
      // A seq beyond the head comes from another log, so it is ignored.
      const known = since[conv] <= head ? since[conv] : undefined;
      const { more, ...page } = known === undefined
        ? one.pageBefore(Infinity, SYNC_ENTRIES)
        : one.pageAfter(known, SYNC_ENTRIES);
      if (since[conv] !== head)
        conversations.push({ ...one.rowFor(this.user), ...page, complete: !more });
    }
    return { conversations, more: false, ...(gone.length ? { gone } : {}) };
  }
}
