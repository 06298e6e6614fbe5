// Runs a real node, which a test can kill and restart with the same
// folder and port.

import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

import { exchange } from "../../process/lib/contract/contract_http.mjs";
import { preload } from "../../process/lib/faults/preload.mjs";
import { until } from "../../process/lib/wait.mjs";

const READY_WITHIN_MS = 120_000;
const POLL_MS = 25;

/** Returns a port that was free a moment ago. It is below the kernel's range for
 * outgoing connections, so that none of them takes it while the node is down,
 * and above 10080, the highest port that browsers refuse. */
export async function freePort() {
  for (;;) {
    const port = randomInt(10_100, 30_000);
    const server = createServer().listen(port, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch {
      continue; // in use
    }
    server.close();
    await once(server, "close");
    return port;
  }
}

export class Caucusd {
  #process = null;
  #output = "";

  /** `options`: further flags. `env`: further variables. */
  static async start(binary, options = [], env = {}) {
    const node = new Caucusd();
    node.env = env;
    node.binary = binary;
    node.options = options;
    node.folder = await mkdtemp(join(tmpdir(), "caucus-browser-"));
    node.port = await freePort();
    node.url = `http://127.0.0.1:${node.port}/`;
    await node.start();
    return node;
  }

  /** Starts the process and resolves when the node is ready. */
  async start() {
    this.#process = spawn(this.binary, ["--data", this.folder, "--listen", `127.0.0.1:${this.port}`, ...this.options], {
      stdio: ["ignore", "pipe", "pipe"],
      env: {
        ...process.env,
        ...this.env,
        LD_PRELOAD: `${preload("cheap_hashes")} ${this.env?.LD_PRELOAD ?? ""}`,
        // The sanitizer would refuse to start behind a preloaded library.
        ASAN_OPTIONS: `${process.env.ASAN_OPTIONS ?? ""}:verify_asan_link_order=0`,
      },
    });
    for (const stream of [this.#process.stdout, this.#process.stderr])
      stream.on("data", data => {
        this.#output += data;
      });
    const deadline = Date.now() + READY_WITHIN_MS;
    while (!(await this.#ready())) {
      if (this.#process.exitCode !== null || Date.now() > deadline)
        throw new Error(`caucusd is not ready:\n${this.#output}`);
      // Polls, because the node has no other way to say that it is ready.
      await pause(POLL_MS);
    }
  }

  /** Waits until the node has printed this, and returns the match. */
  prints(pattern) {
    return until(`the node prints ${pattern}`, () => pattern.exec(this.#output));
  }

  /** The link that makes the first person an operator. */
  async setupLink() {
    return (await this.prints(/http\S+#setup=[\w-]+/))[0];
  }

  /** Ends the process without a warning, like a crash. */
  kill() {
    return this.#end("SIGKILL");
  }

  /** Also removes the folder. Fails if a sanitizer has reported an error. */
  async stop() {
    await this.#end("SIGTERM");
    await rm(this.folder, { recursive: true, force: true });
    if (/Sanitizer|runtime error:/.test(this.#output)) throw new Error(this.#output);
  }

  async #end(signal) {
    if (!this.#process || this.#process.exitCode !== null || this.#process.signalCode !== null) return;
    const gone = once(this.#process, "close");
    this.#process.kill(signal);
    await gone;
  }

  async #ready() {
    try {
      return (await exchange(`${this.url}readyz`)).status === 200;
    } catch {
      return false;
    }
  }
}
