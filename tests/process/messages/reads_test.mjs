// Tests follower reads of conversation history. A read must never be older than what the client has
// seen, must work while the leader is frozen, and must be linearizable on request.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { group, hears, history, told as entriesOf } from "../lib/entries.mjs";
import { parallel, rest, until } from "../lib/wait.mjs";

let cluster;
let clients; // one client for each node; all are members of every conversation
let convs; // enough conversations that every node is the leader for some

before(async () => {
  cluster = await Cluster.start(3);
  const accounts = await cluster.nodes[0].accounts("ann", "bob", "cat");
  clients = await Promise.all(cluster.nodes.map((node, i) => Client.open(node, accounts[i])));
  convs = await parallel(
    Array.from({ length: 24 }),
    6,
    async (_, i) =>
      (await clients[0].ask("conv.create", { kind: "group", title: `${i}`, members: ["bob", "cat"] })).conv,
  );
  await parallel(convs, 6, conv => clients[0].send(conv, "first"));
});
after(async () => {
  for (const client of clients ?? []) client.terminate();
  await cluster?.remove();
});

const newest = async (client, conv, more = {}) =>
  (await client.ask("msg.history", { conv, limit: 1, ...more })).messages.at(-1)?.seq ?? 0;

/// The newest seq that the client has got as an event.
const told = (client, conv) => client.messages(conv).reduce((most, { seq }) => Math.max(most, seq), 0);

/// Sends a message, retrying during a leader change. Returns its seq.
const sendAtLast = (client, conv, cid = randomUUID()) =>
  until(`an acknowledgement in ${conv}`, async () => {
    try {
      return (await client.send(conv, "meanwhile", { cid })).seq;
    } catch (error) {
      if (!error.retry) throw error;
      return null;
    }
  });

/// Counts the history reads that a node served locally, and the reads that it forwarded.
async function reads(node) {
  const [here, passed] = await node.counters("histories_read_here", "histories_passed");
  return { here, passed };
}

test("clients of different nodes see the same log", async () => {
  const [ann, bob, cat] = clients;
  const convs = await Promise.all(Array.from({ length: 12 }, () => group(ann, ["bob", "cat"]))); // enough that every node leads some
  await Promise.all(
    convs.map(async conv => {
      await bob.send(conv, "hello");
      await bob.ask("msg.edit", { conv, seq: 1, body: { text: "Hello" } });
      await cat.ask("msg.react", { conv, seq: 1, reaction: "+1" });
      await ann.ask("conv.update", { conv, title: "t" });
      await ann.ask("conv.remove", { conv, members: ["cat"] });
      await ann.send(conv, "without cat");
      await hears(bob, conv, 6);
      await hears(cat, conv, 5);
      await cat.event("conv.removed", e => e.ev === "conv.removed" && e.conv === conv);
    }),
  );
  for (const conv of convs) {
    const log = await history(ann, conv);
    assert.equal(log.length, 6);
    assert.deepEqual(entriesOf(bob, conv).slice(1), log.slice(1));
    assert.deepEqual(entriesOf(cat, conv).slice(1), log.slice(1, 5));
    assert.deepEqual(log[0].body, { text: "Hello" });
    assert.equal(cat.messages(conv).length, 1);
  }
});

test("a client always reads its own messages and all that it has received", async () => {
  const [conv] = convs;
  const before = await Promise.all(cluster.nodes.map(reads));
  await Promise.all(
    clients.map(async (client, who) => {
      let known = 0;
      for (let round = 0; round < 8; ++round) {
        await rest(30 * who); // so that sometimes two clients write at the same time
        known = Math.max(known, (await client.send(conv, `${round}`)).seq);
        for (let i = 0; i < 25; ++i) {
          known = Math.max(known, told(client, conv));
          const found = await newest(client, conv);
          assert(found >= known, `${client.user}: ${found} after ${known}`);
          known = found;
        }
      }
    }),
  );
  const shares = await parallel(cluster.nodes, 3, async (node, i) => {
    const now = await reads(node);
    const here = now.here - before[i].here;
    // During a leader change, one request may be counted more than once.
    assert(here + now.passed - before[i].passed >= 200);
    return `${here}/200`;
  });
  console.log("histories that each node answered itself, a write every 25: " + shares.join(", "));
});

test("every node serves reads locally once it has the last commit", async () => {
  const [conv] = convs;
  const { seq } = await clients[0].send(conv, "the last one");
  await parallel(cluster.nodes, 3, async (node, i) => {
    await until(`node ${i} answers itself`, async () => {
      const { here } = await reads(node);
      assert.equal(await newest(clients[i], conv, { seen: seq }), seq);
      return (await reads(node)).here > here;
    });
    // On a busy machine, a follower occasionally has to forward a read to the leader.
    await until(`node ${i} answers 50 times in a row`, async () => {
      const before = await reads(node);
      for (let k = 0; k < 50; ++k) assert.equal(await newest(clients[i], conv), seq);
      const now = await reads(node);
      return now.here - before.here === 50 && now.passed === before.passed;
    });
  });
});

test("a linearizable history has every message that any node acknowledged", async () => {
  await parallel(convs.slice(0, 12), 4, async (conv, i) => {
    for (let round = 0; round < 3; ++round) {
      const { seq } = await clients[(i + round) % 3].send(conv, `${round}`);
      const found = await Promise.all(clients.map(client => newest(client, conv, { linearizable: true })));
      assert.deepEqual(found, [seq, seq, seq]);
    }
  });
});

test("a history with `seen` has the message that was seen at another node", async () => {
  await parallel(convs.slice(0, 12), 4, async (conv, i) => {
    const { seq } = await clients[i % 3].send(conv, "over there");
    for (const client of clients) assert.equal(await newest(client, conv, { seen: seq }), seq);
  });
});

test(
  "a conversation can be read while its leader is frozen, and the frozen node " + "returns nothing old afterwards",
  async () => {
    const heads = new Map(
      await parallel(convs, 3, async conv => [conv, await newest(clients[0], conv, { linearizable: true })]),
    );
    await Promise.all(
      clients.map(client => parallel(convs, 3, conv => newest(client, conv, { seen: heads.get(conv) }))),
    );
    const [victim] = cluster.nodes;
    process.kill(victim.pid, "SIGSTOP");
    try {
      const begin = performance.now();
      for (const client of clients.slice(1))
        await parallel(convs, 3, async conv => assert.equal(await newest(client, conv), heads.get(conv)));
      const took = Math.round(performance.now() - begin);
      console.log(`${2 * convs.length} histories in ${took} ms ` + "beside a node that stands still");
      const acks = await parallel(convs, 6, async conv => [conv, await sendAtLast(clients[1], conv)]);
      // Start three linearizable reads while the node is still frozen.
      const asked = clients
        .slice(0, 1)
        .flatMap(client => acks.slice(0, 3).map(([conv]) => newest(client, conv, { linearizable: true })));
      process.kill(victim.pid, "SIGCONT");
      assert.deepEqual(
        await Promise.all(asked),
        acks.slice(0, 3).map(([, seq]) => seq),
      );
      await parallel(acks, 3, async ([conv, seq]) =>
        assert.equal(await newest(clients[0], conv, { linearizable: true }), seq),
      );
    } finally {
      process.kill(victim.pid, "SIGCONT");
    }
  },
);
