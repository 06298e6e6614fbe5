// Runs one shard at its share of ten million users. scripts/bench/shard.sh runs it, and explains the options.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { adminAt } from "../tests/process/lib/caucus.mjs";
import { Usage } from "../tests/process/lib/costs/usage.mjs";
import { rest, until } from "../tests/process/lib/wait.mjs";
import { withAllCores, withNodes } from "./day/nodes.mjs";
import { BACKUP_INTERVAL_S, production } from "./day/production.mjs";
import { listed, printRows, say, serialShareRow } from "./day/rows.mjs";
import { Workload } from "./shard/workload.mjs";
import { sized } from "./smoke.mjs";

/// A backlog that grows by a sixtieth of the load exceeds this age within ten minutes.
const BACKLOG_MAX_S = 10;
/// The further commands for each message, which the second part multiplies.
const MIX = { receipt: 1, edit: 0.1, createConversation: 0.05, logIn: 0.02 };
/// The second part fills this share of two cores, with the nodes and the load generator together.
const CPU_SHARE_TARGET = 0.8;
const [PROBES, PROBE_S, MIX_S] = sized([3, 15, 60], [1, 1, 1]);
const ACCOUNTS_PER_STEP = 12_000;

const DEFAULTS = { nodes: 1, accounts: sized(156_000, 400), rate: sized(260, 20), seconds: sized(600, 3) };
const {
  positionals: [results],
  values,
} = parseArgs({
  allowPositionals: true,
  options: Object.fromEntries(Object.keys(DEFAULTS).map(name => [name, { type: "string" }])),
});
const options = Object.fromEntries(
  Object.entries(DEFAULTS).map(([name, usual]) => [name, Number(values[name] ?? usual)]),
);
for (const [name, value] of Object.entries(options)) assert(value > 0, `--${name} must be a positive number`);

const percentile = (samples, share) => samples.sort((a, b) => a - b)[Math.floor(share * (samples.length - 1))];

/// Calls `act` at a fixed rate, without waiting for earlier calls. Returns the latencies in ms from the scheduled times.
async function atRate(perSecond, seconds, act) {
  const began = performance.now();
  const calls = [];
  for (let i = 0; i < perSecond * seconds; ++i) {
    const due = began + (1000 * i) / perSecond;
    if (due > performance.now()) await rest(due - performance.now());
    calls.push(act().then(() => performance.now() - due));
  }
  return Promise.all(calls);
}

/// Returns the age of each backlog in seconds, on the node where it is oldest.
async function readAges(nodes) {
  const usages = await Promise.all(nodes.map(node => Usage.of([node])));
  const ages = {};
  for (const [name, age] of usages.flatMap(usage => usage.series("caucus_backlog_age_seconds")))
    ages[name] = Math.max(ages[name] ?? 0, age);
  assert("push" in ages, "the nodes report no backlog ages");
  const backedUpAt = Math.max(...usages.map(usage => usage.get("caucus_last_backup_timestamp_seconds")));
  return { ...ages, backup: Math.max(0, Date.now() / 1000 - backedUpAt - BACKUP_INTERVAL_S) };
}

/// Returns the highest age of each backlog until `ended` settles.
async function watchBacklogs(nodes, workload, ended) {
  const highest = {};
  for (let second = 1; await Promise.race([ended.then(() => false), rest(1000).then(() => true)]); ++second) {
    for (const [name, age] of Object.entries(await readAges(nodes))) highest[name] = Math.max(highest[name] ?? 0, age);
    if (second % 60 === 0)
      say(`${workload.unpushed.size} pushes due; oldest backlogs: ${listed(Object.entries(highest)) || "none"}`);
  }
  return highest;
}

/// Sends messages, and `factor` times the MIX. Returns { cpuShare, rows }.
async function run(nodes, workload, seconds, factor) {
  const rates = Object.entries(MIX).map(([name, share]) => [name, factor * share * options.rate]);
  say(`${seconds} s of ${listed([["send", options.rate], ...rates])} per second`);
  workload.pushDelays.length = 0;
  const before = await Usage.of(nodes);
  const ownBefore = process.cpuUsage();
  const load = Promise.all(
    [["send", options.rate], ...rates].map(([name, rate]) => atRate(rate, seconds, () => workload[name]())),
  );
  const [[acks], ages] = await Promise.all([load, watchBacklogs(nodes, workload, load)]);
  const total = await Usage.of(nodes);
  const usage = total.since(before);
  const { user, system } = process.cpuUsage(ownBefore);
  await until("a push for every message", () => workload.unpushed.size === 0);
  const required = (name, value) => ({ name, value, unit: "s", max: BACKLOG_MAX_S, isRequired: true });
  const cpuShare = (usage.cpuSeconds + (user + system) / 1e6) / usage.seconds / 2;
  const rows = [
    { name: "messages", value: acks.length / usage.seconds, unit: "/s" },
    ...(factor > 0 ? rates.map(([name, rate]) => ({ name, value: (rate * seconds) / usage.seconds, unit: "/s" })) : []),
    { name: "CPU of the nodes", value: usage.cpuSeconds / usage.seconds, unit: "cores" },
    { name: "utilisation of two cores, with the generator", value: 100 * cpuShare, unit: "%" },
    { name: "resident memory", value: total.get("process_resident_memory_bytes") / 1e6, unit: "MB" },
    { name: "ack p99", value: percentile(acks, 0.99), unit: "ms" },
    { name: "pushes per message", value: workload.pushDelays.length / acks.length },
    required("longest push delay", percentile(workload.pushDelays, 1) / 1000),
    ...Object.entries(ages).map(([name, age]) => required(`oldest backlog: ${name}`, age)),
    serialShareRow(usage),
  ];
  return { cpuShare, rows };
}

/// Searches for the multiple of the MIX that reaches the CPU target, and runs it.
async function runMix(nodes, workload, plainShare) {
  let factor = 1;
  for (let i = 0; i < PROBES; ++i) {
    const { cpuShare } = await run(nodes, workload, PROBE_S, factor);
    const growth = (CPU_SHARE_TARGET - plainShare) / Math.max(cpuShare - plainShare, 0.01);
    factor *= Math.min(2, Math.max(0.25, growth));
  }
  return run(nodes, workload, MIX_S, factor);
}

async function populate(nodes, workload) {
  for (let done = 0; done < options.accounts; done += ACCOUNTS_PER_STEP) {
    say(`creating accounts: ${done} of ${options.accounts}`);
    await workload.addAccounts(Math.min(ACCOUNTS_PER_STEP, options.accounts - done));
  }
  say("waiting for background work and a backup");
  const hasCaughtUp = async () =>
    Object.entries(await readAges(nodes)).every(([name, age]) => name === "backup" || age === 0);
  await until("the nodes to catch up", hasCaughtUp, { ms: 600_000 });
  const { code, text } = await adminAt(nodes[0], "backup");
  assert.equal(code, 0, text);
}

const { cluster, pushService } = production();
await withNodes(options.nodes, cluster, async generator => {
  const { nodes } = generator;
  const workload = await Workload.start(generator, pushService);
  await withAllCores(nodes, () => populate(nodes, workload));
  const runPlain = () => run(nodes, workload, options.seconds, 0);
  const plain = await (nodes.length === 1 ? runPlain() : withAllCores(nodes, runPlain));
  printRows(plain.rows);
  const mixed = await withAllCores(nodes, () => runMix(nodes, workload, plain.cpuShare));
  printRows(mixed.rows);
  mkdirSync(results, { recursive: true });
  writeFileSync(join(results, `shard-${options.nodes}.json`), JSON.stringify({ options, plain, mixed }));
  for (const client of workload.clients) client.terminate();
});
