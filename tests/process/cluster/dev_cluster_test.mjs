// Tests ./dev cluster: a node can be killed as soon as the URLs are printed, and nodes can start
// and join while the others run.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { createServer } from "node:net";
import { dirname } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { moveMs } from "../lib/cluster.mjs";
import { binary, Node, tempDir } from "../lib/node.mjs";
import { longMs, until, within } from "../lib/wait.mjs";

const pathOf = relative => fileURLToPath(new URL(relative, import.meta.url));
const script = [pathOf("../../../scripts/local_cluster.py"), dirname(binary)];

class DevCluster {
  output = "";
  data = tempDir();
  #child;
  #gone;

  /// `wrap`: a Python program that runs the script.
  launch(args, wrap = []) {
    this.output = "";
    this.#child = spawn("python3", [...wrap, ...script, "--data", this.data, ...args], {
      // CAUCUS_UNKNOWN causes a warning, which the script must not mistake for a failed start.
      env: { ...process.env, TERM: "xterm", CAUCUS_UNKNOWN: "1" },
    });
    this.#gone = once(this.#child, "close");
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream.on("data", bytes => (this.output += bytes));
  }

  /// Runs the script a second time, as in another terminal.
  run(...args) {
    return new Promise(resolve =>
      execFile("python3", [...script, ...args, "--data", this.data], { timeout: longMs }, (error, stdout, stderr) =>
        resolve({ code: error ? error.code : 0, text: stdout + stderr }),
      ),
    );
  }

  /// Waits until the output after position `from` matches. Returns the match.
  says(pattern, from = 0) {
    return until(
      () => `${pattern} in:\n${this.output}`,
      () => {
        assert.equal(this.#child.exitCode, null, this.output);
        return pattern.exec(this.output.slice(from));
      },
      { ms: moveMs },
    );
  }

  /// Parses the port and process id of the node with this number from the script's output.
  async node(number) {
    const [, port, pid] = await this.says(
      new RegExp(`node ${number} is at http://127.0.0.1:(\\d+), process (\\d+)\\s`),
    );
    return { node: new Node({ port: Number(port) }), pid: Number(pid) };
  }

  /// Returns the exit code.
  async stop() {
    this.#child.kill("SIGTERM");
    return (await within(longMs, "./dev cluster to end", this.#gone))[0];
  }

  async remove() {
    await this.stop();
    rmSync(this.data, { recursive: true });
  }
}

const clusters = [new DevCluster(), new DevCluster()];
after(() => Promise.all(clusters.map(cluster => cluster.remove())));

test("the first node is killed at once, starts again, and a fourth one joins", async () => {
  const [cluster] = clusters;
  cluster.launch([]);
  const first = await cluster.node(1);
  process.kill(first.pid, "SIGKILL");
  const others = await Promise.all([2, 3].map(number => cluster.node(number)));
  // Sum the leaderships of nodes 2 and 3 in the status table. They can lead all 65 Raft groups only if
  // both were voters in every Raft group before node 1 was killed.
  const leads = table =>
    [...table.matchAll(/^[23] +\d+ +http\S+ +(\d+) +65\/65 +\d+/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
  await until(
    () => `65 new leaders in:\n${cluster.output}`,
    () => cluster.output.split("\nNODE").some(table => /^1 +down /m.test(table) && leads(table) === 65),
  );
  await cluster.says(/node 1 exited with signal 9/);
  await others[0].node.register("ann");

  assert.match((await cluster.run("start", "2")).text, /node 2 is already running/);
  assert.match((await cluster.run("start", "7")).text, /there is no node 7/);
  assert.match((await cluster.run()).text, /another cluster uses/);
  const squatter = createServer(socket => socket.destroy()).listen(first.node.port, "127.0.0.1");
  await once(squatter, "listening");
  assert.match((await cluster.run("start", "1")).text, /node 1 failed to start: .*listen/);
  await once(squatter.close(), "close");
  assert.deepEqual(await cluster.run("start", "1"), { code: 0, text: `==> node 1 is at ${first.node.http}\n` });
  await first.node.login("ann");

  const added = await cluster.run("add");
  const [, port] = /^==> node 4 is at http:\S+:(\d+)$/m.exec(added.text) ?? assert.fail(added.text);
  await new Node({ port: Number(port) }).login("ann");
  await cluster.says(/^4 +\d+ +http\S+ +\d+ +[1-9]\d*\/\d+ /m);
  assert.doesNotMatch(cluster.output, /node [234] exited|\x1b/);

  assert.equal(await cluster.stop(), 0);
  for (const { pid } of others) assert.throws(() => process.kill(pid, 0), { code: "ESRCH" });
  assert.match((await cluster.run("add")).text, /no cluster is running/);
});

test("on a terminal, one status table is redrawn in place", async () => {
  const [, cluster] = clusters;
  cluster.launch(["--nodes", "1"], [pathOf("../lib/terminal.py"), "24", "80", "python3"]);
  // Expect the escape sequence that moves the terminal cursor up four lines, to redraw the status table.
  await cluster.says(/\r\n\r\nNODE.*\r\n1 .*\r\n.*needs 3 nodes.*\r\n\r\x1b\[4A\x1b\[J\r\nNODE/);
  assert.equal(await cluster.stop(), 0);
});
