// An in-memory fake node. A test can make it drop responses and events, reject commands or
// disconnect at any point.

import { isDeepStrictEqual } from "node:util";

import { FakeConversation } from "./fake_conversation.mjs";

const SYNC_ENTRIES = 20;
const SYNC_ROWS = 40;

function pageOf(rows, limit) {
  const contacts = rows.slice(0, limit);
  return rows.length > limit ? { contacts, next: contacts.at(-1).user } : { contacts };
}

export class FakeNode {
  /** conv -> FakeConversation */
  conversations = new Map();
  /** Every command that clients sent, in order. */
  heard = [];
  /** The number of WebSocket frames that carried those commands. */
  frames = 0;
  sockets = new Set();
  /** Called with each command. If it returns true, the fake node does nothing
   * more with the command. */
  intercept = () => false;
  reachable = true;
  contacts = new Set();
  watched = new Set();
  /** Every URL that clients connected to. */
  opened = [];
  /** Hosts that are unreachable. */
  dead = [];
  /**
   * Maps each issued sync cursor to a snapshot of the conversation list, keyed by conversation id. Set
   * it to null to simulate a server without sync cursors.
   */
  cursors = new Map();

  /** The presence status that the user chose. It survives reconnects. */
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
    for (let seq = 1; seq <= count; ++seq) one.say("ben", `text ${seq}`);
    return one;
  }

  /** Adds the group "g" with anna as owner and ben as member. Anna has no unread messages. */
  addLunchGroup() {
    const group = this.addConversation("g", 0, { kind: "group", title: "Lunch" });
    group.users = new Map([
      ["anna", "owner"],
      ["ben", "member"],
    ]);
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
    for (const socket of this.sockets) socket.say(frame);
  }

  /** Sends a stored conversation event, such as a message or an edit, to the connected clients. */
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

  #accept(socket, host) {
    if (!this.reachable || this.dead.includes(host)) return socket.onclose({ code: 1006 });
    this.sockets.add(socket);
    socket.onopen();
  }

  #hear(socket, text) {
    const frame = JSON.parse(text);
    ++this.frames;
    for (const command of Array.isArray(frame) ? frame : [frame]) {
      this.heard.push(command);
      if (this.intercept(command, socket)) continue;
      const code =
        command.op === "sync" && !this.cursors.has(command.cursor)
          ? "cursor_expired"
          : command.op === "msg.history" && !this.conversations.has(command.conv) && "conv_not_found";
      const reply = code ? { err: { code } } : { ok: this.#respond(command) };
      if (command.rid !== undefined)
        queueMicrotask(() => this.sockets.has(socket) && socket.say({ re: command.rid, ...reply }));
    }
  }

  #respond(command) {
    const one = this.conversations.get(command.conv);
    switch (command.op) {
      case "hello":
        this.status = command.status ?? this.status;
        return { user: this.user, session: "1", node: 1, ping_s: 25, status: this.status, limits: {} };
      case "conv.list":
        return this.#list(command);
      case "conv.draft":
        one.draft = command.draft;
        return {};
      case "conv.info":
        return this.#rowOf(one);
      case "conv.members":
        return {
          conv: command.conv,
          members: [...one.users].map(([user, role]) => ({
            user,
            role,
            delivered: 0,
            read: 0,
            status: "online",
            last_seen: 0,
          })),
        };
      case "msg.send":
        return this.#store(one, command);
      case "msg.history":
        return this.#history(one, command);
      case "conv.pins":
        return { conv: command.conv, messages: one?.pinned() ?? [], more: false };
      case "sync":
        return this.#sync(command);
      default:
        return this.#tellUsers(command) ?? this.#enter(one, command) ?? {};
    }
  }

  #tellUsers({ op, user, users, conv, replaces, status, after = "", limit = 50 }) {
    const row = name => ({ user: name, status: "online", last_seen: 0 });
    switch (op) {
      case "presence.set":
        this.status = status;
        return {};
      case "session.set":
      case "notifications.get":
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
        return pageOf(
          [...this.contacts]
            .sort()
            .filter(name => name > after)
            .map(row),
          Math.min(limit, 100),
        );
      case "presence.get":
        return { presence: users.map(row) };
      case "presence.watch":
        this.watched.delete(replaces);
        (users ?? [conv]).forEach(name => this.watched.add(name));
        return { presence: users?.map(row) };
      case "presence.unwatch":
        (conv ? [conv] : (users ?? [...this.watched])).forEach(name => this.watched.delete(name));
        return {};
      default:
        return null;
    }
  }

  #store(one, { cid, body, mentions }) {
    const { conv, seq, id, ts } =
      one.log.find(({ cid: other }) => other === cid) ??
      one.put(this.user, { cid, body, ...(mentions ? { mentions } : {}) });
    return { conv, seq, id, ts };
  }

  /** Handles the commands that append an event to a conversation. Sends the response first, then the event. */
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
      "conv.update": () => (role ? one.giveRole(me, members, role) : one.update(me, what)),
    }[op]?.();
    if (!entry) return null;
    queueMicrotask(() => queueMicrotask(() => this.tellEntry(entry)));
    return { conv, changed: true, seq: entry.seq, id: entry.id, ts: entry.ts };
  }

  #history(one, { before = Infinity, after, limit = 50, entries }) {
    if (entries) {
      const page = one.pageAfter(after, limit);
      return { ...page, messages: one.log.slice(page.from_seq - 1, page.to_seq) };
    }
    return after === undefined ? one.pageBefore(before, limit) : one.pageAfter(after, limit);
  }

  #rowOf(one) {
    return { ...one.rowFor(this.user), ...one.last(), ...(one.draft && { draft: one.draft }) };
  }

  /** Returns the summaries of the conversations whose id sorts after `after`, in id order. */
  #rows(after = "") {
    return [...this.conversations.keys()]
      .sort()
      .filter(conv => conv > after)
      .map(conv => this.#rowOf(this.conversations.get(conv)));
  }

  #makeCursor() {
    const cursor = `cursor${this.heard.length}`;
    return this.cursors?.set(cursor, new Map(this.#rows().map(row => [row.conv, row]))) && cursor;
  }

  #list({ order, after, important, limit = 50 }) {
    const positionOf = row => (order ? `${9e15 - (row.last?.ts ?? 0)}:${row.conv}` : row.conv);
    const rows = this.#rows()
      .filter(row => positionOf(row) > (after ?? "") && (!important || row.unread > 0))
      .sort((a, b) => (positionOf(a) < positionOf(b) ? -1 : 1));
    let bytes = 0;
    const conversations = rows
      .slice(0, Math.min(limit, important ? 1000 : 100))
      .filter(row => (bytes += JSON.stringify(row).length) <= 512 * 1024);
    return {
      conversations,
      cursor: order && this.#makeCursor(),
      next: rows[conversations.length] && positionOf(conversations.at(-1)),
    };
  }

  #sync({ cursor, since = {}, after }) {
    const before = this.cursors.get(cursor);
    const rows = this.#rows(after).filter(row => !isDeepStrictEqual(row, before.get(row.conv)));
    const conversations = rows.slice(0, SYNC_ROWS).map(row => {
      const one = this.conversations.get(row.conv);
      const seen = since[row.conv] ?? before.get(row.conv)?.head;
      // If the client has seen a seq beyond the conversation's latest seq, ignore it and return the
      // newest messages.
      const { more, ...page } =
        seen <= row.head ? one.pageAfter(seen, SYNC_ENTRIES) : one.pageBefore(Infinity, SYNC_ENTRIES);
      return { ...row, ...page, complete: !more };
    });
    const more = rows.length > SYNC_ROWS;
    return {
      conversations,
      more,
      gone: [...before.keys()].filter(conv => !this.conversations.has(conv)),
      ...(more ? { cursor, next: conversations.at(-1).conv } : { cursor: this.#makeCursor() }),
    };
  }
}
