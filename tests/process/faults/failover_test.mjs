// Kills and freezes nodes under load. Every acknowledged message must be stored exactly once and in
// the same order everywhere, clients must soon be able to write again, and nodes must still shut
// down promptly. The first test measures the throughput of three nodes (figure F5 of
// docs/internals/scaling.md) with the build under test. `./dev bench --sockets` measures a release
// build.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { promptMs } from "../lib/node.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { parallel, rest } from "../lib/wait.mjs";

// The failover time limit, for a sanitizer build on a busy machine. The design target is 3000 ms;
// each test prints its measured time.
const writableMs = 20000;

let cluster;

before(async () => {
  const begin = Date.now();
  cluster = await Cluster.start(3);
  console.log(`cluster of 3: settled ${Date.now() - begin} ms after the start`);
});
after(() => cluster?.remove());

/// Returns the node that leads the most Raft groups, and how many it leads.
async function topLeader() {
  const { nodes } = await cluster.settled();
  const { node, leaders } = nodes.reduce((a, b) => (b.leaders > a.leaders ? b : a));
  assert(leaders > 0, JSON.stringify(nodes));
  return { victim: cluster.nodes.find(one => one.number === node), leaders };
}

test("three nodes store every message of many senders", async () => {
  const [first] = cluster.nodes;
  const file = join(first.data, "load.json");
  const { code, text } = await caucus(
    "load",
    "--url",
    first.http.replace("http", "ws"),
    "--scenario",
    "send",
    "--connections",
    "32",
    "--window",
    "256",
    "--seconds",
    "2",
    "--json",
    file,
  );
  assert.equal(code, 0, text);
  const found = JSON.parse(readFileSync(file, "utf8"));
  console.log(
    `F5: ${Math.round(found.acks_per_s)} durable sends a second on three nodes,` +
      ` p99 ${(found.ack.p99_us / 1000).toFixed(0)} ms with 256 in flight`,
  );
  assert(found.good, text);
  assert(found.expected > 0);
  // `delivered` may be low, because the node skips events for a slow client and sends only the latest
  // seq. `found.good` still proves that no message was lost, because all are read back.
  assert(found.delivered > 0);
});

test("kill -9 of the node that leads the most Raft groups", async () => {
  const { victim, leaders } = await topLeader();
  const traffic = await Traffic.begin(cluster);
  try {
    await rest(1000);
    const killed = performance.now();
    await victim.kill();
    const took = Math.round(await traffic.everyoneWrites(killed));
    console.log(`F6: writable again after ${took} ms ` + `(kill -9 of the leader of ${leaders} groups)`);
    assert(took < writableMs);
    await rest(1000);
    await victim.up();
    await cluster.settled();
    console.log(`F6: ${await traffic.end(cluster)}`);
  } finally {
    await traffic.close();
  }
});

test("a node freezes for 10 s and continues", async () => {
  const { victim, leaders } = await topLeader();
  const traffic = await Traffic.begin(cluster);
  try {
    const stopped = performance.now();
    process.kill(victim.pid, "SIGSTOP");
    let took;
    try {
      took = Math.round(await traffic.everyoneWrites(stopped));
      await rest(Math.max(0, 10000 - (performance.now() - stopped)));
    } finally {
      process.kill(victim.pid, "SIGCONT");
    }
    console.log(`SIGSTOP: writable again after ${took} ms ` + `(leader of ${leaders} groups)`);
    assert(took < writableMs);
    await cluster.settled();
    await traffic.everyoneWrites();
    console.log(`SIGSTOP: ${await traffic.end(cluster)}`);
  } finally {
    await traffic.close();
  }
});

const body = "x".repeat(8000);
/// How long the test writes while a node is frozen. Shorter than the timeout after which a cluster link
/// stops sending to an unresponsive peer.
const writingMs = 2500;
const stopMs = 20000; // measured: 3 s while other tests ran

/// Returns the size in bytes of the largest TCP send queue among the connections between `ports`.
function mostQueued(ports) {
  const rows = readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .slice(1)
    .filter(row => row !== "")
    .map(row => row.trim().split(/\s+/));
  const port = address => parseInt(address.split(":")[1], 16);
  return Math.max(
    0,
    ...rows
      .filter(([, here, there]) => ports.has(port(here)) || ports.has(port(there)))
      .map(row => parseInt(row[4].split(":")[0], 16)),
  );
}

function clusterPorts(cluster) {
  return new Set(cluster.nodes.map(node => Number(/msg=cluster_port address=\S+:(\d+)/.exec(node.said)[1])));
}

/// Creates many group chats, so that the frozen node has replicas of many shards with new messages.
async function makeGroups(node, count) {
  const account = (await node.accounts("ann"))[0];
  const client = await Client.open(node, account);
  const convs = await parallel(
    Array.from({ length: count }),
    8,
    async (_, i) => (await client.ask("conv.create", { kind: "group", title: `g${i}`, members: [] })).conv,
  );
  return { client, convs };
}

/// Sends messages for `ms`. Returns their number and the peak size of a TCP send queue. The queue
/// is sampled throughout, because the node may have closed the connection by the end.
async function writeFor(ms, client, convs, ports) {
  const end = Date.now() + ms;
  let sent = 0;
  let queued = 0;
  const look = setInterval(() => {
    queued = Math.max(queued, mostQueued(ports));
  }, 100);
  await parallel(convs, convs.length, async conv => {
    for (; Date.now() < end; ++sent)
      await client.send(conv, body).catch(error => {
        // A retryable error is expected if the frozen node led the conversation's shard.
        if (!error.retry) throw error;
      });
  }).finally(() => clearInterval(look));
  return { sent, queued };
}

test("nodes stop in time although another node is frozen and reads nothing", async () => {
  const [asked, other, still] = cluster.nodes;
  const { client, convs } = await makeGroups(asked, 30);
  process.kill(still.pid, "SIGSTOP");
  try {
    const { sent, queued } = await writeFor(writingMs, client, convs, clusterPorts(cluster));
    client.terminate();
    const took = await Promise.all([asked, other].map(node => node.stop()));
    console.log(
      `beside a peer that stands still: ${sent} messages, ${queued} bytes in one socket, stopped after ${took} ms`,
    );
    assert(sent > 0 && queued > 0);
    assert(Math.max(...took) < stopMs);
  } finally {
    process.kill(still.pid, "SIGCONT");
  }
  await Promise.all([asked, other].map(node => node.up()));
  await cluster.settled();
});

test("a node stops in time, whatever state the others are in", async () => {
  const [first, second, third] = cluster.nodes;
  const stops = async (node, what) => {
    const ms = await node.stop();
    console.log(`stop of node ${node.number}, ${what}: ${ms} ms`);
    assert(ms < promptMs, `${what}: it took ${ms} ms`);
  };
  await stops(first, "the others are there");
  await first.up();
  await cluster.settled();
  process.kill(second.pid, "SIGSTOP");
  try {
    await stops(first, "one stands still");
  } finally {
    process.kill(second.pid, "SIGCONT");
  }
  await first.up();
  await cluster.settled();
  await second.kill();
  await stops(first, "one is dead");
  await stops(third, "nobody is there");
});
