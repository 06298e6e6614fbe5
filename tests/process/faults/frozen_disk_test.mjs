// Freezes disks, so that writes never complete. `status`, `upgrade check`, /readyz and /metrics
// must keep responding, and must report the problem.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { SlowDisks } from "../lib/faults/slow_disk.mjs";
import { Node } from "../lib/node.mjs";
import { rest, until } from "../lib/wait.mjs";

/// After this idle time, the node's reserved range of message ids has expired
/// (`limits::high_water_mark_lead`). The next send blocks on the disk write that extends the range,
/// before it reaches the Raft log.
const idleMs = 3000;

function untilSays(node, command, pattern) {
  let text;
  return until(
    () => `${pattern}: ${text}`,
    async () => {
      ({ text } = await adminAt(node, ...command.split(" ")));
      return pattern.test(text);
    },
    { pause: 300 },
  );
}

const untilReadiness = (node, pattern) =>
  until(`${pattern} in /readyz`, async () => pattern.test(await node.readiness()), { pause: 200 });

describe("a frozen disk", { concurrency: true }, () => {
  test("makes a single node critical and not ready", async t => {
    const disks = new SlowDisks();
    const node = await Node.start({ wrap: disks.wrap("a") });
    t.after(() => {
      disks.remove();
      return node.remove();
    });
    const client = await Client.open(node, (await node.accounts("ann"))[0]);
    const { conv } = await client.ask("conv.create", { kind: "group", title: "t", members: [] });
    await rest(idleMs);

    disks.freeze("a");
    client.send(conv, "stuck").catch(() => {}); // it may time out
    await untilSays(node, "status", /^CRITICAL: writes are stalled [^]*node 0 \(.*\) has a stalled or slow disk/);
    await untilReadiness(node, /^not ready; the disk is stalled/);
    assert.match(await node.metrics(), /^caucus_oldest_pending_write_seconds \d{2,}$/m);

    disks.thaw("a");
    await untilSays(node, "status", /^OK/);
    await untilReadiness(node, /^ready$/);
    client.terminate();
  });

  test("makes stopping a node unsafe in an idle cluster, and a second frozen disk is critical", async t => {
    const disks = new SlowDisks();
    const cluster = new Cluster();
    t.after(() => {
      disks.remove();
      return cluster.remove();
    });
    for (const name of "abc") await cluster.launch({ begins: name === "a", wrap: disks.wrap(name) });
    await cluster.ready();
    await cluster.balanced();
    const [a, b, c] = cluster.nodes;
    await untilSays(b, "upgrade check", /^yes.*\n$/);

    disks.freeze("a");
    assert.match((await adminAt(b, "upgrade", "check")).text, /^no: /);
    await Promise.all(
      [a, b].flatMap(node => [
        untilSays(
          node,
          "status",
          /^WARNING: node 0 \(127.0.0.1:\d+\) has a stalled or slow disk[^]*has no fault tolerance/,
        ),
        untilSays(node, "upgrade check", /^no: node 0 has a stalled or slow disk\n/),
        untilSays(node, "upgrade check 0", /^yes/),
      ]),
    );
    await untilReadiness(a, /^not ready; the disk is stalled/);

    disks.freeze("b");
    await untilSays(c, "status", /^CRITICAL: [^]*node 0 \S+, node \d \S+ have stalled or slow disks/);
    assert.match(await c.readiness(), /^ready/);

    for (const name of "ab") disks.thaw(name);
    await untilSays(c, "upgrade check", /^yes/);
  });
});
