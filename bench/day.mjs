// Finds the maximum concurrent users per core at which 99 % of the deliveries
// take at most 100 ms. All nodes share one core, and the generator has another.
// scripts/bench/day.sh runs it, and explains the options.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { adminAt } from "../tests/process/lib/caucus.mjs";
import { Client } from "../tests/process/lib/client.mjs";
import { Cluster } from "../tests/process/lib/cluster.mjs";
import { parallel } from "../tests/process/lib/wait.mjs";
import { Generator, UNLIMITED } from "./generator.mjs";
import { isSmokeTest } from "./smoke.mjs";

const P99_MAX_US = 100_000;
/// A run also fails if history reads, searches and reconnects are slower than this.
const ANSWER_P99_MAX_US = 1_000_000;
const COMPANY = 300; // users per simulated company, as in habits::company_size
/// The search for the maximum user count ends when its bounds differ by this fraction, or by COMPANY users.
const PRECISION = 0.12;
/// Each user needs a file descriptor and a port in the load generator.
const PEOPLE_MAX = COMPANY * Math.floor(Math.min(25_000, 0.9 * execFileSync("sh", ["-c", "ulimit -n"])) / COMPANY);

const {
  positionals: [results],
  values: options,
} = parseArgs({
  allowPositionals: true,
  options: {
    nodes: { type: "string", default: "1,3" },
    users: { type: "string", default: "1800" },
    seconds: { type: "string", default: "60" },
    runs: { type: "string", default: "3" },
    minutes: { type: "string" },
  },
});

const cores = /Cpus_allowed_list:\s*(.*)/.exec(readFileSync("/proc/self/status"))[1].split(/\D/);
assert(cores.length > 1, "this benchmark needs two cores");
const save = (name, report) => writeFileSync(join(results, `${name}.json`), JSON.stringify(report));

const startDay = (generator, users, seconds) =>
  generator.start("--scenario", "day", "--users", users, "--seconds", seconds);

/// The next number of users to try, or 0 at the end. `best` is the report of the
/// largest run that passed, and `failed` the size of the smallest that did not.
function chooseSize(best, failed) {
  const passed = best?.users ?? 0;
  if (failed - passed <= Math.max(COMPANY, PRECISION * passed) || passed >= PEOPLE_MAX) return 0;
  // Latency rises quickly above 80 % CPU utilisation.
  const guess = !best
    ? failed / (1 + PRECISION)
    : failed < Infinity
      ? (passed + failed) / 2
      : passed * Math.min(3, Math.max(1 + PRECISION, 0.8 / best.server.cpu_share));
  const size = COMPANY * (best ? Math.floor : Math.ceil)(guess / COMPANY);
  return Math.min(PEOPLE_MAX, failed - COMPANY, Math.max(passed + COMPANY, size));
}

/// Returns the report of the largest attempt that passed.
async function findCapacity(generator, firstSize) {
  let best = null;
  let failed = Infinity;
  for (let users = firstSize; users > 0; users = chooseSize(best, failed)) {
    const report = await startDay(generator, users, options.seconds).report;
    if (isSmokeTest) return report ?? assert.fail("the users failed to connect");
    if (report?.good && report.delivery.p99_us <= P99_MAX_US && report.errand.p99_us <= ANSWER_P99_MAX_US)
      best = report;
    else failed = users;
  }
  assert(best, "even the smallest run was too slow");
  console.log(
    `\n${generator.nodes.length} node(s): ${best.users} concurrent users per core (${
      failed < Infinity ? `${failed} are too many` : "the generator can open no more connections"
    })\n`,
  );
  return best;
}

/// Repeats the capacity search, and saves the median run's report together with every run's result.
async function recordCapacity(generator) {
  const runs = [];
  while (runs.length < options.runs)
    runs.push(await findCapacity(generator, runs.at(-1)?.users ?? Number(options.users)));
  runs.sort((a, b) => a.users - b.users);
  save(`day-${generator.nodes.length}`, { ...runs[runs.length >> 1], runs: runs.map(({ users }) => users) });
}

/// Writes messages across the shards. Returns a function that deletes them and purges their text from disk.
async function preparePurge({ nodes: [node], key }) {
  const client = await Client.open(node, { user: "load", token: key });
  const messages = await parallel(Array.from({ length: 100 }), 8, async (_, i) => {
    const { conv } = await client.ask("conv.put", { conv: `a:purged-${i}` });
    return { conv, seq: (await client.send(conv, "a secret")).seq };
  });
  return async () => {
    await parallel(messages, 8, message => client.ask("msg.delete", message));
    const { code, text } = await adminAt(node, "purge");
    assert.equal(code, 0, text);
  };
}

/// Records one long load test, with a purge of deleted text from disk in the middle.
async function recordTimeline(generator) {
  const seconds = 60 * options.minutes;
  const purge = await preparePurge(generator);
  const day = startDay(generator, options.users, seconds);
  const purged = day.begun.then(async () => {
    await Promise.race([sleep(seconds * 500, null, { ref: false }), day.report]);
    const began = Date.now();
    await purge();
    return [seconds / 2, seconds / 2 + (Date.now() - began) / 1000];
  });
  purged.catch(() => {}); // awaited below
  const report = await day.report;
  assert(report, "the users failed to connect");
  const nodes = generator.nodes.length;
  save(`long-day-${nodes}`, { ...report, nodes, purge_s: await purged });
  assert(report.good, "the run had errors or losses");
}

for (const count of options.nodes.split(",")) {
  const cluster = new Cluster();
  try {
    for (let i = 0; i < count; ++i)
      await cluster.launch({ begins: i === 0, wrap: ["taskset", "-c", cores.at(-1)], args: UNLIMITED });
    await cluster.ready();
    await cluster.leadersPlaced();
    const generator = await Generator.of(cluster.nodes, { wrap: ["taskset", "-c", cores[0]] });
    await (options.minutes ? recordTimeline : recordCapacity)(generator);
  } finally {
    await cluster.remove();
  }
}
