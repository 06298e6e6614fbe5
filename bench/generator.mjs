// Runs `caucus load` against the nodes of a benchmark.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { addKey } from "../tests/process/lib/back_end.mjs";
import { binary } from "../tests/process/lib/node.mjs";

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
  /// `wrap`: a command that starts the generator, such as `taskset`. `measured`: the
  /// nodes whose CPU and memory it reports. They must stay alive.
  static async of(nodes, { wrap = [], measured = nodes } = {}) {
    const key = await addKey(nodes[0], "load");
    return Object.assign(new Generator(), { nodes, wrap, measured, key });
  }

  /// Returns { begun, report, stop }. `begun` resolves when the load has started, or
  /// the generator exits. `report` resolves to null if the load never started. Later
  /// runs reuse the accounts of earlier runs.
  start(...options) {
    const file = join(this.nodes[0].data, "load.json");
    rmSync(file, { force: true });
    const [program, ...args] = [
      ...this.wrap,
      join(dirname(binary), "caucus"),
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
    const talks = new Promise(resolve =>
      child.stderr.on("data", text => {
        said = (said + text).slice(-300);
        if (text.includes("acknowledged")) resolve();
      }),
    );
    const report = once(child, "close").then(() => {
      if (existsSync(file)) return JSON.parse(readFileSync(file));
      if (!child.killed) console.log(said, child.signalCode ?? "");
      return null;
    });
    return { begun: Promise.race([talks, report]), report, stop: () => (child.kill(), report) };
  }
}
