// Nodes whose clocks are hours or days ahead, and are corrected while they run.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";

const hour = 3600000;
const day = 24 * hour;

let clocks;
before(() => (clocks = new WrongClocks()));
after(() => clocks?.remove());

const near = (ts, now) =>
  assert(Math.abs(ts - now) < 60000, `dated ${new Date(ts).toISOString()} at ${new Date(now).toISOString()}`);

test("messages have the right time after the node's clock was corrected", async () => {
  const node = await Node.start({ wrap: clocks.wrap("one", 3 * hour) });
  try {
    const [ann] = await node.accounts("ann");
    const client = await Client.open(node, ann);
    const { conv } = await client.ask("conv.create", { kind: "group", title: "t", members: [] });
    const first = await client.send(conv, "ahead");
    near(first.ts, Date.now() + 3 * hour);
    clocks.set("one", 0);
    const cid = "once";
    const say = () => client.ask("msg.send", { conv, cid, body: { text: "right" } });
    const second = await say();
    near(second.ts, Date.now());
    assert(BigInt(second.id) > BigInt(first.id), "ids rise");
    const edit = await client.ask("msg.edit", { conv, seq: second.seq, body: { text: "edited" } });
    near(edit.ts, Date.now());
    assert.deepEqual(await say(), { ...second, superseded: true }, "a retry has the same time");
    const { messages } = await client.ask("msg.history", { conv, limit: 10 });
    const kept = messages.find(one => one.seq === second.seq);
    assert.equal(kept.ts, second.ts);
    assert.equal(kept.edited, edit.ts);
    await until("the warning", () =>
      /msg=clock_behind_ids reason="this node's clock is 10\d\d\d s behind/.test(node.said),
    );
    // After a restart, timestamps must still follow the corrected clock, and message ids must still increase.
    await node.stop();
    await node.up();
    const again = await Client.open(node, ann);
    const third = await again.send(conv, "later");
    near(third.ts, Date.now());
    assert(BigInt(third.id) > BigInt(edit.id));
    again.terminate();
    client.terminate();
  } finally {
    await node.remove();
  }
});

test("a node that starts with a date in the future keeps its messages", async t => {
  const node = await Node.start({ args: ["--keep-messages", "30d"], wrap: clocks.wrap("future") });
  t.after(() => node.remove());
  const key = { user: "shop", token: await addKey(node, "shop") };
  const conv = "a:kept";
  let shop = await Client.open(node, key);
  await shop.ask("conv.put", { conv, members: ["shop"] });
  const { seq } = await shop.send(conv, "today");
  const firstSeq = async () => (await shop.ask("msg.history", { conv, after: 0 })).first_seq;
  // On the second start, the node also has a stored message with a future timestamp.
  for (const start of [1, 2]) {
    await node.stop();
    clocks.set("future", 365 * day);
    await node.up();
    shop = await Client.open(node, key);
    await shop.send(conv, "next year");
    // Import an expired message. Its disappearance shows that the retention job has run.
    const old = `a:old-${start}`;
    await shop.ask("conv.put", { conv: old, members: ["shop"] });
    await shop.ask("msg.import", {
      conv: old,
      messages: [{ from: "shop", cid: "c", body: {}, ts: Date.now() - 31 * day }],
    });
    await shop.event("the expiry", e => e.ev === "conv.expired" && e.conv === old);
    assert((await firstSeq()) <= seq);
  }
  await until("the warning", () => /msg=clock_jumped/.test(node.said));
  await node.stop();
  node.args = [...node.args, "--trust-clock"];
  await node.up();
  shop = await Client.open(node, key);
  await until("the expiry", async () => (await firstSeq()) > seq);
});

test("a leader whose clock is 8 days ahead stores no message twice", async () => {
  const cluster = new Cluster();
  try {
    for (const i of [0, 1, 2])
      await cluster.launch({ begins: i === 0, wrap: clocks.wrap(`node${i}`, i === 2 ? 8 * day : 0) });
    await cluster.ready();
    await cluster.balanced();
    const [second, , ahead] = cluster.nodes;
    await until("the skew in the status", async () =>
      /clock is over a minute ahead/.test(JSON.stringify(await cluster.status())),
    );
    const [ann] = await second.accounts("ann");
    const client = await Client.open(second, ann);
    const sent = [];
    for (let i = 0; i < 16; ++i) {
      // Create enough group chats that every node is the shard leader for some of them.
      const { conv } = await client.ask("conv.create", { kind: "group", title: `${i}`, members: [] });
      const message = { conv, cid: "c", body: { text: "once" } };
      sent.push({ message, ack: await client.ask("msg.send", message) });
    }
    const again = async () => {
      for (const { message, ack } of sent) {
        const client = await Client.open(second, ann);
        await until("an answer", async () => {
          const reply = await client
            .ask("msg.send", message)
            .catch(error => (error.retry ? null : Promise.reject(error)));
          if (reply) assert.deepEqual(reply, ack);
          return reply;
        });
        client.terminate();
      }
    };
    await ahead.stop(); // leadership moves to nodes whose clocks differ
    await again();
    await ahead.up();
    await cluster.settled();
    await second.stop();
    await second.up();
    await cluster.settled(); // leadership may return to the node `ahead`
    await again();
    client.terminate();
  } finally {
    await cluster.remove();
  }
});
