// Runs Garage, a real S3 server, behind a proxy that can be slow or unreachable.
import { execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { Transform, pipeline } from "node:stream";
import { promisify } from "node:util";
import { freePort, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const hex = bytes => randomBytes(bytes).toString("hex");

export class Garage {
  key = { AWS_ACCESS_KEY_ID: `GK${hex(12)}`, AWS_SECRET_ACCESS_KEY: hex(32) };
  delayMs = 0; // delay per request chunk; Infinity blocks the request
  pieces = 0;
  beforePiece = null; // an async function that receives each request chunk before Garage does
  #dir = tempDir();
  #sockets = new Set();
  #isAway = false;
  #child;
  #proxy;

  async start() {
    const [rpc, api] = [await freePort(), await freePort()];
    writeFileSync(
      `${this.#dir}/config`,
      `
      metadata_dir = "${this.#dir}/meta"
      data_dir = "${this.#dir}/data"
      db_engine = "sqlite"
      replication_factor = 1
      rpc_bind_addr = "127.0.0.1:${rpc}"
      rpc_public_addr = "127.0.0.1:${rpc}"
      rpc_secret = "${hex(32)}"
      [s3_api]
      s3_region = "garage"
      api_bind_addr = "127.0.0.1:${api}"`,
    );
    this.#child = spawn("garage", ["-c", `${this.#dir}/config`, "server"], { stdio: "ignore" });
    await until("Garage", () => this.#run("status").catch(() => false));
    await this.#run(`layout assign -z here -c 1G ${(await this.#run("node id -q")).slice(0, 16)}`);
    await this.#run("layout apply --version 1");
    await this.#run(`key import --yes ${Object.values(this.key).join(" ")}`);
    this.#proxy = createServer(socket => this.#forward(socket, api)).listen(0, "127.0.0.1");
    await once(this.#proxy, "listening");
  }

  async #run(line) {
    return (await promisify(execFile)("garage", ["-c", `${this.#dir}/config`, ...line.split(" ")])).stdout;
  }

  #forward(socket, port) {
    if (this.#isAway) return void socket.destroy();
    this.#sockets.add(socket);
    const delay = new Transform({
      transform: async (piece, _, pass) => {
        ++this.pieces;
        await this.beforePiece?.(piece);
        if (this.delayMs < Infinity) setTimeout(pass, this.delayMs, null, piece);
      },
    });
    pipeline(socket, delay, connect(port, "127.0.0.1"), socket, () => this.#sockets.delete(socket));
  }

  /// Returns the value for `--files`.
  async createBucket(name) {
    await this.#run(`bucket create ${name}`);
    await this.#run(`bucket allow --read --write ${name} --key ${this.key.AWS_ACCESS_KEY_ID}`);
    return `s3://${name}/chat?endpoint=http://127.0.0.1:${this.#proxy.address().port}&region=garage`;
  }

  /// Makes the server unreachable or reachable. Also closes all connections and resets the delay.
  setAway(isAway) {
    this.#isAway = isAway;
    this.delayMs = 0;
    for (const socket of this.#sockets) socket.destroy();
  }

  async remove() {
    this.setAway(true);
    this.#proxy?.close();
    if (this.#child.kill("SIGKILL")) await once(this.#child, "close");
    rmSync(this.#dir, { recursive: true });
  }
}
