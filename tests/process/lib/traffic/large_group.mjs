// Runs the life cycle of a large group on three nodes: members are added, messages are sent, the
// leader is killed, and the group is deleted. A test runs this at a small size, and a benchmark at
// a large size.
import assert from "node:assert/strict";
import { auditRecords } from "../audit.mjs";
import { addKey } from "../back_end.mjs";
import { Cluster, moveMs } from "../cluster.mjs";
import { oneOfEachShard, shardOf } from "../shards.mjs";
import { mint } from "../token.mjs";
import { parallel, until } from "../wait.mjs";
import { linkBytes } from "./link_bytes.mjs";
import { Listener } from "./listener.mjs";

const LARGE = "a:large";
const SIX = oneOfEachShard("a:six").find(conv => shardOf(conv) === shardOf(LARGE));
const PAIR = "a:pair";
const ADDED = 100; // the most members that one command can add (`limits::member_change_max`)
const COUNTED = 200; // the number of messages sent while network traffic is measured
const MESSAGES = 10; // sent to all members, both before and during the failover
const UNLIMITED = [
  "commands-per-second",
  "user-commands-per-second",
  "connections-per-address",
  "connects-per-second",
].flatMap(name => [`--${name}`, "0"]);

const range = (length, make = i => i) => Array.from({ length }, (_, i) => make(i));

class Run {
  figures = {};
  opened = [];
  #cids = 0;
  #sent = []; // the idempotency keys (`cid`) of the messages sent to the large group, by seq

  constructor(cluster, members) {
    this.cluster = cluster;
    this.names = range(members, i => `member-${i}`);
  }

  async time(name, work) {
    const began = performance.now();
    await work();
    this.figures[`${name}_ms`] = Math.round(performance.now() - began);
    console.log(`${name}: ${this.figures[`${name}_ms`]} ms`);
  }

  async open(user, options) {
    const { cluster } = this;
    let turn = this.opened.push(null);
    return (this.opened[turn - 1] = await Listener.open({
      ...mint(cluster.alive[0], user),
      pickNode: () => cluster.alive[turn++ % cluster.alive.length],
      ...options,
    }));
  }

  async send(sender, conv) {
    const cid = `${++this.#cids}`;
    const { seq } = await sender.ask("msg.send", { conv, cid, body: { text: "x".repeat(100) } });
    if (conv === LARGE) this.#sent[seq] = cid;
    return seq;
  }

  async fill() {
    const { cluster, names } = this;
    const token = await addKey(cluster.nodes[0], "shop");
    const services = await parallel(range(8), 8, () => this.open("shop", { token, pickNode: () => cluster.alive[0] }));
    const service = (this.service = services[0]);
    await this.time("create_users", () =>
      parallel([...names, "ann", "bob"], 800, (user, i) => services[i % services.length].ask("user.put", { user })),
    );
    await service.ask("conv.put", { conv: PAIR, members: ["ann", "bob"] });
    for (const conv of [SIX, LARGE]) await service.ask("conv.put", { conv, members: names.slice(0, 6) });
    await this.time("add_members", async () => {
      for (let i = 6; i < names.length; i += ADDED)
        await service.ask("conv.add", { conv: LARGE, members: names.slice(i, i + ADDED) });
      await until(
        "the group in the last member's list",
        async () => (await service.ask("conv.list", { as: names.at(-1) })).conversations.length,
        { ms: moveMs },
      );
    });
    assert.equal((await service.ask("conv.info", { conv: LARGE })).members, names.length);
  }

  async listen(users, conv) {
    const { head } = await this.service.ask("conv.info", { conv });
    this.#sent = [];
    return parallel(users, 100, user => this.open(user, { conv, after: head }));
  }

  /// Measures the node-to-node traffic that messages cause. The first message is included, to catch any
  /// one-time cost per member.
  async countBytes(conv) {
    const six = await this.listen(this.names.slice(0, 6), conv);
    const before = linkBytes(this.cluster);
    await parallel(range(COUNTED), 6, i => this.send(six[i % 6], conv));
    await until("all messages", () => six.every(({ cids }) => cids.length === COUNTED));
    const bytes = linkBytes(this.cluster) - before;
    six.forEach(listener => listener.close());
    return Math.round(bytes / COUNTED);
  }

  async timeCommands() {
    const ask = (op, fields) => () => this.service.ask(op, { conv: LARGE, ...fields });
    await this.time("leave", ask("conv.remove", { members: [this.names[1]] }));
    await this.time("join", ask("conv.add", { members: [this.names[1]] }));
    await this.time("page", ask("conv.members", { after: "member-5" }));
  }

  async expectAll(crowd) {
    const sent = Object.values(this.#sent);
    const behind = () => crowd.filter(({ cids }) => cids.length < sent.length).length;
    await until(
      () => `every message, but ${behind()} people lack some`,
      () => behind() === 0,
    );
    for (const { cids } of crowd) assert.deepEqual(cids, sent);
  }

  /// Measures the latency of two other users while the large group is active. They share this
  /// process with the group's clients, so the result is an upper bound.
  async talkBesidePair(crowd) {
    const [ann, bob] = [await this.open("ann"), await this.open("bob", { conv: PAIR })];
    this.figures.quiet_pair_max_ms = 0;
    for (let i = 0; i < MESSAGES; ++i) {
      const began = performance.now();
      await this.send(crowd[i], LARGE);
      const seq = await this.send(ann, PAIR);
      await until("the pair's message", () => bob.liveSeq === seq, { pause: 1 });
      this.figures.quiet_pair_max_ms = Math.max(this.figures.quiet_pair_max_ms, Math.round(performance.now() - began));
      await this.expectAll(crowd);
    }
  }

  /// Finds the leader through the `messages_stored` counter, which only the leader increments.
  async findLeader(sender) {
    const count = () => parallel(this.cluster.nodes, 3, async node => (await node.counters("messages_stored"))[0]);
    const before = await count();
    await this.send(sender, LARGE);
    return this.cluster.nodes[(await count()).findIndex((stored, i) => stored > before[i])];
  }

  async talkAcrossKill(crowd) {
    const leader = await this.findLeader(crowd[0]);
    await parallel(range(MESSAGES), 3, async i => {
      await this.send(crowd[i], LARGE);
      if (i === 0) await leader.kill();
    });
    await this.expectAll(crowd);
    // Clients that reconnected must have resubscribed. First wait for them all, because a listener
    // that received every message before the kill may still be reconnecting.
    await Promise.all(crowd.map(listener => listener.ask("conv.info", { conv: LARGE })));
    const seq = await this.send(crowd[0], LARGE);
    const missing = () => crowd.filter(({ liveSeq }) => liveSeq !== seq);
    await until(
      () =>
        `an event for ${missing().length} more listeners, of whom ${
          missing().filter(({ cids }) => cids.includes(this.#sent[seq])).length
        } have fetched the message`,
      () => missing().length === 0,
    );
  }

  async deleteGroup(crowd) {
    await this.service.ask("conv.delete", { conv: LARGE });
    await until("conv.removed", () => crowd.every(({ isRemoved }) => isRemoved), { ms: moveMs });
  }
}

/// Returns the measurements. Throws if a member misses a message, or if the large group causes more
/// than twice the cluster traffic of a group of six.
export async function runLargeGroup(members, online) {
  const cluster = await Cluster.start(3, { args: UNLIMITED });
  const run = new Run(cluster, members);
  try {
    // A new leader repeats the list updates in flight, which would count as the messages' traffic.
    await cluster.leadersPlaced();
    await run.fill();
    // Nodes copy each other's audit records in the background. A search makes them do that now.
    for (const node of cluster.nodes) await auditRecords(node, "--user", "ann");
    const bytes = { six: await run.countBytes(SIX), large: await run.countBytes(LARGE) };
    assert(bytes.six > 0 && bytes.large <= 2 * bytes.six, JSON.stringify(bytes));
    await run.timeCommands();
    const users = range(online, i => run.names[Math.floor((i * members) / online)]);
    let crowd;
    await run.time("connect", async () => (crowd = await run.listen(users, LARGE)));
    await run.time("talk", () => run.talkBesidePair(crowd));
    await run.time("kill", () => run.talkAcrossKill(crowd));
    await run.time("delete", () => run.deleteGroup(crowd));
    return { ...run.figures, link_bytes_per_send: bytes, got_every_message: crowd.length };
  } finally {
    run.opened.forEach(listener => listener?.close());
    await cluster.remove();
  }
}
