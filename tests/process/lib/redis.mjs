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

  /// Starts Redis with its existing data, and waits until it responds.
  async up() {
    // Debian's redis-tools ships the server binary as redis-check-rdb; argv0 selects the server mode.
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

/// Starts caucus-redis and returns it as a `Node`. The shell wrapper drops `caucusd --data DIR`
/// from the command line.
export const startSimple = (redis, { args = [], wrap = [], ...options } = {}) =>
  Node.start({
    wrap: [...wrap, "sh", "-c", 'shift 3; exec "$0" "$@"', join(dirname(binary), "caucus-redis")],
    args: ["--redis", `127.0.0.1:${redis.port}`, ...args],
    ...options,
  });
