// Counts the database rows that a backend or a webhook reads while it catches up on the event feed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { makeKey, readEvents } from "../lib/feed.mjs";
import { Node } from "../lib/node.mjs";
import { oneOfEachShard } from "../lib/shards.mjs";
import { laterTimestamp, parallel, until } from "../lib/wait.mjs";
import { WebhookReceiver, askWebhooks } from "../lib/webhook.mjs";

const args = ["--webhook-private", "--search", "off"]; // the indexer reads rows too
const convs = oneOfEachShard("a:feed-");
const repeat = (count, item) => Array.from({ length: count }, () => item);
/// Each backlog lists the conversation of each message, in the order of sending.
const backlogs = {
  "in all shards": repeat(20, convs).flat(),
  "in one shard": repeat(1000, convs[0]),
  "in one shard after another": convs.slice(0, 10).flatMap(conv => repeat(120, conv)),
};

/// Reads `count` events. Returns their pages.
async function readPages(node, key, after, count) {
  const pages = [];
  while (pages.flat().length < count) {
    const body = await until("a page", async () => {
      const reply = await readEvents(node, key, { after });
      return reply.status === 200 && reply.body;
    });
    assert(body.events.length > 0, "events are missing");
    pages.push(body.events);
    after = body.next;
  }
  return pages;
}

/// Background work reads rows too. One quiet attempt therefore suffices.
async function checkCost(t, nodes, count, catchUp) {
  const readRows = async () =>
    (await Promise.all(nodes.map(node => node.counters("rows_read")))).reduce((sum, [rows]) => sum + rows, 0);
  let cost;
  const costs = [];
  do {
    const before = await readRows();
    await catchUp();
    cost = ((await readRows()) - before) / count;
    costs.push(cost.toFixed(1));
  } while (cost > 5 && costs.length < 10);
  t.diagnostic(`${nodes.length} nodes, ${t.name}: ${costs.join(", ")} rows per event`);
  assert(cost <= 5, `rows per event: ${costs.join(", ")}`);
}

async function checkBacklogs(t, nodes) {
  const [node] = nodes;
  const key = await makeKey(node, "shop");
  const shop = await Client.open(node, { user: "shop", token: key });
  t.after(() => shop.terminate());
  await shop.ask("user.put", { user: "buyer" });
  await parallel(convs, 16, conv => shop.ask("conv.put", { conv, members: ["buyer"] }));
  await laterTimestamp();
  const since = Date.now();
  const all = [];
  for (const [name, backlog] of Object.entries(backlogs))
    await t.test(name, async t => {
      const { next } = (await readEvents(node, key)).body;
      await parallel(backlog, 64, conv => shop.send(conv, "x", { as: "buyer" }));
      let pages;
      const catchUp = async () => (pages = await readPages(node, key, next, backlog.length));
      all.push(...(await catchUp()).flat());
      await checkCost(t, nodes, backlog.length, catchUp);
      assert.equal(pages.length, Math.ceil(backlog.length / 100), "every page is full");
      // The order does not depend on how the pages are divided among the nodes.
      const { events } = (await readEvents(node, key, { after: next, limit: 500 })).body;
      const idOf = ({ id }) => id;
      assert.deepEqual(pages.flat().slice(0, events.length).map(idOf), events.map(idOf));
    });
  for (const conv of convs) {
    const seqs = all.filter(event => event.conv === conv).map(({ seq }) => seq);
    const sent = Object.values(backlogs).flatMap(backlog => backlog.filter(one => one === conv));
    assert.deepEqual(
      seqs,
      sent.map((_, i) => seqs[0] + i),
    );
  }

  await t.test("at a webhook", async t => {
    const receiver = await WebhookReceiver.start();
    t.after(() => receiver.stop());
    receiver.secret = (await askWebhooks(node, key, "PUT", "/crm", { url: receiver.url })).body.webhooks[0].secret;
    await checkCost(t, nodes, all.length, async () => {
      receiver.events.length = 0;
      await askWebhooks(node, key, "POST", "/crm/rewind", { to: since });
      await until("the events", () => receiver.events.length >= all.length);
    });
  });
}

test("one node reads at most 5 rows per event", async t => {
  const node = await Node.start({ args });
  t.after(() => node.remove());
  await checkBacklogs(t, [node]);
});

test("three nodes read at most 5 rows per event", async t => {
  const cluster = await Cluster.start(3, { args });
  t.after(() => cluster.remove());
  await cluster.leadersPlaced();
  await checkBacklogs(t, cluster.nodes);
});
