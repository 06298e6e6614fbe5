// Shows that `--keep-messages` stops disk usage from growing. Runs the same constant load on two nodes, one with the
// option and one without. scripts/bench/retention.sh runs it.
//
// Usage: node retention.mjs RESULTS SECONDS
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "../tests/process/lib/client.mjs";
import { Node } from "../tests/process/lib/node.mjs";
import { rest } from "../tests/process/lib/wait.mjs";
import { directoryBytes, megabytes } from "./node_usage.mjs";

const [results, seconds] = process.argv.slice(2);
const [groupCount, sendsPerGroup, periodS] = [8, 25, 20];
// The benchmark compresses months into seconds. The event feed is disabled, because its minimum retention is a day.
const args = [
  "--purge-interval",
  `${periodS}s`,
  "--feed-days",
  "0",
  "--commands-per-second",
  "0",
  "--user-commands-per-second",
  "0",
];

/// Returns the largest size of the data directory in each period.
async function measure(node) {
  const client = await Client.open(node, ...(await node.accounts("writer")));
  const groups = await Promise.all(
    Array.from({ length: groupCount }, () => client.ask("conv.create", { kind: "group", members: [] })),
  );
  const sizes = [];
  for (let second = 0; second < seconds; ++second) {
    await Promise.all([
      rest(1000),
      ...groups.map(({ conv }) => client.sendMany(conv, sendsPerGroup, () => randomBytes(500).toString("hex"))),
    ]);
    client.events.length = 0;
    const period = Math.floor(second / periodS);
    sizes[period] = Math.max(sizes[period] ?? 0, megabytes(directoryBytes(node.data)));
  }
  return sizes;
}

const report = {};
await Promise.all(
  ["forever", `${periodS}s`].map(async keep => {
    const node = await Node.start({ args: [...args, "--keep-messages", keep] });
    report[keep] = await measure(node).finally(() => node.remove());
    console.log(`--keep-messages ${keep}, MB in each ${periodS} s:`, ...report[keep]);
  }),
);
writeFileSync(join(results, "retention.json"), JSON.stringify(report));
