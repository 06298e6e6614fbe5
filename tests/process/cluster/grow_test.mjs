// Adds and removes nodes under load. No acknowledged message may be lost, and all Raft groups must
// be fully rebalanced at the end.
import { test } from "node:test";
import { moveMs } from "../lib/cluster.mjs";
import { add, settled, underLoad } from "../lib/traffic/under_load.mjs";
import { until } from "../lib/wait.mjs";

test("a cluster grows from one node to three and five, and shrinks to three", () =>
  underLoad("1 -> 3 -> 5 -> 3", 1, async cluster => {
    await add(cluster, 2);
    await settled(cluster, "1 -> 3", 3);
    await add(cluster, 2);
    await settled(cluster, "3 -> 5", 5);
    // The oldest nodes leave, because they have the most data to transfer.
    const leaving = cluster.nodes.slice(0, 2);
    const staying = cluster.nodes.slice(2);
    for (const node of leaving) await cluster.operate(node.number, "drain", staying[0]);
    for (const node of leaving) {
      await until(
        `node ${node.number} to be empty`,
        async () => {
          const { nodes } = await cluster.status(staying[0]);
          const one = nodes.find(each => each.node === node.number);
          return one.leaders === 0 && one.replicas === 0 && one.placed === 0;
        },
        { ms: moveMs, pause: 300 },
      );
      await cluster.operate(node.number, "remove", staying[0]);
      // The node exits by itself if it is notified of its removal before its cluster links close.
      if (node.alive) await node.stop();
    }
    for (const node of leaving) cluster.forget(node);
    await settled(cluster, "5 -> 3", 3);
  }));
