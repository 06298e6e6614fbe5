// Tests a rolling upgrade under load. The two binaries differ only in the version that they report (see
// tests/process/older/). releases/upgrade/rolling_upgrade.mjs tests against the real previous release.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Cluster, moveMs } from "../lib/cluster.mjs";
import { fileStates } from "../lib/files.mjs";
import { binary, freePort, run, tempDir } from "../lib/node.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { until } from "../lib/wait.mjs";
import { newestVersion as newer, previousVersion as older } from "../releases/releases.mjs";

const pretender = `${binary}-older`;
let cluster, traffic;

before(async () => {
  cluster = await Cluster.start(3, { program: pretender });
  traffic = await Traffic.begin(cluster);
});
after(async () => {
  await traffic?.close();
  await cluster?.remove();
});

async function restart(node, highest) {
  await node.stop();
  node.program = highest === older ? pretender : binary;
  await node.up();
  await until("the controller to hear the node's versions", async () =>
    (await cluster.status()).nodes.some(one => one.node === node.number && one.versions?.highest === highest),
  );
  await traffic.everyoneWrites();
}

const finish = () => adminAt(cluster.nodes[0], "upgrade", "finish");

test("a new cluster has the version of its first node", async () => {
  const status = await cluster.status();
  assert.equal(status.cluster_version, older);
  assert.equal(status.shards, 64);
});

test("the upgrade cannot be finished while a node is older", async () => {
  await restart(cluster.nodes[0], newer);
  await restart(cluster.nodes[1], newer);
  await cluster.balanced();
  const { code, text } = await finish();
  assert.notEqual(code, 0);
  assert.match(text, RegExp(`node ${cluster.nodes[2].number} does not support version ${newer}`));
  const status = await adminAt(cluster.nodes[0], "status");
  assert.match(status.text, RegExp(`, version ${older},[^]* ${older}-${older} [^]*upgrade finish`));
  assert.match(status.text, RegExp(` ${older}-${newer} `));
});

test("a node can be downgraded, even after all nodes were upgraded", async () => {
  await restart(cluster.nodes[2], newer);
  assert.equal((await cluster.status()).cluster_version, older);
  await restart(cluster.nodes[1], older);
  await restart(cluster.nodes[1], newer);
});

test("before `upgrade finish`, another node's corrupt database already forbids a stop", async () => {
  const [asked, damaged] = cluster.nodes;
  await damaged.stop();
  writeFileSync(join(damaged.data, "db", "caucus.corrupt"), "a bad block");
  await damaged.up();
  const corrupt = RegExp(`node ${damaged.number}: the database is corrupt`);
  await until("the obstacle", async () => corrupt.test((await adminAt(asked, "upgrade", "check")).text));
  await until(
    "a clean scrub",
    async () => {
      await adminAt(damaged, "scrub");
      return (await adminAt(asked, "upgrade", "check")).code === 0;
    },
    { ms: moveMs },
  );
});

test("after `upgrade finish`, every node has the new version", async () => {
  assert.deepEqual(await finish(), { code: 0, text: `the cluster was upgraded from version ${older} to ${newer}\n` });
  await until("each node to log it", () =>
    cluster.nodes.every(node => node.said.includes(`msg=cluster_version_raised version=${newer}`)),
  );
});

test("the older binary then rejects the data directory, and leaves it unchanged", async () => {
  const node = cluster.nodes[2];
  await node.stop();
  const before = fileStates(node.data);
  for (const args of [node.args, ["--repair"]]) {
    const { code, stderr } = await run(["--data", node.data, ...args], { program: pretender });
    assert.equal(code, 2);
    assert.match(stderr, RegExp(`supports version ${older}, but the cluster is at version ${newer}`));
  }
  assert.deepEqual(fileStates(node.data), before);
  await node.up();
});

test("an older node, or one with a different shard count, cannot join", async () => {
  for (const [env, reason] of [
    [{}, /, but the cluster is at version/],
    [{ PRETEND_SHARDS: "32" }, /has 32 shards, but the cluster has 64/],
  ]) {
    const data = tempDir();
    const { code, stderr } = await run(
      [
        "--data",
        data,
        "--listen",
        `127.0.0.1:${await freePort()}`,
        "--cluster-listen",
        `127.0.0.1:${await freePort()}`,
        "--cluster-name",
        cluster.name,
      ],
      { program: pretender, env },
    );
    rmSync(data, { recursive: true });
    assert.equal(code, 2);
    assert.match(stderr, reason);
  }
  assert.equal((await cluster.status()).nodes.length, 3);
});

test("no message was lost, and no node got something unknown", async () => {
  await traffic.everyoneWrites();
  console.log(`upgrade: ${await traffic.end(cluster)}`);
  for (const node of cluster.nodes) assert.doesNotMatch(node.said, /link_item_unknown|malformed/);
});
