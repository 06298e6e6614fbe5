// All nodes of a cluster restart at new addresses, as containers do after a
// power cut. The addresses that each node has stored are then useless.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";

test("nodes find each other although all addresses have changed", async () => {
  const before = await Cluster.start(3);
  const after = new Cluster(before.name);
  try {
    const [first] = before.nodes;
    await first.register("ann");
    const ann = await Client.open(first, await first.login("ann"));
    const { conv } = await ann.ask("conv.create", { kind: "group", members: [], title: "Tea" });
    await ann.send(conv, "still here");
    await ann.close();
    const directories = before.nodes.map(node => node.data);
    await Promise.all(before.nodes.map(node => node.stop()));
    for (const data of directories) await after.launch({ data });
    await after.ready();
    const [, second] = after.nodes;
    const again = await Client.open(second, await second.login("ann"));
    const { messages } = await again.ask("msg.history", { conv });
    assert.equal(messages.at(-1).body.text, "still here");
    await again.close();
  } finally {
    await after.remove(); // also removes the data directories
    await before.remove();
  }
});
