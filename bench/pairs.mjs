// Compares many quiet conversations with a few busy ones, on three nodes.
// scripts/bench/pairs.sh runs it.
//
// Usage: node pairs.mjs RESULTS
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Cluster } from "../tests/process/lib/cluster.mjs";
import { Generator, UNLIMITED } from "./generator.mjs";

const RUNS = [[400, "--rate", 1000], [2000, "--window", 1024], [16, "--window", 1024]];

const cluster = await Cluster.start(3, { args: UNLIMITED });
try {
  await cluster.leadersPlaced();
  const generator = await Generator.of(cluster.nodes);
  for (const [pairs, ...pace] of RUNS) {
    const { report } = generator.start("--connections", 2 * pairs, "--users", 2 * pairs,
      "--seconds", 8, ...pace);
    writeFileSync(join(process.argv[2], `pairs-${pairs}.json`), JSON.stringify(await report));
  }
} finally {
  await cluster.remove();
}
