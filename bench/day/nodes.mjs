// Starts the nodes of the `day` benchmark. All nodes share one core, and the load generator has another.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { Cluster } from "../../tests/process/lib/cluster.mjs";
import { Generator, UNLIMITED } from "../generator.mjs";

const ALL_CORES = /Cpus_allowed_list:\s*(.*)/.exec(readFileSync("/proc/self/status"))[1];
const cores = ALL_CORES.split(/\D/);
assert(cores.length > 1, "this benchmark needs two cores");
const [GENERATOR_CORE, NODE_CORE] = [cores[0], cores.at(-1)];

function pin({ pid }, list) {
  // taskset fails if a thread ends while it runs.
  const attempt = () => spawnSync("taskset", ["-a", "-p", "-c", list, pid]).status === 0;
  assert(attempt() || attempt(), `cannot pin process ${pid}`);
}

/// Returns the result of `work(generator, cluster)` on a new cluster. `options` are those of `Cluster.launch`.
export async function withNodes(count, { args = [], ...options }, work) {
  pin(process, GENERATOR_CORE);
  const cluster = new Cluster();
  try {
    for (let i = 0; i < count; ++i)
      await cluster.launch({
        ...options,
        begins: i === 0,
        wrap: ["taskset", "-c", NODE_CORE],
        args: [...UNLIMITED, "--push-private", ...args],
      });
    await cluster.ready();
    await cluster.leadersPlaced();
    return await work(await Generator.of(cluster.nodes), cluster);
  } finally {
    await cluster.remove();
  }
}

/// Lets the nodes use every core during `work`, and returns its result.
export async function withAllCores(nodes, work) {
  for (const node of nodes) pin(node, ALL_CORES);
  const result = await work();
  for (const node of nodes) pin(node, NODE_CORE);
  return result;
}
