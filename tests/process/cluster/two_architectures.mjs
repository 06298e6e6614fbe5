// ./dev check arm64: tests that the disk and wire formats are the same on x86-64 and on arm64,
// where `char` is unsigned. The arm64 binary runs under QEMU.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node, binary } from "../lib/node.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { longMs, until } from "../lib/wait.mjs";

// The preloaded library that makes password hashing cheap is built only for x86-64.
const x86 = { program: binary, wrap: [], realHashes: true };
const arm64 = { ...x86, program: process.env.CAUCUSD_ARM64, wrap: ["qemu-aarch64", "-cpu", "cortex-a72"] };

test("each architecture opens the data directory in which the other one was killed", async t => {
  const node = await Node.start(x86);
  t.after(() => node.remove());
  const [ann] = await node.accounts("ann");
  let client = await Client.open(node, ann);
  const { conv } = await client.ask("conv.create", { kind: "group", title: "Café", members: [] });
  const history = () => client.ask("msg.history", { conv, limit: 10 });
  for (const [word, next] of [
    ["Grüße", arm64],
    ["東京都", x86],
  ]) {
    const message = { conv, cid: word, body: { text: `${word} 🎉`, size: -1.5 } };
    const ack = await client.ask("msg.send", message);
    const isFound = async () => (await client.ask("msg.search", { text: word })).messages.length === 1;
    await until("the search index", isFound);
    const stored = await history();
    client.terminate();
    await node.kill();
    await Object.assign(node, next).up();
    await node.login("ann"); // verifies the stored password hash
    client = await Client.open(node, ann); // the token from before the restart must still work
    assert.deepEqual(await client.ask("msg.send", message), ack);
    assert.deepEqual(await history(), stored);
    await until("the search index", isFound);
  }
  client.terminate();
});

test("an arm64 node joins x86-64 nodes, leads shards and outlives one of them", async t => {
  const cluster = await Cluster.start(2);
  let traffic;
  t.after(async () => {
    await traffic?.close();
    await cluster.remove();
  });
  const [first] = cluster.nodes;
  traffic = await Traffic.begin(cluster, { pause: 500, patience: longMs });
  await cluster.launch(arm64);
  await cluster.ready();
  await cluster.balanced();
  await traffic.everyoneWrites();
  await first.kill(); // now every commit needs both architectures
  await traffic.everyoneWrites();
  await first.up();
  await cluster.settled();
  await traffic.end(cluster);
  for (const node of cluster.nodes) assert.doesNotMatch(node.said, /link_item_unknown|malformed/);
});
