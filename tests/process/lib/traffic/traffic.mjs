// Puts load on a cluster during a test, and checks afterwards that the consistency guarantees held.
import assert from "node:assert/strict";
import { Client } from "../client.mjs";
import { History, check } from "./history.mjs";
import { readAll } from "../log.mjs";
import { mint } from "../token.mjs";
import { Reader } from "./reader.mjs";
import { Roamer } from "./roamer.mjs";
import { longMs, parallel, rest, until, within } from "../wait.mjs";

const convCount = 12; // enough that every node of a small cluster is the leader for some conversation

/// The default pause of a writer after its message number `n`, in ms. A test
/// that runs longer than 10 s mostly waits for replicas to move, and the full rate
/// would take CPU from the other tests. Pass `pause` to keep one rate throughout.
const usualPause = n => (n < 100 ? 100 : 400);

export class Traffic {
  history = new History();
  #over = false;
  #readers = [];

  /// Creates `count` users, and groups that contain all of them. Each group has a writer, and each
  /// user has a reader. User i starts on node i of `nodes()`. Each message is padded with `bytes`
  /// bytes.
  ///
  /// A writer waits `pause` ms between a response and its next message. After `patience` ms without
  /// a response, the writer tries another node, because its node may be frozen. This timeout adds
  /// to the measured unavailability. Readers wait at least 5 s.
  static async begin(
    cluster,
    { users: count = cluster.nodes.length, bytes = 0, pause, patience = 2000, nodes = () => cluster.nodes } = {},
  ) {
    const traffic = new Traffic();
    traffic.pause = pause;
    traffic.more = bytes > 0 ? { more: "x".repeat(bytes) } : {};
    const [node] = cluster.alive;
    const users = Array.from({ length: count }, (_, i) => `user${i}-${Date.now()}`);
    await parallel(users, 8, user => node.register(user));
    traffic.accounts = users.map(user => mint(node, user));
    traffic.writers = traffic.accounts.map((account, i) => new Roamer(account, nodes, { first: i, patience }));
    traffic.convs = await parallel(
      Array(convCount).fill(),
      4,
      async (_, i) =>
        (await traffic.writers[0].ask("conv.create", { kind: "group", title: `${i}`, members: users })).conv,
    );
    traffic.#readers = traffic.accounts.map(
      (account, i) => new Reader(traffic.history, account, nodes, { first: i, patience: Math.max(patience, 5000) }),
    );
    traffic.writing = Promise.all(traffic.convs.map((conv, i) => traffic.#write(conv, i)));
    traffic.writing.catch(() => {}); // `end` reports the error
    await traffic.everyoneWrites();
    return traffic;
  }

  /// All clients: one for each writer, one for each reader.
  get roamers() {
    return [...this.writers, ...this.#readers.map(reader => reader.roamer)];
  }

  /// Waits until each conversation has acknowledged a message that was sent
  /// after `from`. Returns the ms that the slowest one took.
  async everyoneWrites(from = performance.now(), ms = longMs) {
    const stuck = () =>
      [...this.history.recoveries(from)].filter(([, took]) => took === Infinity).map(([conv]) => conv);
    return until(
      () => `writes to ${stuck()}`,
      () => {
        const took = this.history.recovery(from);
        return took < Infinity ? took : null;
      },
      { ms },
    );
  }

  async #write(conv, worker) {
    const i = worker % this.writers.length;
    for (let n = 0; !this.#over; ++n) {
      const cid = `${worker}-${n}`;
      const body = { text: cid, ...this.more };
      const record = this.history.invoked(this.accounts[i].user, conv, cid, body);
      const ack = await this.writers[i].ask("msg.send", { conv, cid, body });
      this.history.acknowledged(record, ack);
      await this.#change(conv, i, ack.seq, n);
      await rest(this.pause ?? usualPause(n));
    }
  }

  /// Edits, reacts to or deletes every other message, or sets typing or presence. These commands
  /// are sent without an idempotency key, and a node may read a stale attempt from its socket long
  /// after a retry succeeded. The stale attempt could undo a newer change, so no message is changed
  /// twice.
  async #change(conv, i, target, n) {
    const writer = this.writers[i];
    const done = async (op, ev, more) => {
      const record = this.history.changing(this.accounts[i].user, conv, { ev, target, ...more });
      this.history.acknowledged(record, await writer.ask(op, { conv, seq: target, ...more }));
    };
    if (n % 10 === 1) await done("msg.edit", "message.edited", { body: { text: `edit of ${target}` } });
    if (n % 10 === 3) await done("msg.react", "message.reaction", { reaction: "+1" });
    if (n % 10 === 5) await done("msg.delete", "message.deleted");
    if (n % 10 === 7) await writer.ask("typing", { conv, on: n % 20 === 7 });
    if (n % 10 === 9) await writer.ask("presence.set", { status: n % 20 === 9 ? "away" : "online" });
  }

  /// Stops the writers and checks every running node. Returns a one-line summary.
  async end(cluster) {
    this.#over = true;
    try {
      await within(2 * longMs, "the writers to end", this.writing);
      const heads = await this.#heads(cluster.alive);
      for (const reader of this.#readers) await reader.knows(heads);
      await this.close(); // so that no read position moves during the checks
      check(this.history, await this.#finals(cluster.alive));
    } finally {
      await this.close();
    }
    assert(this.history.ackCount > convCount, "it wrote next to nothing");
    const count = ev =>
      this.history.sessions.reduce((sum, { events }) => sum + events.filter(event => event.ev === ev).length, 0);
    if (this.history.ackCount > 40 * convCount)
      for (const ev of ["typing", "presence", "mark", "message.edited", "message.reaction", "message.deleted"])
        assert(count(ev) > 0, `no client received a ${ev} event`);
    return (
      `${cluster.alive.length} nodes agree on ${this.history.ackCount} acknowledged messages and ` +
      `${this.history.changes.length} changes; maximum latency ${Math.round(this.history.slowest())} ms; ` +
      `${count("typing")} typing and ${count("presence")} presence events`
    );
  }

  async close() {
    this.#over = true;
    this.writers.forEach(writer => writer.close());
    await Promise.all(this.#readers.map(reader => reader.close()));
  }

  /// Returns the newest seq of each conversation. Fails if the nodes disagree.
  /// Call it after the last write.
  async #heads(nodes) {
    const heads = new Map();
    await Promise.all(
      nodes.map(async node => {
        const client = await Client.open(node, this.accounts[0]);
        await parallel(this.convs, 4, async conv => {
          const page = await client.ask("msg.history", { conv, limit: 1, linearizable: true });
          const head = page.to_seq;
          assert.equal(heads.get(conv) ?? head, head, "two truths of a head");
          heads.set(conv, head);
        });
        client.terminate();
      }),
    );
    return heads;
  }

  /// Returns what each node stores. Waits until all have equally many messages,
  /// because followers learn of the last commit a little later.
  async #finals(nodes) {
    let finals, sizes;
    await until(
      () => `all nodes to know all messages: ${sizes.join("; ")}`,
      async () => {
        finals = await Promise.all(nodes.map(node => this.#final(node)));
        sizes = finals.map(({ convs }) => this.convs.map(conv => convs.get(conv).messages.length).join());
        return new Set(sizes).size === 1;
      },
      { pause: 300 },
    );
    return finals;
  }

  async #final(node) {
    const client = await Client.open(node, this.accounts[0]);
    const convs = new Map();
    await parallel(this.convs, 2, async conv => {
      const messages = (await readAll(client, conv)).inOrder();
      const { members } = await client.ask("conv.members", { conv });
      convs.set(conv, { messages, marks: members });
    });
    client.terminate();
    return { node: node.http, convs };
  }
}
