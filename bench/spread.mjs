// Measures inter-node traffic and CPU time per message, with each user connected to a random node. Uses the
// cluster and client helpers of the process tests. scripts/bench/spread.sh runs it.
//
// Usage: node spread.mjs RESULTS NODES SECONDS SHAPE...
// A SHAPE is `idle`, or PAIRSxBYTES such as 128x1000. Each one prints a line,
// and writes RESULTS/spread-SHAPE-NODES.json.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "../tests/process/lib/client.mjs";
import { Cluster } from "../tests/process/lib/cluster.mjs";
import { figures } from "../tests/process/lib/traffic/chatters.mjs";
import { Crowd } from "../tests/process/lib/traffic/crowd.mjs";
import { linkBytes } from "../tests/process/lib/traffic/link_bytes.mjs";
import { Random } from "../tests/process/lib/traffic/random.mjs";
import { parallel, rest, until } from "../tests/process/lib/wait.mjs";

const WINDOW = 256; // messages in flight
const TICK_US = 10000; // the unit of CPU times in /proc

const [results, count, seconds, ...shapes] = process.argv.slice(2);
const random = new Random(1); // every run places the users in the same way
const crowd = new Crowd();
let cluster;

function serverCpuUs() {
  return cluster.nodes.reduce((sum, { pid }) => {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
    return sum + (Number(fields[11]) + Number(fields[12])) * TICK_US;
  }, 0);
}

/// Returns what the nodes and this process have used while `work` ran.
async function measure(work) {
  const [bytes, cpu, own] = [linkBytes(cluster), serverCpuUs(), process.cpuUsage()];
  const began = performance.now();
  await work();
  const us = (performance.now() - began) * 1000;
  const { user, system } = process.cpuUsage(own);
  return { us, cpuUs: serverCpuUs() - cpu, bytes: linkBytes(cluster) - bytes, ownShare: (user + system) / us };
}

async function idle() {
  const { us, cpuUs } = await measure(() => rest(seconds * 1000));
  const percent = (100 * cpuUs) / us / count;
  console.log(`${count} nodes, idle: each uses ${percent.toFixed(1)} % of a core`);
  return { cpu_percent_per_node: percent };
}

/// Connects two users. Adds each message's latency in ms to `times`.
async function openPair(name, times) {
  const nodes = [random.pick(cluster.nodes), random.pick(cluster.nodes)];
  const users = await Promise.all(nodes.map((node, i) => Client.open(node, crowd.account(`${name}-${i}`))));
  const { conv } = await users[0].ask("conv.create", { kind: "direct", members: [users[1].user] });
  await users[0].send(conv, "hello"); // the first message costs more
  await users[1].hears(conv, 1);
  for (const client of users)
    client
      .when(
        "the end of the run",
        () => {
          for (const { from, body } of client.events.splice(0))
            if (body?.sent && from !== client.user) times.push(performance.now() - body.sent);
        },
        3600000,
      )
      .catch(() => {}); // `talk` notices missing messages
  return { conv, users };
}

async function talk(shape) {
  const [pairCount, bytes] = shape.split("x").map(Number);
  const times = [];
  const pairs = await parallel(Array(pairCount).fill(), 32, (_, i) => openPair(`p${shape}-${i}`, times));
  const text = "x".repeat(bytes);
  let sends = 0;
  const used = await measure(async () => {
    const end = performance.now() + seconds * 1000;
    await parallel(Array(WINDOW).fill(), WINDOW, async () => {
      while (performance.now() < end) {
        const { conv, users } = pairs[sends % pairCount];
        await random.pick(users).ask("msg.send", { conv, cid: `${++sends}`, body: { text, sent: performance.now() } });
      }
    });
    await until(
      () => `${sends} deliveries, not ${times.length}`,
      () => times.length === sends,
    );
  });
  for (const client of pairs.flatMap(({ users }) => users)) client.terminate();
  const result = {
    sends,
    acks_per_s: (sends / used.us) * 1e6,
    link_bytes_per_send: used.bytes / sends,
    delivery_ms: figures(times),
    server: { cpu_us_per_unit: used.cpuUs / sends },
    generator: { cpu_share: used.ownShare },
  };
  console.log(
    `${count} nodes, ${pairCount} pairs, ${bytes} bytes: ${Math.round(
      result.link_bytes_per_send,
    )} bytes between nodes and ${Math.round(result.server.cpu_us_per_unit)} us of CPU per message; ${Math.round(
      result.acks_per_s,
    )} messages per second; generator ${Math.round(100 * used.ownShare)} % of a core`,
  );
  return result;
}

try {
  cluster = await Cluster.start(Number(count), { args: crowd.args });
  await cluster.leadersPlaced();
  for (const shape of shapes)
    writeFileSync(
      join(results, `spread-${shape}-${count}.json`),
      JSON.stringify(shape === "idle" ? await idle() : await talk(shape)),
    );
} finally {
  crowd.remove();
  await cluster?.remove();
}
