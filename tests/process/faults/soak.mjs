// ./dev soak: injects random faults into six nodes in three zones, while clients connect,
// disconnect, send, edit and read. No operator repairs anything. The checks are:
// - Before and after each fault, every connection has its messages and correct presence.
// - After each fault, SDK clients on two devices match the server's state.
// - After every few faults, no acknowledged message is missing.
// - Readers of streamed messages verify each chunk.
// - Other clients upload, search and delete. At the end, every acknowledged file is read back.
// - `status` and `upgrade check` are accurate throughout: see health_checks.mjs.
// - A scrub runs during each fault, and never raises an alarm.
// - At the end, all messages are read again, and every shard has a replica in each zone.
//
// Usage: CAUCUSD=PATH node soak.mjs MINUTES [SEED]
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { scrub } from "../lib/damage.mjs";
import { HealthChecks } from "../lib/faults/health_checks.mjs";
import { Network } from "../lib/faults/network.mjs";
import { ZonedCluster, machineFaults, networkFaults, zones } from "../lib/faults/zoned_cluster.mjs";
import { readAll } from "../lib/log.mjs";
import { shardOf } from "../lib/shards.mjs";
import { adminToken, mint } from "../lib/token.mjs";
import { Devices } from "../lib/traffic/devices.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { Sharers } from "../lib/traffic/sharers.mjs";
import { Streamers } from "../lib/traffic/streamers.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { Visitors } from "../lib/traffic/visitors.mjs";
import { rest, until } from "../lib/wait.mjs";

const faultsPerRound = 4; // few, so that the checks after each round stay fast
const writerPauseMs = 40; // leaves two cores enough CPU for snapshot transfers
const writableMs = 30000; // how soon after a fault writes must succeed again, on a busy machine
// The quiet time before each fault. A fault makes clients resynchronise, which would hide an event lost
// earlier.
const calmMs = 2000;

const minutes = Number(process.argv[2]);
const random = new Random(process.argv[3] && Number(process.argv[3]));
const begin = Date.now();
const end = begin + minutes * 60000;

const cluster = new ZonedCluster();
const finished = []; // { user, conv, hash } of conversations that no longer change
const unplayed = []; // faults not yet injected in this cycle
let visitors, devices, health;

function say(text) {
  const seconds = Math.round((Date.now() - begin) / 1000);
  console.log(`${String(Math.floor(seconds / 60)).padStart(3)}:${String(seconds % 60).padStart(2, "0")} ${text}`);
}

/// Picks a random fault. Every fault is used once before any is repeated.
function drawFault() {
  if (unplayed.length === 0)
    unplayed.push(...Object.values({ ...machineFaults, ...(cluster.network && networkFaults) }));
  return unplayed.splice(random.below(unplayed.length), 1)[0];
}

async function hashHistory(user, conv) {
  const node = random.pick(cluster.nodes);
  const client = await Client.open(node, mint(node, user));
  await client.ask("msg.history", { conv, limit: 1, linearizable: true });
  const messages = (await readAll(client, conv)).inOrder();
  client.terminate();
  return createHash("sha256").update(JSON.stringify(messages)).digest("hex");
}

async function noteFinished(user, convs) {
  for (const conv of convs) finished.push({ user, conv, hash: await hashHistory(user, conv) });
}

/// Creates two conversations in every shard. The first, returned in `markers` as { conv, seq }, holds one
/// message that is later used to locate the shard's replicas. The second, returned in `spares`, is for the
/// health checks to write to.
async function markShards() {
  const [node] = cluster.nodes;
  const { shards } = await cluster.status();
  await node.register("marker");
  const client = await Client.open(node, mint(node, "marker"));
  const markers = new Map();
  const spares = new Map();
  while (spares.size < shards) {
    const { conv } = await client.ask("conv.create", { kind: "group", title: "marker", members: [] });
    if (markers.has(shardOf(conv))) spares.set(shardOf(conv), conv);
    else markers.set(shardOf(conv), { conv, seq: (await client.send(conv, "first")).seq });
  }
  client.terminate();
  await noteFinished(
    "marker",
    [...markers.values()].map(({ conv }) => conv),
  );
  return { markers: [...markers.values()], spares: [...spares.values()] };
}

/// Compares each shard's actual voters with the zones in which this script started the nodes, without
/// relying on the shard placement or the health that the cluster reports.
async function checkCopies(markers) {
  const [node] = cluster.nodes;
  const zoneOf = number => cluster.nodes.find(other => other.number === number)?.zone;
  for (const { conv, seq } of markers) {
    let body; // on a busy machine, a replica may be more than 3 s behind for a moment
    await until(
      () => `ready replicas: ${JSON.stringify(body)}`,
      async () => {
        ({ body } = await call(node, adminToken(node), "GET", `admin/deliveries/${conv}/${seq}`));
        return body.replicas?.every(voter => voter.state === "ready");
      },
    );
    assert.deepEqual(body.replicas.map(voter => zoneOf(voter.node)).sort(), zones, JSON.stringify(body));
  }
}

/// No injected fault damages data, so every alarm is a false one.
function checkScrubs() {
  const alarm = /.*msg=(database_corrupt|replica_differs|replicas_disagree|upload_damaged|index_failed).*/;
  for (const node of cluster.nodes) assert.equal(alarm.exec(node.said)?.[0], undefined);
}

async function round() {
  const traffic = await Traffic.begin(cluster, { pause: writerPauseMs });
  try {
    for (let i = 0; i === 0 || (i < faultsPerRound && Date.now() < end); ++i) {
      const fault = drawFault();
      const stay = random.below(8000);
      const nodeToStop = random.pick(cluster.nodes);
      devices.start();
      await rest(calmMs);
      await visitors.check();
      const [scrubber] = cluster.alive;
      assert.equal((await call(scrubber, adminToken(scrubber), "POST", "admin/scrub")).status, 200);
      const from = performance.now();
      const [what, heal] = await fault(cluster, random, health);
      say(what);
      const took = await traffic.everyoneWrites(from, writableMs);
      const [wasStopped] = await Promise.all([health.stopIfAllowed(nodeToStop, writableMs), rest(stay)]);
      if (wasStopped) say(`  upgrade check passed, and all shards were writable without node ${nodeToStop.number}`);
      await heal();
      const healed = performance.now();
      await cluster.whole();
      const recoverySeconds = Math.round((performance.now() - healed) / 1000);
      await traffic.everyoneWrites(healed, writableMs);
      say(`  writes resumed after ${Math.round(took)} ms; fully replicated ${recoverySeconds} s after the fault ended`);
      await visitors.check();
      await devices.check();
      health.check();
      checkScrubs();
    }
    say(await traffic.end(cluster));
    await noteFinished(traffic.accounts[0].user, traffic.convs);
  } finally {
    await traffic.close();
  }
}

let interruption; // after SIGINT or SIGTERM: a promise that removes the cluster and exits
for (const signal of ["SIGINT", "SIGTERM"])
  process.once(signal, () => {
    interruption ??= cluster.remove().finally(() => process.exit(130));
  });

console.log(`seed ${random.seed}: ./dev soak ${minutes} --seed ${random.seed}`);
let code = 0;
try {
  const problem = Network.problem();
  if (problem) say(`no network faults, because ${problem}`);
  process.env.TEST_CORES ??= "8"; // for several appliers and pushers
  await cluster.found({ hasNetwork: !problem });
  say(`${cluster.nodes.length} nodes in ${zones.length} zones are ready`);
  const { markers, spares } = await markShards();
  health = new HealthChecks(cluster, "marker", spares);
  await until("upgrade check to allow a stop", () => health.stopIfAllowed(cluster.nodes[0], writableMs));
  await cluster.whole();
  visitors = await Visitors.begin(cluster, random.fork());
  const sharers = await Sharers.begin(cluster, random.fork());
  const streamers = await Streamers.begin(cluster, random.fork());
  devices = await Devices.begin(cluster, random.fork());
  do {
    await round();
    await Promise.all([sharers.check(), streamers.check()]);
  } while (Date.now() < end);
  devices.close();
  say(await health.end());
  say(`the SDK clients matched the server's state throughout ${devices.acted} actions`);
  say(await sharers.end());
  say(await streamers.end());
  for (const { user, conv, hash } of finished)
    assert.equal(await hashHistory(user, conv), hash, `${conv} has changed since its round`);
  await cluster.whole();
  await checkCopies(markers);
  const scrubbed = await scrub(cluster.nodes[0], "--allow-remote");
  assert.equal(scrubbed.code, 0, scrubbed.text);
  // No injected fault restores an older disk state, so no node may have been isolated as rolled back.
  for (const node of cluster.nodes) assert.equal(/.*msg=(quarantined|link_refused).*/.exec(node.said)?.[0], undefined);
  say(`each of ${markers.length} shards has three replicas in three zones`);
  say(`${await visitors.close()} connections received every event, or were told to resync`);
  say("passed: no acknowledged message is lost, duplicated or out of order");
} catch (error) {
  await interruption; // nodes stopped by an interrupt are not a failure
  say(`FAILED with seed ${random.seed}: ${error.stack}`);
  code = 1;
}
await cluster.remove().catch(error => {
  say(`FAILED at the end, seed ${random.seed}: ${error.message}`);
  code = 1;
});
process.exit(code);
