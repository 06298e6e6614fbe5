// Compares many quiet conversations with a few busy ones, on three nodes.
// scripts/bench/pairs.sh runs it.
//
// Usage: node pairs.mjs RESULTS
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Cluster } from "../tests/process/lib/cluster.mjs";
import { Generator, UNLIMITED } from "./generator.mjs";
import { sized } from "./smoke.mjs";

const RUNS = sized(
  [
    [400, "--rate", 1000],
    [2000, "--window", 1024],
    [16, "--window", 1024],
  ],
  [[16, "--window", 16]],
);

const cluster = await Cluster.start(3, { args: UNLIMITED });
try {
  await cluster.leadersPlaced();
  const generator = await Generator.of(cluster.nodes);
  for (const [pairs, ...pace] of RUNS) {
    const { report } = generator.start(
      "--connections",
      2 * pairs,
      "--users",
      2 * pairs,
      "--seconds",
      sized(8, 1),
      ...pace,
    );
    assert(await report, "the load generator failed");
    writeFileSync(join(process.argv[2], `pairs-${pairs}.json`), JSON.stringify(await report));
  }
} finally {
  await cluster.remove();
}
