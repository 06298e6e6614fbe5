// Measures what a connected user costs, and how many users a core serves. scripts/bench/day.sh runs it, and explains
// the options.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { measureCapacity, measureCosts } from "./day/capacity.mjs";
import { compareBuilds, measureCounts } from "./day/counts.mjs";
import { printRows } from "./day/rows.mjs";

const {
  positionals: [results, ...chosen],
  values: { nodes = "1,3", baseline, lenient, ...numbers },
} = parseArgs({
  allowPositionals: true,
  options: {
    ...Object.fromEntries(
      ["nodes", "baseline", "users", "seconds", "runs", "probes", "history"].map(name => [name, { type: "string" }]),
    ),
    lenient: { type: "boolean" },
  },
});
const options = Object.fromEntries(Object.entries(numbers).map(([name, text]) => [name, Number(text)]));
for (const [name, value] of Object.entries(options)) assert(value >= 0, `--${name} must be a number`);
options.isLenient = lenient;
const sizes = nodes.split(",").map(Number);

function save(name, result) {
  printRows(result.rows);
  mkdirSync(results, { recursive: true });
  writeFileSync(join(results, `${name}.json`), JSON.stringify(result));
}

const PARTS = {
  async counts() {
    save("day-counts", await measureCounts(options));
  },
  async compare() {
    assert(baseline, "compare needs --baseline");
    for (const size of sizes) save(`day-compare-${size}`, await compareBuilds(size, baseline, options));
  },
  async costs() {
    const against = baseline === "none" ? null : baseline;
    for (const size of sizes) save(`day-costs-${size}`, await measureCosts(size, against, options));
  },
  async capacity() {
    for (const size of sizes) save(`day-${size}`, await measureCapacity(size, options));
  },
};

for (const name of chosen) assert(name in PARTS, `unknown part '${name}'; choose from ${Object.keys(PARTS)}`);
for (const name of chosen.length > 0 ? chosen : ["counts", "capacity"]) await PARTS[name]();
