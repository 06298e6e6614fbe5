// Nodes are lost, or killed while they receive replicas, under load. No
// acknowledged message may be lost, and every group must have all its replicas
// at the end.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster, moveMs } from "../lib/cluster.mjs";
import { SlowDisks } from "../lib/faults/slow_disk.mjs";
import { add, replace, settled, underLoad } from "../lib/traffic/under_load.mjs";
import { parallel, until } from "../lib/wait.mjs";

/// Restarts a replaced node with its old folder. It must learn that it is no
/// longer part of the cluster, and end.
async function comesBack(node) {
  const begin = Date.now();
  node.launch();
  await node.ends();
  assert.match(node.said, /msg=removed reason="the cluster has removed this node/);
  console.log(`node ${node.number} was gone ${Date.now() - begin} ms later`);
}

/// Gives most shards more than limits::small_move_entries_max entries, so that
/// they move a few at a time.
async function fillShards(node) {
  const { user } = await node.register("filler");
  const client = await Client.connect(node);
  await client.ask("hello", { token: await addKey(node, "filling"), device: "test" });
  await parallel(Array(64).fill(), 16, async (_, i) => {
    const { conv } = await client.ask("conv.create",
      { as: user, kind: "group", title: `${i}`, members: [] });
    for (let n = 0; n < 17; ++n)
      await client.ask("msg.send", { as: user, conv, cid: `${n}`, body: {} });
  });
  await client.close();
}

test("a lost node is replaced by a new one", () =>
  underLoad("replace", 3, async (cluster, traffic) => {
    const [, victim] = cluster.nodes;
    const { number } = victim;
    const killed = performance.now();
    await victim.kill();
    cluster.leaveOut(victim);
    await traffic.everyoneWrites(killed);
    await add(cluster, 1);
    await replace(cluster, number);
    await settled(cluster, "replace", 3);
    await comesBack(victim);
    await victim.remove();
  }));

test("a replaced node learns of it even if it waits for others to connect", async () => {
  const cluster = await Cluster.start(3);
  try {
    const [victim] = cluster.nodes;
    // The other nodes connect to node 0, not the other way round.
    assert.equal(victim.number, 0);
    await victim.kill();
    await replace(cluster, 0);
    await comesBack(victim);
  } finally {
    await cluster.remove();
  }
});

test("a new node survives two kills while it receives replicas", (t) =>
  underLoad("kill while copying", 3, async (cluster) => {
    await fillShards(cluster.nodes[0]);
    const disks = new SlowDisks();
    t.after(() => disks.remove());
    const fresh = await cluster.launch({ wrap: disks.wrap("fresh") });
    let seen = { replicas: 0 };
    for (let kills = 0; kills < 2; ++kills) {
      await fresh.ready();
      // Nodes report every 2 s. With a fast disk, all replicas can arrive between
      // two reports.
      disks.slow("fresh", 500);
      const before = seen.replicas;
      await until(() => `more replicas: ${JSON.stringify(seen)}`, async () => {
        const { nodes } = await cluster.status();
        seen = nodes.find((one) => one.node === fresh.number) ?? seen;
        return seen.replicas > before;
      }, { ms: moveMs });
      await fresh.kill();
      console.log(`killed with ${seen.replicas} of ${seen.placed} replicas`);
      assert(seen.replicas < seen.placed, "the kill came too late");
      disks.mend("fresh");
      fresh.launch();
    }
    await fresh.ready();
    await settled(cluster, "kill while copying", 4);
  }));
