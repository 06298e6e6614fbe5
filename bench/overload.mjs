// Measures one node that is offered more than it can deliver, by senders who
// ignore `rate_limited`. A quiet pair chats beside them. scripts/bench/overload.sh
// runs it.
//
// Usage: node overload.mjs RESULTS SECONDS SHAPE TIMES...
// SHAPE is `pairs` or `room`. The first run finds the node's capacity. Each
// further one offers TIMES that much, and writes RESULTS/overload-SHAPE-TIMES.json.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Node, binary } from "../tests/process/lib/node.mjs";
import { Chatters } from "../tests/process/lib/traffic/chatters.mjs";

const SHAPES = {
  pairs: { window: 1024, options: ["--connections", "2000", "--users", "64"] },
  room: { window: 128,
    options: ["--scenario", "fanout", "--connections", "3000", "--members", "3000"] },
};

const [results, seconds, shape, ...factors] = process.argv.slice(2);

/// Loads a new node. Returns the generator's report, with the quiet pair's times
/// and with what the node's memory has grown by in the second half.
async function measure(...pace) {
  const node = await Node.start({ args: ["--connections-per-user", "0",
    "--commands-per-second", "0", "--user-commands-per-second", "0"] });
  const file = join(results, "overload.tmp");
  try {
    const pair = await Chatters.begin(node, ...await node.accounts("ann", "bob"));
    const load = spawn(join(dirname(binary), "caucus"), ["load", "--url",
      node.http.replace("http", "ws"), "--seconds", seconds, "--json", file,
      ...SHAPES[shape].options, ...pace], { stdio: ["ignore", "ignore", "pipe"] });
    const memory = []; // at each line of progress
    load.stderr.on("data", (text) => {
      if (text.includes("acknowledged")) memory.push(node.rss());
    });
    await once(load, "close");
    const { acks_per_s, deliveries_per_s, errors } = JSON.parse(readFileSync(file));
    return { acks_per_s, deliveries_per_s, refusals: errors, quiet_ms: await pair.end(),
      rss_growth_bytes: memory.at(-1) - memory[memory.length >> 1] };
  } finally {
    rmSync(file, { force: true });
    await node.remove();
  }
}

const peak = await measure("--window", `${SHAPES[shape].window}`);
for (const factor of factors) {
  const rate = Math.round(factor * peak.acks_per_s);
  const result = { ...await measure("--rate", `${rate}`),
    peak_deliveries_per_s: peak.deliveries_per_s };
  console.log(`${shape}, ${factor} times the capacity (${rate} sends a second): ${
    Math.round(result.deliveries_per_s)} of ${Math.round(peak.deliveries_per_s)
  } deliveries a second; the quiet pair waited ${result.quiet_ms.max} ms at most; ${
    result.rss_growth_bytes >> 20} MiB more memory; ${JSON.stringify(result.refusals)}`);
  writeFileSync(join(results, `overload-${shape}-${factor}.json`), JSON.stringify(result));
}
