// Tests snapshot transfer. A node that lost its data directory needs a snapshot, because no Raft
// log has the oldest entries any more. Under load, the test kills first the receiver and then the
// sender in mid-transfer.
//
// The first node writes the data before the others join, because a single node keeps a shorter Raft
// log and has no replication overhead.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Bulk } from "../lib/traffic/bulk.mjs";
import { Cluster, moveMs } from "../lib/cluster.mjs";
import { shardOf } from "../lib/shards.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { add, removeDead, settled } from "../lib/traffic/under_load.mjs";
import { until } from "../lib/wait.mjs";

const mib = 1024 * 1024;
// Enough data to force a snapshot: a single node compacts its Raft log after 32 MiB, down to 1,024 entries.
const bulkBytes = 64 * mib;
// A snapshot chunk is slightly larger than 1 MiB, because it ends with a whole database row.
const leastChunks = Math.floor(bulkBytes / (1.02 * mib));

const sent = async node => (await node.counters("snapshot_chunks_sent"))[0];

/// Returns the snapshot counters of the new node `fresh` since its last start.
async function copied(fresh) {
  const [begun, chunks] = await fresh.counters("snapshots_begun", "snapshot_chunks_received");
  return { begun, chunks };
}

// Nodes are killed after this many snapshot chunks. Up to 32 chunks are sent per second, so with a higher number, the
// transfer could finish before the kill.
const someChunks = 15;

/// Kills `fresh` while it receives a snapshot, and restarts it. The node must restart the transfer,
/// or the later checks see no chunks. Returns the progress before the kill.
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

/// Kills the node that sends the snapshot to `fresh`, and restarts it. Returns the progress before
/// the kill.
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

/// Replaces a node with an empty node, which needs a snapshot.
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

test("a snapshot transfer survives the death of the receiver and of the sender", async () => {
  // Disable the rate limit, which would make a fast machine wait and resend many messages.
  const cluster = await Cluster.start(1, { args: ["--user-commands-per-second", "0"] });
  let traffic;
  try {
    traffic = await Traffic.begin(cluster, { users: 3, pause: 400 });
    const begin = Date.now();
    // Fill a shard that the simulated clients keep writing to.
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
