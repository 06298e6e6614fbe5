// Finds the concurrent users per core under production conditions: TLS, offline users with push devices, edits, a
// long history and backups. Short probes choose a user count, and one long run confirms it.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { adminAt } from "../../tests/process/lib/caucus.mjs";
import { Usage } from "../../tests/process/lib/costs/usage.mjs";
import { linkBytes } from "../../tests/process/lib/traffic/link_bytes.mjs";
import { rest, until } from "../../tests/process/lib/wait.mjs";
import { isSmokeTest, sized } from "../smoke.mjs";
import { withAllCores, withNodes } from "./nodes.mjs";
import { BACKUP_INTERVAL_S, production } from "./production.mjs";
import { PushProbe } from "./push_probe.mjs";
import { printRows, say, serialShareRow } from "./rows.mjs";

const P99_MAX_MS = 100;
/// A run also fails if history reads, searches and reconnects are slower than this.
const RESPONSE_P99_MAX_MS = 1000;
/// A longer push delay indicates a backlog.
const PUSH_DELAY_MAX_S = 10;
/// A message has about eight offline recipients. A short run without messages to large groups has only 2.4.
const PUSHES_PER_MESSAGE_MIN = 2;
const PROBE_S = sized(30, 1);
const IDLE_SAMPLES = sized(7, 1);
/// The CPU time that this build may use, as a multiple of the previous release's.
const CPU_RATIOS_MAX = { "per push: CPU of the push threads": 0.75, "per user and minute: CPU": 0.9 };
const WARM_UP_SHARE = 0.2;
/// The search aims at this CPU utilisation, above which latency rises quickly.
const CPU_SHARE_TARGET = 0.75;
/// The search ends when the next step would be smaller than this fraction.
const PRECISION = 0.1;
const SHRINK_FACTOR = 0.75;
/// Online users per simulated company (habits.hpp). Runs can reuse only whole companies.
const COMPANY = 30;
/// Each user needs a file descriptor and a port in the load generator.
const USERS_MAX = Math.min(25_000, 0.9 * execFileSync("sh", ["-c", "ulimit -n"]));

const inCompanies = users => COMPANY * Math.floor(Math.min(users, USERS_MAX) / COMPANY);

/// The total size of the directories. Ignores the exit code, because files may disappear meanwhile.
const sizeOf = (...args) => Number(/(\d+)\s+\S+\s*$/.exec(spawnSync("du", ["-sbc", ...args]).stdout)[1]);

/// A cluster whose users and messages are reused from run to run.
class Deployment {
  #users = 0;

  constructor(parts) {
    Object.assign(this, parts, { nodes: parts.cluster.nodes });
  }

  #startLoad(users, ...options) {
    const workload = ["--edits", "--push-url", this.pushes.url, "--history", this.history];
    const load = this.generator.start("--scenario", "day", "--users", users, ...workload, ...options);
    let shown = Date.now();
    load.lines.on("line", line => {
      if (Date.now() - shown < 15_000) return;
      shown = Date.now();
      say(line);
    });
    return load;
  }

  /// Creates the missing users, and waits for the background work that the import causes.
  async populate(users) {
    if (users > this.#users) {
      say(`creating ${users - this.#users} more online users, their offline colleagues and their history`);
      const load = this.#startLoad(users, "--scripted");
      assert.equal(await load.exitCode, 0, "the users could not be created");
      this.#users = users;
      say("waiting for the search index, compactions and a backup");
      const { code, text } = await adminAt(this.nodes[0], "backup");
      assert.equal(code, 0, text);
    }
    const isIdle = async () => {
      const before = await Usage.of(this.nodes);
      await rest(2000);
      const now = await Usage.of(this.nodes);
      const { cpuSeconds, seconds } = now.since(before);
      return (
        cpuSeconds < 0.2 * seconds * Math.max(1, this.nodes.length / 3) && now.get("caucus_search_shards_behind") === 0
      );
    };
    if (!isSmokeTest) await until("idle nodes", isIdle, { ms: 600_000 });
  }

  async #sample() {
    return { usage: await Usage.of(this.nodes), pushes: this.pushes.received, linkBytes: linkBytes(this.cluster) };
  }

  /// Returns the longest push delay, in seconds, until `ended` resolves.
  async #watchPushes(ended) {
    let longest = 0;
    do longest = Math.max(longest, await this.pushes.notify().catch(() => Infinity));
    while (await Promise.race([ended.then(() => false), rest(5000).then(() => true)]));
    return longest;
  }

  /// Returns the CPU utilisation without clients, as a fraction of a core. The median excludes backups and compactions.
  async measureIdle() {
    const shares = [];
    for (let before = await Usage.of(this.nodes); shares.length < IDLE_SAMPLES; ) {
      await rest(2000);
      const now = await Usage.of(this.nodes);
      const { cpuSeconds, seconds } = now.since(before);
      shares.push(cpuSeconds / seconds);
      before = now;
    }
    return shares.sort((a, b) => a - b)[IDLE_SAMPLES >> 1];
  }

  /// Runs the workload for users who already exist.
  async measure(users, seconds) {
    say(`${users} users on ${this.nodes.length} node(s) for ${seconds} s, after a warm-up`);
    const load = this.#startLoad(users, "--seconds", seconds, "--warm-up", WARM_UP_SHARE * seconds);
    const ended = load.prints(/the measurement ends/).then(() => this.#sample());
    await load.prints(/the measurement begins/);
    const [before, pushDelay, after, report] = await Promise.all([
      this.#sample(),
      this.#watchPushes(ended),
      ended,
      load.report,
    ]);
    return {
      report,
      pushDelay,
      total: after.usage,
      usage: after.usage.since(before.usage),
      pushes: after.pushes - before.pushes,
      linkBytes: after.linkBytes - before.linkBytes,
      // The write-ahead log does not grow with the data.
      diskBytes: sizeOf("--exclude=*.log", ...this.nodes.map(({ data }) => data)) / this.nodes.length,
    };
  }

  /// Returns the generator's report with additional `rows`, or null if the run failed.
  async run(users, seconds) {
    await withAllCores(this.nodes, () => this.populate(users));
    const run = await this.measure(users, seconds);
    const { report, pushDelay } = run;
    const problem = findProblem(run);
    say(`${users} users: ${problem ?? "passed"}; ${run.pushes} pushes, delayed by up to ${pushDelay.toFixed(1)} s`);
    if (problem && report && seconds > PROBE_S) printRows(sizingRows(run));
    return problem ? null : { ...report, rows: sizingRows(run) };
  }
}

function findProblem({ report, usage, pushes, pushDelay }) {
  if (!report) return "the users failed to connect";
  if (!report.good) return "errors or losses";
  if (usage.get("caucus_pushes_failed_total") > 0) return "pushes failed";
  if (usage.get("caucus_backup_failures_total") > 0) return "a backup failed";
  if (isSmokeTest) return null;
  if (report.delivery.p99_us > 1000 * P99_MAX_MS) return "deliveries are too slow";
  if (report.errand.p99_us > 1000 * RESPONSE_P99_MAX_MS) return "responses are too slow";
  if (pushDelay > PUSH_DELAY_MAX_S || pushes < PUSHES_PER_MESSAGE_MIN * report.ack.count) return "pushes fall behind";
  if (report.seconds > 2 * BACKUP_INTERVAL_S && !(usage.get("caucus_last_backup_timestamp_seconds") > 0))
    return "no backup finished";
  return null;
}

/// Values are sums over all nodes, unless the name says otherwise.
function sizingRows({ report, usage, total, pushes, pushDelay, linkBytes, diskBytes }) {
  const messages = usage.get("caucus_messages_stored_total");
  const stored = total.get("caucus_messages_stored_total");
  const minutes = (report.users * usage.seconds) / 60;
  const memory = Math.max(...[report.server, ...(report.timeline ?? [])].map(({ rss_bytes }) => rss_bytes));
  const threadSeconds = name => usage.get(`thread_seconds{name="${name}"}`);
  return [
    ["concurrent users", report.users],
    ["delivery p99", report.delivery.p99_us / 1000, "ms"],
    ["peak memory", memory / 1e6, "MB"],
    ["messages stored", stored],
    ["data directory of one node, per stored message", diskBytes / stored, "bytes"],
    ["per message: live deliveries", report.delivery.count / messages],
    ["per message: pushes", pushes / messages],
    ["per message: rows written or overwritten", usage.get("caucus_row_bytes_written_total") / messages, "bytes"],
    ["per message: disk writes", usage.get("disk_written_bytes") / messages, "bytes"],
    ["per message: backup upload", usage.get("caucus_backup_sent_bytes_total") / messages, "bytes"],
    [
      "per push: CPU of the push threads",
      (1e6 * (threadSeconds("pusher") + threadSeconds("http-sender"))) / pushes,
      "µs",
    ],
    ["per user and minute: CPU", (1000 * usage.cpuSeconds) / minutes, "ms"],
    ["per user and minute: from clients", usage.get("caucus_client_bytes_in_total") / minutes, "bytes"],
    ["per user and minute: to clients", usage.get("caucus_client_bytes_out_total") / minutes, "bytes"],
    ["per user and minute: between nodes", linkBytes / minutes, "bytes"],
    ["longest sampled push delay", pushDelay, "s"],
  ]
    .map(([name, value, unit]) => ({ name, value, unit }))
    .concat(serialShareRow(usage));
}

/// The most frequent messages between nodes. If only the batches grow with the cluster, the cause is poor batching.
function linkRows({ report, usage }) {
  return [
    ["batches", usage.get("caucus_link_batches_sent_total")],
    ...usage.series("caucus_link_messages_sent_total").slice(0, 20),
  ].map(([name, count]) => ({
    name: `between nodes, per user and minute: ${name}`,
    value: (60 * count) / (report.users * usage.seconds),
  }));
}

/// Returns the user count for the long run: the largest count that passed a probe, or else the next count to try.
async function search(deployment, first, probes) {
  let [users, passed, failed] = [first, 0, Infinity];
  for (let i = 0; i < probes && users > (1 + PRECISION) * passed; ++i) {
    const report = await deployment.run(users, PROBE_S);
    if (report) passed = users;
    else failed = users;
    const factor = report ? Math.min(3, CPU_SHARE_TARGET / report.server.cpu_share) : SHRINK_FACTOR;
    users = inCompanies(passed > 0 && failed < Infinity ? (passed + failed) / 2 : users * factor);
  }
  return passed || users;
}

function withDeployment(nodes, { program, history = 500, isLenient }, work) {
  const { cluster: options, pushService } = production({ isLenient });
  return withNodes(nodes, { ...options, program }, async (generator, cluster) =>
    work(new Deployment({ generator, cluster, history, pushes: await PushProbe.start(generator, pushService) })),
  );
}

export function measureCapacity(nodes, { users = 1800 / nodes, seconds = 300, probes = 3, runs = 3, ...options }) {
  return withDeployment(nodes, options, async deployment => {
    let size = await search(deployment, inCompanies(users), probes);
    for (let run = 0; run < runs && size > 0; ++run, size = inCompanies(SHRINK_FACTOR * size)) {
      const report = await deployment.run(size, seconds);
      if (report) return report;
    }
    assert.fail("no run passed; try fewer --users");
  });
}

/// Measures the costs at a fixed number of users. A baseline runs at the same time on the same core, because a
/// machine's speed drifts.
export function measureCosts(nodes, baselineDir, { users = nodes === 1 ? 1050 : 450, seconds = 120, ...options }) {
  const measure = async deployments => {
    for (const { generator } of deployments) generator.program = deployments[0].nodes[0].program; // one workload
    const allNodes = deployments.flatMap(({ nodes }) => nodes);
    await withAllCores(allNodes, () => Promise.all(deployments.map(one => one.populate(users))));
    const idle = await Promise.all(deployments.map(one => one.measureIdle()));
    const runs = await Promise.all(deployments.map(one => one.measure(users, seconds)));
    const [own, baseline] = runs.map((run, i) => {
      assert(run.report?.good, "the run had errors or losses");
      for (const name of ["caucus_pushes_failed_total", "caucus_backup_failures_total"])
        assert.equal(run.usage.get(name), 0, name);
      assert(isSmokeTest || run.pushes >= PUSHES_PER_MESSAGE_MIN * run.report.ack.count, "pushes fell behind");
      const busySeconds = run.usage.cpuSeconds / run.usage.seconds - idle[i];
      const value = (60_000 * busySeconds) / users;
      return [...sizingRows(run), { name: "per user and minute: CPU, without idle work", value, unit: "ms" }];
    });
    if (nodes > 1) printRows(linkRows(runs[0]));
    const rows = own.map((row, i) => {
      const before = baseline?.[i].value;
      const max = CPU_RATIOS_MAX[row.name] * before || undefined;
      return { ...row, baseline: before, max, isRequired: max !== undefined };
    });
    return { users, rows };
  };
  return withDeployment(nodes, options, own =>
    baselineDir
      ? withDeployment(nodes, { ...options, program: resolve(baselineDir, "caucusd") }, other => measure([own, other]))
      : measure([own]),
  );
}
