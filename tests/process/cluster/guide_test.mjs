// Runs the commands in docs/guides/cluster.md, and the cluster secret rotation in
// docs/guides/secrets.md. Each machine is simulated by a network namespace and a directory.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { Cluster } from "../lib/cluster.mjs";
import { Network } from "../lib/faults/network.mjs";
import { Node, binary, tempDir } from "../lib/node.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { until } from "../lib/wait.mjs";

/// Reads a repository file, and makes the Debian package's absolute paths in it relative.
const read = path =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8").replace(/\/(etc|var\/lib)\/caucus/g, ".$&");

/// The code blocks that follow a heading of a guide, each as its lines.
const blocksOf = (guide, heading) =>
  [
    ...read(`docs/guides/${guide}`)
      .split(`## ${heading}\n`)[1]
      .matchAll(/^```\w*\n(.*?)\n```/gms),
  ].map(block => block[1].split("\n"));

const [makeSecret, config, setUp] = blocksOf("cluster.md", "Three machines");
const [makeNewSecret, ...rounds] = blocksOf("secrets.md", "Cluster secret").slice(0, 4);

const shell = (cwd, line) =>
  execFileSync("sh", ["-ec", line], { cwd, env: { PATH: `${dirname(binary)}:${process.env.PATH}` } });

/// A node on a simulated machine. The class imitates apt and systemd; `./dev check package` tests the
/// real ones.
class Machine extends Node {
  constructor(network, place, root) {
    super({
      data: join(root, "var/lib/caucus/data"),
      host: network.host(place),
      port: 8080,
      bare: true,
      // Like the systemd unit, pass only the configuration file, and drop the test harness's options.
      wrap: [...network.wrap(place), "env", "-C", root, "sh", "-c", 'exec "$0" --config etc/caucus/caucus.conf'],
    });
    this.root = root;
    for (const directory of ["etc/caucus", "var/lib/caucus"]) mkdirSync(join(root, directory), { recursive: true });
  }

  /// Copies these files from the folder `from`.
  receive(from, ...names) {
    for (const name of names) copyFileSync(join(from, name), join(this.root, name));
  }

  /// Runs `action`, and waits for a new line in the log that matches.
  async logs(pattern, action) {
    const start = this.said.length;
    await action();
    await until(
      () => `${pattern} in:\n${this.said}`,
      () => pattern.test(this.said.slice(start)),
    );
  }

  async run(lines) {
    for (const line of lines) {
      if (line === "sudo apt install ./caucus_*.deb") {
        writeFileSync(join(this.root, "etc/caucus/caucus.conf"), read("deploy/packaging/deb/caucus.conf"));
        await this.logs(/msg=setup /, () => this.launch());
      } else if (line === "sudo systemctl restart caucus") {
        if (this.alive) await this.stop();
        this.launch();
      } else if (line === "sudo systemctl reload caucus") {
        await this.logs(/msg=cluster_secret_reloaded/, () => process.kill(this.pid, "SIGHUP"));
      } else {
        shell(this.root, line.replace(/sudo |-g caucus /g, ""));
      }
    }
  }
}

describe("an operator who follows the guides", { skip: Network.problem() || false }, () => {
  const cluster = new Cluster();
  let network, desk;

  before(() => {
    desk = tempDir();
    network = new Network(4);
    // Machine 0 has no default route. On the other machines, the default route leads to an empty network.
    for (const place of [1, 2, 3]) network.distract(place);
    shell(desk, makeSecret.join("\n"));
    // Open registration and lift the IP rate limits, because the simulated users all register from one address.
    writeFileSync(
      join(desk, "caucus.conf"),
      `${config.join("\n").replace("= invite", "= open")}\nunlimited-address = 10.0.0.0/8\n`,
    );
  });
  after(async () => {
    try {
      await cluster.remove();
    } finally {
      network?.remove();
      rmSync(desk, { recursive: true });
    }
  });

  function addMachine(place) {
    const machine = new Machine(network, place, join(desk, `machine-${place}`));
    machine.receive(desk, "cluster.secret", "caucus.conf");
    cluster.nodes.push(machine);
    return machine;
  }

  /// Waits until all machines are up in one cluster, at their addresses in the common network.
  async function allAreMembers() {
    await cluster.ready();
    const expected = cluster.nodes.map(({ host, http }) => `${host}:7600 ${http} true`).join();
    let listed;
    await until(
      () => `${expected}, not ${listed}`,
      async () => {
        listed = (await cluster.status()).nodes
          .map(node => `${node.cluster_address} ${node.client_url} ${node.up}`)
          .sort()
          .join();
        return listed === expected;
      },
      { pause: 100 },
    );
  }

  test("gets one cluster from the same three commands on each machine", async () => {
    assert.equal(setUp.length, 3);
    await Promise.all([0, 1, 2].map(place => addMachine(place).run(setUp)));
    await allAreMembers();
    for (const { said } of cluster.nodes) assert.doesNotMatch(said, /handshake_failed/);
  });

  test("rotates the cluster secret under load", async t => {
    const traffic = await Traffic.begin(cluster);
    t.after(() => traffic.close());
    shell(desk, makeNewSecret.join("\n"));
    for (const machine of cluster.nodes) machine.receive(desk, "new.secret");
    await cluster.nodes[0].logs(/msg=link_down/, async () => {
      for (const round of rounds) for (const machine of cluster.nodes) await machine.run(round);
    });
    await traffic.everyoneWrites();
    console.log(`new secret: ${await traffic.end(cluster)}`);
  });

  test("reads in both logs that a fourth machine has the old secret, and fixes it", async () => {
    const late = addMachine(3);
    await late.logs(/msg=handshake_failed .* cluster secret/, () => late.run(setUp.slice(1)));
    await until("a member to name it", () =>
      cluster.others(late).some(({ said }) => said.includes(`msg=handshake_failed address=${late.host} `)),
    );
    copyFileSync(join(desk, "new.secret"), join(late.root, "cluster.secret"));
    await late.run([setUp[1]]);
    process.kill(late.pid, "SIGHUP");
    await allAreMembers();
  });
});
