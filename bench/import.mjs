// Times the import of one Slack channel, and reports the CLI's peak memory. Each build has its own node. The cases
// alternate, so that the machine's other load affects all alike. scripts/bench/import.sh runs it.
//
// Usage: node import.mjs RESULTS MESSAGES ROUNDS BUILD_DIR [OTHER_DIR]
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Importer } from "../tests/process/lib/importer.mjs";
import { until } from "../tests/process/lib/wait.mjs";
import { Dataset } from "./features/dataset.mjs";
import { Link } from "./features/link.mjs";
import { writeSlackExport } from "./features/slack_export.mjs";
import { isIndexed } from "./node_usage.mjs";

const ROUND_TRIP_MS = 20;
const [results, messages, rounds, ...dirs] = process.argv.slice(2);
const count = Number(messages);
const generator = new Dataset("tiny", Date.now() % 2 ** 31);

/** @typedef {{ name: string, count: number, hasThreads: boolean, isRemote: boolean }} Case */
/** @type {Case[]} */
const cases = [
  { name: "loopback", count, hasThreads: false, isRemote: false },
  { name: "loopback, threads", count, hasThreads: true, isRemote: false },
  { name: "20 ms", count, hasThreads: false, isRemote: true },
  { name: "20 ms, threads", count, hasThreads: true, isRemote: true },
  { name: "loopback, threads, 10 times the messages", count: 10 * count, hasThreads: true, isRemote: false },
];

/** @param {string} dir */
async function startBuild(dir) {
  const server = /** @type {any} */ (await Importer.start({ program: join(dir, "caucusd") }));
  const remoteUrl = `http://127.0.0.1:${await new Link(ROUND_TRIP_MS).open(server.node.port)}`;
  return { dir, server, remoteUrl };
}

/**
 * Returns the peak resident memory of a process in MB, or 0 if it has exited.
 * @param {number | undefined} pid
 */
function readPeakMb(pid) {
  try {
    return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) * 0.001024;
  } catch {
    return 0;
  }
}

/**
 * @param {Awaited<ReturnType<typeof startBuild>>} build
 * @param {Case} one
 */
async function timeImport({ dir, server, remoteUrl }, one) {
  const zip = writeSlackExport(generator, { ...one, dir: tmpdir() });
  const target = ["--url", one.isRemote ? remoteUrl : server.node.http, "--key", server.key];
  const start = performance.now();
  const args = ["import", "slack", zip, "--allow-open-registration", ...target];
  const ending = promisify(execFile)(join(dir, "caucus"), args);
  let mb = 0;
  const sampler = setInterval(() => (mb = Math.max(mb, readPeakMb(ending.child.pid))), 10);
  await ending.finally(() => clearInterval(sampler));
  const ms = performance.now() - start;
  // The indexer would otherwise compete with the next import.
  await until("the search index", () => isIndexed(server.node));
  return { ms, mb };
}

/** @param {number[]} values */
const medianOf = values => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

/** @type {Awaited<ReturnType<typeof startBuild>>[]} */
const builds = [];
/** @type {{ dir: string, name: string, ms: number, mb: number }[]} */
const runs = [];
try {
  for (const dir of dirs) builds.push(await startBuild(dir));
  for (let round = 0; round < Number(rounds); ++round)
    for (const one of cases)
      for (const build of builds) {
        // One round is enough for the memory, and for an older release's slow remote import.
        const isSlow = one.count > count || (one.isRemote && build !== builds[0]);
        if (round === Number(rounds) - 1 || !isSlow)
          runs.push({ dir: build.dir, name: one.name, ...(await timeImport(build, one)) });
      }
} finally {
  for (const { server } of builds) await server.remove();
}

for (const [dir, ofBuild] of Map.groupBy(runs, run => run.dir)) {
  console.log(`${dir}, ${count} messages:`);
  console.table(
    Array.from(
      Map.groupBy(ofBuild, run => run.name),
      ([name, list]) => ({
        case: name,
        runs: list.length,
        "median ms": Math.round(medianOf(list.map(run => run.ms))),
        "best ms": Math.round(Math.min(...list.map(run => run.ms))),
        "peak MB": Number(medianOf(list.map(run => run.mb)).toFixed(1)),
      }),
    ),
  );
}
writeFileSync(join(results, "import.json"), JSON.stringify({ count, runs }));
