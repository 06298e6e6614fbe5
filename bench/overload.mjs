// Measures two well-behaved users (the bystander chat) on an overloaded node. Fails if their
// messages are rejected, or if their latency grows. scripts/bench/overload.sh runs it.
//
// Usage: node overload.mjs RESULTS SHAPE...
// A SHAPE is in `SHAPES`, or `failover`. Each writes RESULTS/overload-SHAPE.json.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Cluster } from "../tests/process/lib/cluster.mjs";
import { Node } from "../tests/process/lib/node.mjs";
import { Chatters, figures } from "../tests/process/lib/traffic/chatters.mjs";
import { parallel, rest, until } from "../tests/process/lib/wait.mjs";
import { Generator, UNLIMITED } from "./generator.mjs";
import { isSmokeTest, sized } from "./smoke.mjs";

const [CONNECTIONS, ROOM] = sized([2000, 3000], [64, 8]);
/// Workloads that keep sending despite `rate_limited` errors. A first run with `window` messages in flight measures the
/// capacity.
const SHAPES = {
  pairs: { window: 1024, options: ["--connections", CONNECTIONS, "--users", 64] },
  room: { window: 128, options: ["--scenario", "fanout", "--connections", ROOM, "--members", ROOM] },
  commands: { window: 1024, options: ["--connections", CONNECTIONS, "--users", CONNECTIONS] },
};
const TIMES_CAPACITY = 3;
const PEAK_SECONDS = sized(15, 1);
const OVERLOAD_SECONDS = sized(60, 1);
const FAILOVER_USERS = sized(9000, 300);
/// Latency in the last third of a run may be at most this multiple of that in the first third. A steadily growing queue
/// would give a factor of five.
const GROWTH_MAX = 2;
const NOISE_MS = 50;

const [results, ...shapes] = process.argv.slice(2);

/// Measures the message latency between two well-behaved users for `seconds`. Returns the percentiles, and in
/// `thirds` the median latency at the start, middle and end of the run.
async function timePair(pair, seconds) {
  const thirds = [];
  for (let i = 0; i < 3; ++i) {
    const from = pair.times.length;
    await rest((seconds * 1000) / 3);
    thirds.push(pair.times.slice(from));
  }
  const from = pair.times.length;
  await pair.end();
  thirds[2].push(...pair.times.slice(from));
  return { ...figures(thirds.flat()), thirds: thirds.map(times => figures(times).p50) };
}

async function loadNewNode(seconds, options) {
  const node = await Node.start({ args: UNLIMITED });
  try {
    const pair = await Chatters.begin(node, ...(await node.accounts("ann", "bob")));
    const load = (await Generator.of([node])).start("--seconds", seconds, ...options);
    await load.begun;
    const quiet_ms = await timePair(pair, seconds);
    const rss_bytes = node.rss();
    const { acks_per_s, deliveries_per_s, errors } = await load.report;
    return { acks_per_s, deliveries_per_s, refusals: errors, quiet_ms, rss_bytes };
  } finally {
    await node.remove();
  }
}

async function flood({ window, options }) {
  const peak = await loadNewNode(PEAK_SECONDS, [...options, "--window", window]);
  const rate = TIMES_CAPACITY * peak.acks_per_s;
  return {
    ...(await loadNewNode(OVERLOAD_SECONDS, [...options, "--rate", rate])),
    peak_deliveries_per_s: peak.deliveries_per_s,
  };
}

/// Kills one of three nodes under the load of simulated web clients. That node's users all reconnect at once.
async function failOver() {
  const cluster = await Cluster.start(3, { args: UNLIMITED });
  const [survivor, , victim] = cluster.nodes;
  const countConnections = async () =>
    (
      await parallel(cluster.alive, 3, async node => Number(/^caucus_connections (\d+)/m.exec(await node.metrics())[1]))
    ).reduce((a, b) => a + b);
  let load;
  try {
    await cluster.leadersPlaced();
    const users = await survivor.accounts("ann", "bob");
    load = (await Generator.of(cluster.nodes, { measured: [] })).start(
      "--scenario",
      "day",
      "--users",
      FAILOVER_USERS,
      "--seconds",
      3600,
    );
    await load.begun;
    const pair = await Chatters.begin(survivor, ...users);
    await victim.kill();
    const quiet_ms = await timePair(pair, OVERLOAD_SECONDS);
    await until(
      "the users to reconnect", // a few are always offline
      async () => (await countConnections()) > 0.95 * FAILOVER_USERS,
    );
    return { quiet_ms };
  } finally {
    await load?.stop();
    await cluster.remove();
  }
}

for (const shape of shapes) {
  const result = await (shape === "failover" ? failOver() : flood(SHAPES[shape]));
  const { max, thirds } = result.quiet_ms;
  console.log(`${shape}: bystander latency: max ${max} ms, median ${thirds.join(", ")} ms in each third of the run\n`);
  writeFileSync(join(results, `overload-${shape}.json`), JSON.stringify(result));
  assert(
    isSmokeTest || thirds[2] <= GROWTH_MAX * thirds[0] + NOISE_MS,
    "the latency of the bystander chat keeps growing",
  );
}
