// Several nodes on one machine find each other and work as one service.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { readAll } from "../lib/log.mjs";
import { freePort, promptMs } from "../lib/node.mjs";
import { parallel, until } from "../lib/wait.mjs";

describe("three nodes that find each other by multicast", () => {
  let cluster, accounts, conv;

  before(async () => {
    const begin = Date.now();
    cluster = new Cluster();
    // Start all nodes at once, so that a joining node may be up before the node that bootstraps the
    // cluster (`begins`).
    for (const begins of [false, true, false]) await cluster.launch({ begins });
    await cluster.ready();
    console.log(`cluster of 3: ready ${Date.now() - begin} ms after the start`);
    await cluster.balanced();
  });
  after(() => cluster?.remove());

  test("are one cluster, and each has its own number", () => {
    const ids = new Set(cluster.nodes.map(node => node.cluster));
    assert.equal(ids.size, 1);
    assert.deepEqual(cluster.nodes.map(node => node.number).sort(), [0, 1, 2]);
  });

  test("know the accounts that were created on other nodes", async () => {
    accounts = [];
    for (const [i, node] of cluster.nodes.entries()) {
      await node.register(`user${i}`);
      const other = cluster.nodes[(i + 1) % 3];
      accounts.push(await other.login(`user${i}`));
    }
    const again = await cluster.nodes[2].post("/api/v1/register", { user: "user0", password: "another password" });
    assert.equal(again.status, 409);
  });

  test("deliver a conversation to clients of different nodes", async () => {
    const clients = await parallel(cluster.nodes, 3, (node, i) => Client.open(node, accounts[i]));
    ({ conv } = await clients[0].ask("conv.create", { kind: "group", members: ["user1", "user2"], title: "all" }));
    for (const client of clients.slice(1))
      await client.event("conv.added", e => e.ev === "conv.added" && e.conv === conv);
    const count = 60;
    await parallel(Array(count).fill(), 6, (_, i) => clients[i % 3].send(conv, `${i}`));
    for (const client of clients) {
      const heard = await client.hears(conv, count);
      assert.deepEqual(
        heard.map(m => m.seq),
        Array.from({ length: count }, (_, i) => i + 1),
      );
      assert.deepEqual(heard, clients[0].messages(conv));
    }
    const { seq } = await clients[0].send(conv, "the last");
    await clients[2].ask("mark.read", { conv, seq });
    await clients[0].event(
      "a mark of another node's user",
      e => e.ev === "mark" && e.user === "user2" && e.read === seq,
    );
    await Promise.all(clients.map(client => client.close()));
  });

  test("know who is online on other nodes", async () => {
    const [first, second, third] = cluster.nodes;
    const watcher = await Client.open(first, accounts[0]);
    const { conv } = await watcher.ask("conv.create", { kind: "direct", members: ["user1"] });
    await watcher.send(conv, "hello"); // from now on both users see the conversation
    const status = async wanted =>
      watcher.event(`user1 ${wanted}`, e => e.ev === "presence" && e.user === "user1" && e.status === wanted);
    const at = () => watcher.events.length;
    const one = await Client.open(second, accounts[1]);
    await until("user1 to have the conversation", async () =>
      (await one.ask("conv.list", {})).conversations.some(row => row.conv === conv),
    );
    // user1 may still be online from the previous test, in which case connecting produces no
    // presence event.
    await one.ask("presence.set", { status: "away" });
    await status("away");
    const other = await Client.open(third, accounts[1]);
    const before = at();
    await one.close();
    // The second connection keeps user1 online, so the watcher must see no "offline" before "busy". A
    // newly elected shard leader may send the same status twice.
    await other.ask("presence.set", { status: "busy" });
    await status("busy");
    assert.match(
      watcher.events
        .slice(before)
        .filter(e => e.ev === "presence" && e.user === "user1")
        .map(e => e.status)
        .join(),
      /^(away,)*busy(,busy)*$/,
    );
    await other.close();
    await status("offline");
    await watcher.close();
  });

  test("keep all messages and their numbers when all nodes restart", async () => {
    const numbers = cluster.nodes.map(node => node.number);
    const cluster0 = cluster.nodes[0].cluster;
    await Promise.all(cluster.nodes.map(node => node.stop()));
    const begin = Date.now();
    cluster.nodes.forEach(node => node.launch());
    await cluster.ready();
    console.log(`cluster of 3: ready ${Date.now() - begin} ms after a restart`);
    assert.deepEqual(
      cluster.nodes.map(node => node.number),
      numbers,
    );
    const logs = await parallel(cluster.nodes, 3, async (node, i) => {
      assert.equal(node.cluster, cluster0);
      const client = await Client.open(node, accounts[i]);
      const log = await readAll(client, conv);
      await client.close();
      return log.check();
    });
    assert.equal(logs[0].length, 61);
    assert.deepEqual(logs[1], logs[0]);
    assert.deepEqual(logs[2], logs[0]);
    const client = await Client.open(cluster.nodes[1], accounts[1]);
    assert.equal((await client.send(conv, "after it")).seq, 62);
    await client.close();
  });
});

test("three nodes find each other by DNS", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  const links = `127.0.0.1:${await freePort()}`;
  // Use a host name instead of an IP address. With --discovery-dns, multicast is off.
  const args = ["--discovery-dns", `localhost:${links.split(":")[1]}`];
  for (const begins of [true, false, false]) await cluster.launch({ begins, args, ...(begins ? { links } : {}) });
  await cluster.ready();
  assert.equal(new Set(cluster.nodes.map(node => node.cluster)).size, 1);
  assert.deepEqual(cluster.nodes.map(node => node.number).sort(), [0, 1, 2]);
  await until("the map to have all three", async () => {
    const { nodes } = await cluster.status();
    return nodes.filter(one => one.state === "active").length === 3;
  });
});

test("a node that waits for a cluster can be stopped", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  const node = await cluster.launch();
  await until("it to look for a cluster", () => /msg=looking_for_cluster/.test(node.said));
  const took = await node.stop();
  assert(took < promptMs, `it took ${took} ms`);
});

test("a node whose cluster port is taken exits before it joins the cluster", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  const other = createServer();
  other.listen(0, "127.0.0.1");
  await once(other, "listening");
  t.after(() => other.close());
  const first = await cluster.launch({ begins: true });
  await cluster.ready();
  const members = async () => (await cluster.status(first)).nodes.map(one => one.node);
  await until("the first node to be written down", async () => (await members()).length > 0);
  const node = await cluster.launch({ links: `127.0.0.1:${other.address().port}` });
  await until("it to end and say why", () => !node.alive && /caucusd: cannot listen on/.test(node.said));
  assert.doesNotMatch(node.said, /msg=joined/);
  assert.deepEqual(await members(), [first.number]);
});

test("clusters with different names stay separate", async t => {
  const clusters = [new Cluster(), new Cluster()];
  t.after(() => Promise.all(clusters.map(cluster => cluster.remove())));
  const [a, b] = await Promise.all(clusters.map(cluster => cluster.launch({ begins: true })));
  await Promise.all([a.ready(), b.ready()]);
  assert.notEqual(a.cluster, b.cluster);
  await a.register("ann");
  const { status } = await b.post("/api/v1/login", { user: "ann", password: "correct horse battery" });
  assert.equal(status, 401);
});
