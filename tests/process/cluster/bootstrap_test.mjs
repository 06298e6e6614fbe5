// Tests --bootstrap-expect with real nodes. tests/cluster/bootstrap/ covers message orderings and
// faults in simulation.
import assert from "node:assert/strict";
import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node, freePort, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

function newCluster(t) {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  return cluster;
}

const says = (node, pattern) =>
  until(
    () => `${pattern} in:\n${node.said}`,
    () => pattern.test(node.said),
  );
const status = node => caucus("admin", "status", "--data", node.data);

/// Runs a single node, registers these users, and returns its data directory.
async function singleDirectory(...users) {
  const node = await Node.start();
  try {
    await node.accounts(...users);
    await until("the node to be in its map", async () => (await status(node)).code === 0);
  } finally {
    await node.stop();
  }
  return node.data;
}

describe("bootstrap", { concurrency: true }, () => {
  test("nodes wait for the third, and the cluster survives the loss of an initial member's disk", async t => {
    const cluster = newCluster(t);
    const launch = number => cluster.launch({ expect: 3, args: ["--node", `${number}`] });
    const [first, second] = [await launch(0), await launch(1)];
    const waits = /waiting for a cluster, or 1 more of 3 empty nodes; found 127.0.0.1:\d+ \(empty\)/;
    await says(first, waits);
    // The node would close a kept-alive connection when it joins, which could fail the next probe.
    const probe = await fetch(`${first.http}/healthz`);
    assert.deepEqual([probe.status, probe.headers.get("connection")], [200, "close"]);
    const shown = /waiting for a cluster, or 1 more of 3 empty nodes; other nodes found: 1; this node's log/;
    assert.match(await first.readiness(), shown);
    assert.doesNotMatch(await first.readiness(), /127\.0\.0\.1/);
    assert.match((await status(first)).text, shown);

    await launch(2);
    await says(first, /msg=founded/);
    await first.kill();
    rmSync(first.data, { recursive: true });
    first.launch();
    await cluster.ready();
    await second.register("ann");
    await first.login("ann");
    assert.equal(first.number, 3);
    assert.equal(new Set(cluster.nodes.flatMap(({ said }) => said.match(/cluster=\w+/g))).size, 1);
  });

  test("a node with data grows into a cluster, an unused data directory is set aside, and a second used one or an old copy is rejected", async t => {
    const cluster = newCluster(t);
    const directories = await Promise.all([singleDirectory("ann"), singleDirectory(), singleDirectory("bob")]);
    const launch = data => cluster.launch({ expect: 3, data, files: null });
    const snapshot = tempDir();
    cpSync(directories[0], snapshot, { recursive: true });
    const used = await launch(directories[0]);
    const unused = await launch(directories[1]);
    await cluster.ready();
    await unused.login("ann");
    assert(existsSync(join(unused.data, "unused-1/db")));

    const rival = await launch(directories[2]);
    await says(rival, /already contains data.*move this data directory aside/);
    await until("it to end", () => !rival.alive);
    rival.args = [];
    await rival.up();
    await rival.login("bob");

    await used.kill();
    const stale = await launch(snapshot);
    await says(stale, /the data directory is an outdated copy/);
    await until("it to end", () => !stale.alive);
  });

  test("a node without users keeps a changed setting when it gets cluster options", async t => {
    const cluster = newCluster(t);
    const single = await Node.start();
    t.after(() => single.remove());
    const { code, text } = await caucus("admin", "settings", "registration", "closed", "--data", single.data);
    assert.equal(code, 0, text);
    await single.stop();
    const grown = await cluster.launch({ expect: 3, data: single.data, files: null });
    await grown.ready();
    await assert.rejects(grown.register("ann"), /forbidden/);
  });

  test("a node with a copied data directory refuses to start, or exits when it meets the original", async t => {
    const cluster = newCluster(t);
    const [data, copied] = [await singleDirectory("ann"), tempDir()];
    cpSync(data, copied, { recursive: true });
    const links = `127.0.0.1:${await freePort()}`;
    const original = await cluster.launch({ expect: 3, data, files: null, args: ["--discovery-seed", links] });
    await original.ready();
    const copy = await cluster.launch({
      expect: 3,
      data: copied,
      files: null,
      links,
      args: ["--discovery-multicast", "off"],
    });
    await copy.ends();
    assert.match(copy.said, /msg=duplicate_node/);
    copy.args.push("--discovery-seed", /address=(\S+)/.exec(original.said)[1]);
    copy.launch();
    await says(copy, /caucusd: the node at \S+ is running with a copy/);
    await until("it to end", () => !copy.alive);
    await original.login("ann");
  });

  test("two clusters with the same name raise a critical problem if one has the other as a seed", async t => {
    const cluster = newCluster(t);
    const links = `127.0.0.1:${await freePort()}`;
    const alone = { begins: true, files: null, args: ["--discovery-multicast", "off"] };
    await cluster.launch({ ...alone, links });
    const other = await cluster.launch(alone);
    await cluster.ready();
    await other.stop();
    other.args.push("--discovery-seed", links);
    await other.up();
    for (const node of cluster.nodes) {
      await says(node, /msg=another_cluster_of_this_name/);
      await until("a critical status", async () => {
        const { health, problems } = await cluster.status(node);
        return health === "critical" && problems.join().includes("another cluster");
      });
      assert.equal((await cluster.status(node)).nodes.length, 1);
    }
  });
});
