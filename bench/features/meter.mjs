// Measures one task: its traffic on the link, and the resources of the node and of the client.
import { readFileSync } from "node:fs";
import { readThreads, totalOf } from "../../tests/process/lib/costs/usage.mjs";
import { Late, rest, until, within } from "../../tests/process/lib/wait.mjs";
import { isIndexed } from "../node_usage.mjs";
import { isSmokeTest } from "../smoke.mjs";
import { floorOf, gapOf } from "./floor.mjs";

/** @typedef {import("./dataset.mjs").Dataset} Dataset */

/**
 * A task whose preparation is complete.
 * @typedef {object} Trial
 * @property {() => Promise<unknown>} run does the work that is measured, and rejects if it fails
 * @property {import("./floor.mjs").Need} [need]
 * @property {number[]} [pids] the client's processes; `run` may add to them
 * @property {number} [idleMs] how long the client may pause before it sends further requests
 * @property {() => unknown} [interrupt] stops `run` at the time limit; without it, reaching that limit is a failure
 * @property {() => unknown} [cleanUp]
 */

/**
 * One feature through one interface.
 * @typedef {object} Task
 * @property {string} name
 * @property {string} via the interface
 * @property {(data: Dataset) => Promise<Trial>} prepare
 */

/** @typedef {Awaited<ReturnType<typeof measure>>} Measurement */

/**
 * Sums a value over processes, of which some may have exited.
 * @param {number[]} pids
 * @param {(pid: number) => number} read
 */
const sumOver = (pids, read) =>
  pids.reduce((sum, pid) => {
    try {
      return sum + read(pid);
    } catch {
      return sum;
    }
  }, 0);

/** @param {number[]} pids */
const cpuMsOf = pids => sumOver(pids, pid => 1000 * totalOf(readThreads(pid)));

/** @param {number[]} pids */
const memoryOf = pids =>
  sumOver(pids, pid => 1024 * Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0));

/** The CPU time of the child processes that have exited, which Linux counts in steps of 10 ms. */
function exitedCpuMs() {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ")[1].split(" ");
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

/** @param {Dataset} data */
async function readCounters({ node }) {
  const names = ["rows_read", "row_cache_hits", "http_requests", "client_messages_in"];
  const [read, cached, http, frames] = await node.counters(...names);
  return { rows: read + cached, requests: http + frames };
}

/**
 * Waits until the node uses little CPU time, so that background work counts for the task that caused it.
 * @param {Dataset} data
 * @param {number} [periods] how many periods of 2 ms in a row must be quiet
 */
async function settle({ node }, periods = 1) {
  for (let tries = 0, quiet = 0, previous = cpuMsOf([node.pid]); tries < 1000 && quiet < periods; ++tries) {
    await rest(2);
    const now = cpuMsOf([node.pid]);
    quiet = now - previous < 0.3 ? quiet + 1 : 0;
    previous = now;
  }
}

/**
 * Returns false if the trial had to be interrupted.
 * @param {Trial} trial
 * @param {number} maxMs
 */
async function runWithin({ run, interrupt }, maxMs) {
  try {
    await within(maxMs, "the task to end", run());
    return true;
  } catch (error) {
    if (error instanceof Late && interrupt) return false;
    throw error;
  }
}

/**
 * @param {Dataset} data
 * @param {Trial} trial
 * @param {number} maxMs
 */
export async function measure(data, trial, maxMs) {
  const { need = {}, pids = [], idleMs = 0 } = trial;
  const { link } = data;
  const node = [data.node.pid];
  await link.idle(idleMs);
  // The work of earlier tasks uses no CPU time while it waits for the disk, or for the indexer's next round.
  if (!isSmokeTest) await until("the search index", () => isIndexed(data.node));
  await settle(data, isSmokeTest ? 1 : 10);
  const before = await readCounters(data);
  const start = { nodeCpuMs: cpuMsOf(node), clientCpuMs: cpuMsOf(pids) + exitedCpuMs(), nodeMemory: memoryOf(node) };
  const peak = { node: start.nodeMemory, client: 0 };
  const sample = () => {
    peak.node = Math.max(peak.node, memoryOf(node));
    peak.client = Math.max(peak.client, memoryOf(pids));
  };
  const sampler = setInterval(sample, 40);
  link.reset();
  const began = performance.now();
  const isComplete = await runWithin(trial, maxMs).finally(() => clearInterval(sampler));
  const ms = performance.now() - began;
  const { sequence } = link;
  if (isComplete) await link.idle(idleMs);
  sample();
  const clientCpuMs = cpuMsOf(pids) + exitedCpuMs() - start.clientCpuMs;
  if (!isComplete) await trial.interrupt?.();
  await settle(data);
  const nodeCpuMs = cpuMsOf(node) - start.nodeCpuMs;
  const after = await readCounters(data);
  const cost = { sequence, bytes: link.bytes, rows: after.rows - before.rows, nodeCpuMs, ms };
  const floor = floorOf(need);
  return {
    ...cost,
    isComplete,
    requests: after.requests - before.requests - 1, // the request for the metrics
    nodeGrowth: peak.node - start.nodeMemory,
    ...(pids.length > 0 && { clientCpuMs: Math.max(0, clientCpuMs), clientMemory: peak.client }),
    floor,
    ...gapOf(cost, floor),
  };
}
