// Runs `caucus load` against the nodes of a benchmark.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { addKey, call } from "../tests/process/lib/back_end.mjs";
import { until } from "../tests/process/lib/wait.mjs";

/// Node options that disable the rate limits, which the load generator would exceed.
export const UNLIMITED = [
  "--connections-per-user",
  "0",
  "--commands-per-second",
  "0",
  "--user-commands-per-second",
  "0",
];

export class Generator {
  /// If set, the generator comes from the directory of this binary, and not from that of the nodes' binary.
  program = null;

  /// `wrap`: a command that starts the generator, such as `taskset`. `measured`: the
  /// nodes whose CPU and memory it reports. They must stay alive.
  static async of(nodes, { wrap = [], measured = nodes } = {}) {
    const key = await addKey(nodes[0], "load");
    for (const node of nodes)
      await until("the key to arrive", async () => (await call(node, key, "GET", "users/load")).status === 200);
    return Object.assign(new Generator(), { nodes, wrap, measured, key });
  }

  /// Returns { lines, prints, begun, exitCode, report, stop }. `lines` emits the progress output. `prints(pattern)`
  /// resolves at the next matching line, and `begun` when the load has started; both also resolve when the generator
  /// exits. `report` resolves to null if the load never started. Later runs reuse the accounts of earlier runs.
  start(...options) {
    const file = join(this.nodes[0].data, "load.json");
    rmSync(file, { force: true });
    const [program, ...args] = [
      ...this.wrap,
      join(dirname(this.program ?? this.nodes[0].program), "caucus"),
      "load",
      "--key",
      this.key,
      "--user-prefix",
      "load",
      "--json",
      file,
      ...options,
      ...this.nodes.flatMap(({ ws }) => ["--url", ws]),
      ...this.measured.flatMap(({ pid }) => ["--server-pid", pid]),
    ];
    const child = spawn(program, args, { stdio: ["ignore", "inherit", "pipe"] });
    let said = "";
    const lines = createInterface(child.stderr).on("line", line => (said = `${said}\n${line}`.slice(-300)));
    const exitCode = once(child, "close").then(([code]) => code);
    const report = exitCode.then(code => {
      if (existsSync(file)) return JSON.parse(readFileSync(file));
      if (code !== 0 && !child.killed) console.log(said, child.signalCode ?? "");
      return null;
    });
    const prints = pattern =>
      Promise.race([report, new Promise(resolve => lines.on("line", line => pattern.test(line) && resolve()))]);
    return { lines, prints, begun: prints(/acknowledged/), exitCode, report, stop: () => (child.kill(), report) };
  }
}
