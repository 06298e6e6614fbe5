// Counts the cost per user and minute with the workload of 1.0.0: every user is online, and there is no TLS.
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { DAY_LIMITS, DAY_USERS, countDay } from "../../tests/process/lib/costs/day.mjs";
import { binary } from "../../tests/process/lib/node.mjs";
import { withNodes } from "./nodes.mjs";
import { PushProbe } from "./push_probe.mjs";
import { listed, say, serialShareRow } from "./rows.mjs";

const PUSH_ENTRIES_GOAL = 4;
const CPU = "node CPU, ms";

async function count(generator, { users = DAY_USERS, seconds = 120 }) {
  say(`${generator.nodes[0].program}: ${users} users on ${generator.nodes.length} node(s) for ${seconds} s`);
  const day = await countDay(generator, { users, seconds });
  assert(day.report.good, "the run had errors or losses");
  return day;
}

export function measureCounts(options) {
  return withNodes(1, {}, async generator => {
    say("sending a message to ten offline members");
    const entries = await (await PushProbe.start(generator)).countEntries(generator.nodes[0]);
    const { report, counts, commands, usage } = await count(generator, options);
    const details = {
      "client commands": listed(commands),
      [CPU]: "compare it with the previous release: ./dev bench --day compare",
    };
    const rows = Object.entries(counts).map(([name, value]) => ({
      name: `per user and minute: ${name}`,
      value,
      max: DAY_LIMITS[name],
      isRequired: name in DAY_LIMITS,
      details: details[name],
    }));
    rows.push(
      { name: "Raft entries for a message to ten offline members", value: entries, max: PUSH_ENTRIES_GOAL },
      serialShareRow(usage),
    );
    return { users: report.users, rows };
  });
}

function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

/// Alternates between the builds, because a machine's speed drifts. Each build uses its own generator, which imitates
/// the web client of that build.
export async function compareBuilds(nodes, baselineDir, { runs = 3, ...options }) {
  const builds = [resolve(baselineDir, "caucusd"), binary].map(program => ({ program, samples: [] }));
  for (let run = 0; run < runs; ++run)
    for (const { program, samples } of builds) {
      const { counts } = await withNodes(nodes, { program }, generator => count(generator, options));
      say(`run ${run + 1} of ${runs}: ${listed(Object.entries(counts))}`);
      samples.push(counts);
    }
  const rows = [...Object.keys(DAY_LIMITS), CPU].map(name => {
    const [baseline, value] = builds.map(({ samples }) => median(samples.map(counts => counts[name])));
    // CPU time depends on the machine, so its goal is relative: no more than the baseline.
    const max = name === CPU ? baseline : undefined;
    return { name: `per user and minute, ${nodes} node(s): ${name}`, value, baseline, max };
  });
  return { users: options.users ?? DAY_USERS, rows, baseline_runs: builds[0].samples, runs: builds[1].samples };
}
