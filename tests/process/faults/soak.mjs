// ./dev soak: random faults in a cluster of five nodes while clients write,
// change and read, and sessions come and go. Before and after each fault, checks
// that every session knows its messages and who is online. After every few
// faults, checks that nothing is lost.
// Others upload, search and delete. At the end, every confirmed file is read back.
// Others stream messages, and their readers check each piece.
// Others use the real client on two devices, whose pictures must be right after each fault.
// Usage: node soak.mjs MINUTES [SEED]; CAUCUSD is the path of the program.
import { existsSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { makeCerts } from "../lib/certs.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Network } from "../lib/faults/network.mjs";
import { binary } from "../lib/node.mjs";
import { Devices } from "../lib/traffic/devices.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { Sharers } from "../lib/traffic/sharers.mjs";
import { Streamers } from "../lib/traffic/streamers.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { Visitors } from "../lib/traffic/visitors.mjs";
import { parallel, rest } from "../lib/wait.mjs";

const count = 5;
const faultsPerRound = 4; // few, so that the checks after each round stay fast
const linkPort = 7685;
const writableMs = 30000; // ms after a fault, on a busy machine
const calmMs = 2000; // before a fault, whose `resync` would hide an earlier loss

const minutes = Number(process.argv[2]);
const random = new Random(process.argv[3] && Number(process.argv[3]));
const begin = Date.now();
const end = begin + minutes * 60000;

let cluster, network, certs, visitors, devices;

function say(text) {
  const seconds = Math.round((Date.now() - begin) / 1000);
  console.log(`${String(Math.floor(seconds / 60)).padStart(3)}:${
    String(seconds % 60).padStart(2, "0")} ${text}`);
}

async function start() {
  const problem = existsSync(join(dirname(binary), "caucus"))
    ? Network.problem() : "there is no caucus beside caucusd";
  if (problem) {
    say(`no network faults, because ${problem}`);
    cluster = await Cluster.start(count);
    return;
  }
  network = new Network(count);
  const hosts = Array.from({ length: count }, (_, i) => network.host(i));
  certs = makeCerts(hosts);
  cluster = new Cluster();
  for (const [i, host] of hosts.entries())
    await cluster.launch({ begins: i === 0, host, wrap: network.wrap(i),
      links: `${host}:${linkPort}`,
      args: ["--discovery-seed", `${hosts[0]}:${linkPort}`, ...certs.args] });
  await cluster.ready();
  await cluster.settled();
}

async function remove() {
  try {
    network?.heal();
    for (const node of cluster?.alive ?? []) process.kill(node.pid, "SIGCONT");
    await cluster?.remove();
  } finally {
    network?.remove();
    if (certs) rmSync(certs.dir, { recursive: true, force: true });
  }
}

const name = (i) => `node ${cluster.nodes[i].number ?? i}`;

/// Each function takes its random numbers before it waits for anything, so that
/// a seed always gives the same faults. Returns a description, and a function
/// that ends the fault.
const faults = {
  async kill() {
    const i = random.below(count);
    await cluster.nodes[i].kill();
    return [`kill -9 of ${name(i)}`, () => cluster.nodes[i].up()];
  },
  async killAll() {
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await parallel(cluster.nodes, count, (node) => node.up());
    return ["kill -9 of all nodes at once, and their start", () => {}];
  },
  async killMost() {
    const spared = random.below(count);
    const victims = cluster.nodes.filter((_, i) => i !== spared);
    await Promise.all(victims.map((node) => node.kill()));
    // A shard has three replicas, so only one node may stay away.
    await parallel(victims.slice(1), count, (node) => node.up());
    return [`kill -9 of all but ${name(spared)}, and the start of all but one`,
      () => victims[0].up()];
  },
  async freeze() {
    const i = random.below(count);
    const { pid } = cluster.nodes[i];
    process.kill(pid, "SIGSTOP");
    return [`${name(i)} is frozen`, () => process.kill(pid, "SIGCONT")];
  },
  async restart() {
    const i = random.below(count);
    await cluster.nodes[i].stop();
    return [`stop of ${name(i)}`, () => cluster.nodes[i].up()];
  },
  async cut() {
    const one = random.below(count);
    const other = (one + 1 + random.below(count - 1)) % count;
    const alone = random.chance(0.5);
    const oneWay = random.chance(0.3);
    for (let i = 0; i < count; ++i) {
      if (i === one || (!alone && i !== other)) continue;
      network.cut(one, i);
      if (!oneWay) network.cut(i, one);
    }
    return [`${name(one)} is cut off from ${alone ? "all" : name(other)}${
      oneWay ? ", one way" : ""}`, () => network.heal()];
  },
};

async function round() {
  const kinds = Object.keys(faults).filter((kind) => kind !== "cut" || network);
  const traffic = await Traffic.begin(cluster, { pause: 10 });
  try {
    for (let i = 0; i < faultsPerRound && Date.now() < end; ++i) {
      const kind = random.pick(kinds);
      const stay = random.below(8000);
      devices.start();
      await rest(calmMs);
      await visitors.check();
      const from = performance.now();
      const [what, heal] = await faults[kind]();
      const took = await traffic.everyoneWrites(from, writableMs);
      await rest(stay);
      await heal();
      const healed = performance.now();
      await cluster.settled();
      await traffic.everyoneWrites(healed, writableMs);
      say(`${what}: clients could write again after ${Math.round(took)} ms`);
      await visitors.check();
      await devices.check();
    }
    say(await traffic.end(cluster));
  } finally {
    await traffic.close();
  }
}

for (const signal of ["SIGINT", "SIGTERM"])
  process.once(signal, () => remove().finally(() => process.exit(130)));

console.log(`seed ${random.seed}: ./dev soak ${minutes} --seed ${random.seed}`);
let code = 0;
try {
  await start();
  say(`${count} nodes are ready`);
  visitors = await Visitors.begin(cluster, random.fork());
  const sharers = await Sharers.begin(cluster, random.fork());
  const streamers = await Streamers.begin(cluster, random.fork());
  devices = await Devices.begin(cluster, random.fork());
  do {
    await round();
    await Promise.all([sharers.check(), streamers.check()]);
  } while (Date.now() < end);
  await cluster.leadersPlaced();
  devices.close();
  say(`no device kept a wrong picture in ${devices.acted} actions`);
  say(await sharers.end());
  say(await streamers.end());
  say(`passed: nothing that was acknowledged is lost, doubled or out of order; ${
    await visitors.close()} sessions came and went, and missed nothing silently`);
} catch (error) {
  say(`FAILED with seed ${random.seed}: ${error.stack}`);
  code = 1;
}
await remove().catch((error) => {
  say(`FAILED at the end, seed ${random.seed}: ${error.message}`);
  code = 1;
});
process.exit(code);
