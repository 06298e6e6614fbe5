// Nodes are lost, or killed while they receive replicas, under load. No acknowledged message may be
// lost, and every Raft group must have all its replicas at the end.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster, moveMs } from "../lib/cluster.mjs";
import { SlowDisks } from "../lib/faults/slow_disk.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { removeDead, settled, underLoad } from "../lib/traffic/under_load.mjs";
import { parallel, until } from "../lib/wait.mjs";

/// Restarts a removed node with its old data directory. The node must detect its removal and exit.
async function comesBack(node) {
  const begin = Date.now();
  node.launch();
  await node.ends();
  assert.match(node.said, /msg=removed reason="the cluster has removed this node/);
  console.log(`node ${node.number} was gone ${Date.now() - begin} ms later`);
}

/// Writes more than `limits::small_move_entries_max` Raft log entries to most shards. Smaller shards
/// are exempt from the limit on concurrent shard moves, and would all move at once.
async function fillShards(node) {
  const { user } = await node.register("filler");
  const client = await Client.connect(node);
  await client.ask("hello", { token: await addKey(node, "filling"), device: "test" });
  await parallel(Array(64).fill(), 16, async (_, i) => {
    const { conv } = await client.ask("conv.create", { as: user, kind: "group", title: `${i}`, members: [] });
    for (let n = 0; n < 17; ++n) await client.ask("msg.send", { as: user, conv, cid: `${n}`, body: {} });
  });
  await client.close();
}

test("the surviving nodes share the leaders, and a wiped node replaces its old identity at once", () =>
  underLoad("wipe", 3, async cluster => {
    const [, victim] = cluster.nodes;
    await victim.kill();
    await until(
      "the survivors to lead half each",
      async () => (await cluster.status()).nodes.filter(one => one.leaders >= 32).length === 2,
    );
    const replaced = victim.number;
    rmSync(victim.data, { recursive: true });
    await victim.up();
    await settled(cluster, "wipe", 3);
    const stateOfReplaced = async () => (await cluster.status()).nodes.find(one => one.node === replaced)?.state;
    await until("the old identity to leave the node list", async () => !(await stateOfReplaced()));
    await cluster.operate(replaced, "remove");
    await until("the old identity to be locked out", async () => (await stateOfReplaced()) === "removed");
  }));

test("a zone fails, its replicas are rebuilt elsewhere, and it returns with its old disks", async t => {
  const cluster = new Cluster();
  let traffic;
  t.after(async () => {
    await traffic?.close();
    await cluster.remove();
  });
  for (const [i, zone] of [..."aabbc"].entries())
    await cluster.launch({ begins: i === 0, args: ["--zone", zone, "--replace-after", "2s"] });
  await cluster.ready();
  await settled(cluster, "three zones", 5);
  traffic = await Traffic.begin(cluster, { users: 3 });
  // Zone "a" has the leader of the control group (the Raft group for cluster metadata), and two of its
  // five voters.
  const zone = cluster.nodes.slice(0, 2);
  const numbers = zone.map(node => node.number);
  await Promise.all(zone.map(node => node.kill()));
  await settled(cluster, "without the zone", 3);
  assert.deepEqual(
    (await cluster.status()).nodes.map(one => one.replicas),
    [65, 65, 65],
  );

  await Promise.all(zone.map(node => node.up()));
  await settled(cluster, "with the zone", 5);
  const back = (await cluster.status()).nodes.filter(one => numbers.includes(one.node));
  assert.deepEqual(
    back.map(one => one.replicas),
    [33, 33],
  );
  await traffic.everyoneWrites();
  await traffic.end(cluster);
});

test("a removed node detects its removal even if it waits for others to connect", async () => {
  const cluster = await Cluster.start(3);
  try {
    const [victim] = cluster.nodes;
    // The victim must be node 0, which only accepts connections from its peers and never dials them.
    assert.equal(victim.number, 0);
    await victim.kill();
    await removeDead(cluster, 0);
    await comesBack(victim);
  } finally {
    await cluster.remove();
  }
});

test("a new node survives two kills while it receives replicas", t =>
  underLoad("kill while copying", 3, async cluster => {
    await fillShards(cluster.nodes[0]);
    const disks = new SlowDisks();
    t.after(() => disks.remove());
    const fresh = await cluster.launch({ wrap: disks.wrap("fresh") });
    let seen = { replicas: 0 };
    for (let kills = 0; kills < 2; ++kills) {
      await fresh.ready();
      // Slow the disk down, or the new node could receive all its replicas between two status updates,
      // which are 2 s apart.
      disks.slow("fresh", 500);
      const before = seen.replicas;
      await until(
        () => `more replicas: ${JSON.stringify(seen)}`,
        async () => {
          const { nodes } = await cluster.status();
          seen = nodes.find(one => one.node === fresh.number) ?? seen;
          return seen.replicas > before;
        },
        { ms: moveMs },
      );
      await fresh.kill();
      console.log(`killed with ${seen.replicas} of ${seen.placed} replicas`);
      assert(seen.replicas < seen.placed, "the kill came too late");
      disks.repair("fresh");
      fresh.launch();
    }
    await fresh.ready();
    await settled(cluster, "kill while copying", 4);
  }));
