// ./dev check upgrade: the checks in docs/guides/upgrade.md must not pass while a node of either release has a
// stalled disk. The cluster is idle, so only the checks' own writes can reveal the stall.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { adminAt, runCli } from "../../lib/caucus.mjs";
import { Cluster } from "../../lib/cluster.mjs";
import { SlowDisks } from "../../lib/faults/slow_disk.mjs";
import { current, previous } from "./builds.mjs";

const disks = new SlowDisks();
const cluster = new Cluster();

before(async () => {
  for (const name of "abc")
    await cluster.launch({ begins: name === "a", wrap: disks.wrap(name), program: previous.caucusd });
  await cluster.ready();
});
after(() => {
  disks.remove();
  return cluster.remove();
});

/// Freezes each disk in turn. `check` receives the number of seconds that it may take.
async function expectDetection(check) {
  for (const name of "abc") {
    await cluster.balanced();
    disks.freeze(name);
    const stalled = await check("15");
    disks.thaw(name);
    assert.notEqual(stalled.code, 0, `disk ${name}: ${stalled.text}`);
    const healthy = await check("100");
    assert.equal(healthy.code, 0, healthy.text);
  }
}

test("the upgrade check of the previous release passes only if no disk is stalled", () =>
  expectDetection(seconds =>
    runCli(previous.caucus, "admin", "upgrade", "check", "--wait", seconds, "--data", cluster.nodes[1].data),
  ));

test("the upgrade check of the first upgraded node passes only if no disk is stalled", async () => {
  const node = cluster.nodes[1];
  await node.stop();
  node.program = current.caucusd;
  await node.up();
  await expectDetection(seconds => adminAt(node, "upgrade", "check", "--wait", seconds));
});
