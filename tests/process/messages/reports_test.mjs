// Tests what an admin may read and delete in a direct conversation after a user has reported a message.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { until } from "../lib/wait.mjs";

const cluster = new Cluster();
const conv = "d:ann:bob";
let node, shop, root, ann, bob;

async function member(user, role) {
  await shop.ask("user.put", { user, restricted: false, role });
  return Client.open(node, await shop.ask("user.token", { user }));
}

before(async () => {
  node = await cluster.launch({ begins: true });
  await cluster.ready();
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  [root, ann, bob] = await Promise.all([member("root", "admin"), member("ann"), member("bob")]);
  await ann.ask("conv.create", { kind: "direct", members: ["bob"] });
});
after(() => cluster.remove());

test("an admin can delete only a reported message, which is audited", async () => {
  const sent = [await ann.send(conv, "private"), await ann.send(conv, "rude")];
  await bob.ask("msg.report", { conv, seq: sent[1].seq });
  for (const { seq } of [...sent, ...sent])
    assert.deepEqual(await root.ask("report.close", { conv, seq, delete_message: true }), {});
  const { messages } = await bob.ask("msg.history", { conv });
  assert.deepEqual(
    messages.flatMap(({ body }) => body?.text ?? []),
    ["private"],
  );
  await until("the audit line", () => /by=root .*op=report.close .*delete_message=true/.test(node.said));
});

test("a report shows one message as it was, whatever its author does, until it ends", async () => {
  for (const end of [
    seq => root.ask("report.close", { conv, seq }),
    seq => root.ask("report.close", { conv, seq, delete_message: true }),
    seq => shop.ask("msg.delete", { conv, seq }),
    () => shop.ask("conv.delete", { conv }),
  ]) {
    const { seq } = await ann.send(conv, "rude");
    for (const reason of ["an insult", "again"]) await bob.ask("msg.report", { conv, seq, reason });
    await ann.ask("msg.delete", { conv, seq });
    const { reports } = await root.ask("report.list");
    assert.deepEqual(
      reports.map(one => [one.seq, one.reporter, one.reason, one.message.body]),
      [[seq, "bob", "an insult", { text: "rude" }]],
    );
    assert.equal(await root.rejection("msg.history", { conv }), "conv_not_found");
    await end(seq);
    assert.deepEqual(await root.ask("report.list"), { reports: [] });
  }
});
