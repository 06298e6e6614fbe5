// Tests that this build opens the cluster and the encrypted backup of each release that has them.
import assert from "node:assert/strict";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";
import { unpack } from "./archives.mjs";
import { replay, send } from "./exchanges.mjs";
import { newestVersion, previousVersion, releases } from "./releases.mjs";

const work = tempDir();
const clocks = new WrongClocks();
after(() => {
  clocks.remove();
  rmSync(work, { recursive: true });
});

const archived = releases.filter(({ dir }) => existsSync(join(dir, "cluster.tar.xz")));
assert(archived.some(({ clusterVersion }) => clusterVersion < previousVersion));

const operate = ({ operator }, method, route, answer) => ({
  token: operator,
  method,
  path: `/api/v1/admin/${route}`,
  status: 200,
  answer,
});

for (const { version, dir, clusterVersion } of archived) {
  const session = unpack(join(dir, "cluster.tar.xz"), work);
  const { path, args, backedUp, later } = session;
  const optionsNow = () => ({ args, wrap: clocks.wrap("release", session.nowMs - Date.now()), realHashes: true });

  test(`the killed cluster of ${version} starts, first without its most recent node`, async t => {
    const cluster = new Cluster(session.clusterName);
    t.after(() => cluster.remove());
    const options = { ...optionsNow(), files: null };
    const launch = name => cluster.launch({ ...options, data: path(name) });
    const [, ...quorum] = session.nodes;
    for (const name of quorum) await launch(name);
    await cluster.ready();
    const served = Math.max(clusterVersion, previousVersion);
    await replay(cluster.nodes[0], operate(session, "GET", "cluster", { cluster_version: served }));
    await launch(session.nodes[0]);
    await cluster.ready();
    for (const node of cluster.nodes) for (const exchange of [...backedUp, ...later]) await replay(node, exchange);
    for (const user of session.users) await cluster.nodes[0].login(user);

    await replay(cluster.nodes[0], operate(session, "POST", "upgrade/finish", { cluster_version: newestVersion }));
    // A scrub compares the replicas, which have applied the old entries under different releases.
    const scrub = () => caucus("admin", "scrub", "--url", cluster.nodes[0].http, "--token", session.operator);
    await until(
      "all replicas to catch up",
      async () => (await send(cluster.nodes[0], operate(session, "GET", "cluster"))).answer.unsettled === 0,
    );
    const { code, text } = await scrub();
    assert.equal(code, 0, text);
  });

  test(`the encrypted backup of ${version} is restored, with its sessions and passwords`, async t => {
    const from = ["--from", path("backup"), "--backup-key-file", path("backup.key")];
    const { code, text } = await caucus("admin", "restore", ...from, "--data", path("restored"));
    assert.equal(code, 0, text);
    const node = await Node.start({ ...optionsNow(), data: path("restored") });
    t.after(() => node.remove());
    for (const exchange of backedUp) await replay(node, exchange);
    for (const user of session.users) await node.login(user);
  });
}
