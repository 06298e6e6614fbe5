// Slows down one node's disk under load. Other nodes must take over its leaderships, and keep them
// while the disk is slow.
import assert from "node:assert/strict";
import { test } from "node:test";
import { call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { SlowDisks } from "../lib/faults/slow_disk.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { rest, until } from "../lib/wait.mjs";

const firstSyncMs = 12000; // the delay of the first fsync, which exceeds the allowed message latency
const writableMs = 9000;
const syncMs = 5000; // the delay of each later fsync
const patience = 20000; // ms; long enough that no client tries another node
// How long the test watches the slow node. Longer than the cluster waits before it rebalances leaders.
const watchMs = 13000;

test("a leader whose fsync takes seconds transfers its leadership", async () => {
  const disks = new SlowDisks();
  const cluster = new Cluster();
  let traffic;
  try {
    for (const name of ["a", "b", "c"]) await cluster.launch({ begins: name === "a", wrap: disks.wrap(name) });
    await cluster.ready();
    const { nodes } = await cluster.balanced();
    const most = nodes.reduce((a, b) => (b.leaders > a.leaders ? b : a));
    assert(most.leaders > 0);
    const at = cluster.nodes.findIndex(node => node.number === most.node);
    const victim = cluster.nodes[at];
    const name = "abc"[at];
    const leaders = async () =>
      (await cluster.status(cluster.others(victim)[0])).nodes.find(one => one.node === victim.number).leaders;
    traffic = await Traffic.begin(cluster, { patience });

    const begin = performance.now();
    disks.slow(name, firstSyncMs);
    const took = Math.round(await traffic.everyoneWrites(begin));
    await until("it to lead nothing", async () => (await leaders()) === 0);
    disks.slow(name, syncMs);
    const slowest = Math.round(traffic.history.slowest(begin));
    console.log(
      `slow disk: writable again after ${took} ms, the slowest ` +
        `message took ${slowest} ms (leader of ${most.leaders} groups)`,
    );
    assert(took < writableMs && slowest < writableMs);
    await until(
      "the log to say why",
      () => /msg=disk_slow/.test(victim.said) && /msg=hand_over .*slow_disk/.test(victim.said),
    );

    await rest(watchMs);
    assert.equal(await leaders(), 0);
    assert(traffic.history.slowest(begin) < writableMs);
    disks.repair(name);
    console.log(`slow disk: ${await traffic.end(cluster)}`);
  } finally {
    for (const name of ["a", "b", "c"]) disks.repair(name);
    await traffic?.close();
    await cluster.remove();
    disks.remove();
  }
});

test("a single node whose syncs take 700 ms shows a warning that names the disk", async t => {
  const disks = new SlowDisks();
  const node = await Node.start({ wrap: disks.wrap("disk") });
  t.after(async () => {
    disks.remove();
    await node.remove();
  });
  const client = await Client.open(node, (await node.accounts("ann"))[0]);
  const { conv } = await client.ask("conv.create", { kind: "group", title: "notes", members: [] });
  const status = async () => (await call(node, adminToken(node), "GET", "admin/cluster")).body;

  disks.slow("disk", 700);
  const warned = await until("a warning", async () => {
    await client.send(conv, "hello");
    const seen = await status();
    return seen.problems.some(text => text.includes(`disk of ${node.data} is slow`)) && seen;
  });
  assert.equal(warned.health, "warning");
  assert(warned.nodes[0].sync_us >= 700000);

  // The warning ends although nobody sends.
  disks.repair("disk");
  client.terminate();
  await until("the warning to end", async () => !(await status()).problems.join().includes("disk of"), { pause: 500 });
});
