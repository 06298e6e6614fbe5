// A node that lost its folder copies a shard from another node, because no log
// has the oldest entries any more. Under load, the test kills first the
// receiver and then the sender in the middle of the copy.
//
// The first node writes the data while it is alone: its log is then short, and
// it need not send every message to two others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Bulk } from "../lib/traffic/bulk.mjs";
import { Cluster, moveMs } from "../lib/cluster.mjs";
import { shardOf } from "../lib/shards.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { add, removeDead, settled } from "../lib/traffic/under_load.mjs";
import { until } from "../lib/wait.mjs";

const mib = 1024 * 1024;
// A node that is alone cuts its log after 32 MiB, down to 1024 messages.
const bulkBytes = 64 * mib;
// Each chunk has 1 MiB of rows, plus the rest of its last row.
const leastChunks = Math.floor(bulkBytes / (1.02 * mib));

const sent = async node => (await node.counters("snapshot_chunks_sent"))[0];

/// The counters of `fresh` since its start.
async function copied(fresh) {
  const [begun, chunks] = await fresh.counters("snapshots_begun", "snapshot_chunks_received");
  return { begun, chunks };
}

// The kills come after so many chunks. Up to 32 are copied in a second, so a later
// moment could be missed on a busy machine.
const someChunks = 15;

/// Kills `fresh` while it copies, and restarts it. It must start the copy
/// again, or the later checks see no chunks. Returns what had been copied.
async function killReceiver(fresh) {
  const part = await until(
    "chunks to arrive",
    async () => {
      const part = await copied(fresh);
      return part.chunks >= someChunks ? part : null;
    },
    { ms: moveMs },
  );
  await fresh.kill();
  await fresh.up();
  return part;
}

/// Kills the node from which `fresh` copies, and restarts it. Returns what had
/// been copied.
async function killSender(others, fresh) {
  const before = await Promise.all(others.map(sent));
  const sender = await until(
    "a node to send chunks",
    async () => {
      const now = await Promise.all(others.map(sent));
      return others.find((_, i) => now[i] - before[i] >= someChunks);
    },
    { ms: moveMs },
  );
  await sender.kill();
  const part = await copied(fresh);
  assert(part.chunks < leastChunks, `too late, ${part.chunks} chunks were there`);
  await sender.up();
  return part;
}

/// Loses a node and lets a new one copy its data.
async function loseAndCopy(cluster) {
  const lost = cluster.nodes[2];
  const { number } = lost;
  await lost.kill();
  cluster.forget(lost);
  await removeDead(cluster, number);

  const begin = Date.now();
  const fresh = await cluster.launch();
  await fresh.ready();
  const first = await killReceiver(fresh);
  const second = await killSender(cluster.others(fresh), fresh);
  await settled(cluster, "copy", 3);
  const last = await copied(fresh);
  assert(last.chunks >= leastChunks, `${last.chunks} chunks`);
  console.log(
    `copy: ${Date.now() - begin} ms from the start of the node; ${first.chunks} chunks were there when it was killed, ${
      second.chunks
    } when the sender was, ${last.chunks} in the end; begun ${first.begun + last.begun} times`,
  );
}

test("a copy survives the death of the receiver and of the sender", async () => {
  // With the usual limit, a fast machine would wait, and send many messages twice.
  const cluster = await Cluster.start(1, { args: ["--user-commands-per-second", "0"] });
  let traffic;
  try {
    traffic = await Traffic.begin(cluster, { users: 3, pause: 400 });
    const begin = Date.now();
    // Fills a shard to which the traffic writes all the time.
    const bulk = await Bulk.fill(cluster.nodes[0], shardOf(traffic.convs[0]), bulkBytes);
    console.log(`copy: ${bulk.history.ackCount} messages, ${bulkBytes / mib} MiB, written in ${Date.now() - begin} ms`);
    await add(cluster, 2);
    await settled(cluster, "1 -> 3", 3);
    await loseAndCopy(cluster);
    await traffic.everyoneWrites();
    console.log(`copy: ${await traffic.end(cluster)}`);
    await bulk.prove(cluster.nodes);
  } finally {
    await traffic?.close();
    await cluster.remove();
  }
});
