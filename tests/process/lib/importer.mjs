// Runs `caucus import` against a dedicated node, with the inputs in tests/exports/cases.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { adminAt, caucus } from "./caucus.mjs";
import { Client } from "./client.mjs";
import { Node } from "./node.mjs";
import { Redis } from "./redis.mjs";
import { until } from "./wait.mjs";

const cases = fileURLToPath(new URL("../../exports/cases/", import.meta.url));

/// Packs the test input tests/exports/cases/`name` into the folder `dir`. Returns the path of the zip file.
export function zipOfCase(name, dir) {
  const cwd = join(cases, name);
  const zip = join(dir, `${name}.zip`);
  execFileSync("python3", ["-m", "zipfile", "-c", zip, ...readdirSync(cwd)], { cwd });
  return zip;
}

/// Starts a Redis with the data of the test case `name`. The caller must `remove` it.
export async function redisOfCase(name) {
  const redis = await Redis.start();
  const lines = readFileSync(join(cases, name, "commands.jsonl"), "utf8");
  for (const line of lines.trim().split("\n")) await redis.cli(...JSON.parse(line));
  return redis;
}

export class Importer {
  #clients = [];

  /// Starts a node with an API key. The caller must `remove` the result.
  static async start(options) {
    const importer = new Importer();
    const node = (importer.node = await Node.start(options));
    importer.key = await until(
      "a key",
      async () => {
        const { text } = await adminAt(node, "key", "add", "importer", "--role", "service");
        return /ck_[\w-]{43}/.exec(text)?.[0];
      },
      { pause: 200 },
    );
    importer.service = await until("a session", () => importer.#open("importer", importer.key).catch(() => null), {
      pause: 200,
    });
    return importer;
  }

  async #open(user, token) {
    const client = await Client.open(this.node, { user, token });
    this.#clients.push(client);
    return client;
  }

  /// Runs `caucus import`, and returns its exit code and output as { code, text }.
  run(...args) {
    if (args[0] !== "redis") args.push("--allow-open-registration");
    return caucus("import", ...args, "--url", this.node.http, "--key", this.key);
  }

  runRedis(redis, ...args) {
    return this.run("redis", "--from", `redis://127.0.0.1:${redis.port}`, ...args);
  }

  /// Opens a connection as an imported user who has no password.
  async enter(user) {
    return this.#open(user, (await this.service.ask("user.token", { user })).token);
  }

  async remove() {
    for (const client of this.#clients) client.terminate();
    await this.node.remove();
  }
}
