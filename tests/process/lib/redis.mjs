// Runs a Redis on a free port, and caucus-redis on it.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { binary, freePort, Node, tempDir } from "./node.mjs";
import { longMs, until, within } from "./wait.mjs";

const execute = promisify(execFile);

export class Redis {
  #child;
  #data = tempDir();

  static async start() {
    const redis = new Redis();
    redis.port = await freePort();
    await redis.up();
    return redis;
  }

  /// Starts it with the data that it had, and waits until it answers.
  async up() {
    // The package redis-tools has the server under another name.
    this.#child = spawn(
      "redis-check-rdb",
      ["--port", this.port, "--dir", this.#data, "--save", "", "--appendonly", "yes", "--appendfsync", "always"],
      { argv0: "redis-server", stdio: "ignore" },
    );
    await until("Redis to answer", async () => (await this.cli("PING").catch(() => "")) === "PONG");
  }

  /// Returns what redis-cli prints for a command.
  async cli(...command) {
    const { stdout } = await execute("redis-cli", ["-p", this.port, ...command]);
    return stdout.trimEnd();
  }

  async kill() {
    const gone = once(this.#child, "close");
    this.#child.kill("SIGKILL");
    await within(longMs, "Redis to end", gone);
  }

  async remove() {
    if (this.#child.signalCode === null) await this.kill();
    rmSync(this.#data, { recursive: true, force: true });
  }
}

/// Starts a process of caucus-redis, with all that `Node` offers. The shell
/// drops caucusd and its data folder from the command line.
export const startSimple = (redis, { args = [], ...options } = {}) =>
  Node.start({
    wrap: ["sh", "-c", 'shift 3; exec "$0" "$@"', join(dirname(binary), "caucus-redis")],
    args: ["--redis", `127.0.0.1:${redis.port}`, ...args],
    ...options,
  });
