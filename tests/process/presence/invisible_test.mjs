// Nobody may see an invisible user, not even for a moment: not while the user
// connects, not after kill -9 of a node, and not when leaders change.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node } from "../lib/node.mjs";
import { oneOfEachShard } from "../lib/shards.mjs";
import { mint } from "../lib/token.mjs";
import { parallel, until } from "../lib/wait.mjs";

/// The events from which a client could conclude that a user is online.
const signs = (client, user) =>
  client.events.filter(
    e =>
      (e.ev === "presence" && e.user === user && e.status !== "offline") ||
      (["typing", "mark"].includes(e.ev) && e.user === user) ||
      (e.ev === "presence.batch" && e.presence.some(row => row.user === user && row.status !== "offline")),
  );

/// Repeats a command while its shard has no leader.
const ask = (client, op, fields) =>
  until(`an answer to ${op}`, async () => {
    try {
      return await client.ask(op, fields);
    } catch (error) {
      if (!error.retry) throw error;
      return null;
    }
  });

describe("on one node", () => {
  let node, bob, group;
  const open = (name, hello) => Client.open(node, mint(node, name), hello);

  /// Queries Ann's status as Bob in every possible way. All earlier events arrive before the last
  /// response.
  async function nobodyIsSeen(lastSeen) {
    const rows = [
      ...(await bob.ask("contact.list")).contacts,
      ...(await bob.ask("presence.watch", { users: ["ann"] })).presence,
      ...(await bob.ask("conv.members", { conv: group })).members,
    ].filter(row => row.user === "ann");
    assert.equal(rows.length, 3);
    for (const row of rows) {
      assert.equal(row.status, "offline");
      assert.equal(row.last_seen, lastSeen);
    }
    assert.deepEqual(signs(bob, "ann"), []);
  }

  before(async () => {
    node = await Node.start();
    await parallel(["ann", "bob"], 2, name => node.register(name));
  });
  after(() => node?.remove());

  test("the status stays invisible over reconnects and a kill of the node", async () => {
    let ann = await open("ann");
    bob = await open("bob");
    assert.equal(ann.session.status, "online");
    await bob.ask("contact.add", { user: "ann" });
    group = (await bob.ask("conv.create", { kind: "group", title: "Tea", members: ["ann"] })).conv;
    await ann.ask("presence.set", { status: "invisible" });
    const [{ last_seen }] = (await bob.ask("contact.list")).contacts;
    await bob.close();
    // Kill the node right after it acknowledged the invisible status, with no later write. The status
    // must survive.
    await node.kill();
    await node.up();

    bob = await open("bob");
    await bob.ask("presence.watch", { conv: group });
    const { seq } = await bob.send(group, "Are you there?");
    for (let i = 0; i < 3; ++i) {
      ann = await open("ann");
      assert.equal(ann.session.status, "invisible");
      await ann.ask("typing", { conv: group, on: true });
      await ann.ask("mark.delivered", { conv: group, seq });
      await ann.ask("mark.read", { conv: group, seq });
      await nobodyIsSeen(last_seen);
      await ann.close();
    }
    const { members } = await bob.ask("conv.members", { conv: group });
    assert(members.find(row => row.user === "ann").read < seq);

    ann = await open("ann");
    const { conversations } = await ann.ask("conv.list");
    assert.equal(conversations.find(row => row.conv === group).unread, 0);
    await ann.ask("presence.set", { status: "away" });
    await bob.when("ann to be away", () => signs(bob, "ann").length > 0);
    await ann.close();
  });

  test("a user who connects as invisible is never seen online", async () => {
    await bob.when(
      "ann to be gone",
      () => bob.events.findLast(e => e.ev === "presence" && e.user === "ann")?.status === "offline",
    );
    bob.events.length = 0;
    const [{ last_seen }] = (await bob.ask("contact.list")).contacts;
    const ann = await open("ann", { status: "invisible" });
    assert.equal(ann.session.status, "invisible");
    await nobodyIsSeen(last_seen);
  });
});

test("a change of leaders makes no user visible", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  for (const begins of [true, false, false]) await cluster.launch({ begins });
  await cluster.ready();
  const [first, home, victim] = cluster.nodes;
  const names = oneOfEachShard("user").slice(0, 32);
  await Promise.all([cluster.balanced(), parallel(["watcher", ...names], 2, name => first.register(name))]);
  const watcher = await Client.open(home, mint(first, "watcher"));
  await parallel(names, 8, user => ask(watcher, "contact.add", { user }));
  const users = await parallel(names, 8, name => Client.open(home, mint(first, name), { status: "invisible" }));

  await victim.kill();
  // A response from each user's shard shows that its new leader has taken over.
  await parallel(users, 8, client => ask(client, "presence.set", { status: "invisible" }));
  await victim.up();
  await cluster.settled();
  await parallel(users, 8, client => ask(client, "presence.set", { status: "invisible" }));
  for (const { status } of (await ask(watcher, "contact.list")).contacts) assert.equal(status, "offline");
  for (const name of names) assert.deepEqual(signs(watcher, name), []);
  for (const client of [watcher, ...users]) client.terminate();
});
