// Nodes are killed while clients write about 200 events a second, a backend reads the event feed,
// and the receiver of a webhook fails half of the time. The events of each conversation must arrive
// in their order: once in the feed, and at least once at the webhook.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { FeedReader, makeKey, readEvents } from "../lib/feed.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { longMs, rest, until } from "../lib/wait.mjs";
import { WebhookReceiver, askWebhooks } from "../lib/webhook.mjs";

let cluster, receiver;

before(async () => {
  receiver = await WebhookReceiver.start();
  cluster = await Cluster.start(3, { args: ["--webhook-private"] });
});
after(async () => {
  await cluster?.remove();
  await receiver?.stop();
});

/// The highest acknowledged seq of each conversation.
function heads({ sends, changes }) {
  const found = new Map();
  for (const { conv, acks } of [...sends, ...changes])
    for (const { seq } of acks) found.set(conv, Math.max(seq ?? 0, found.get(conv) ?? 0));
  return found;
}

/// Groups `events` by conversation, in arrival order.
function logsOf(events, convs) {
  const logs = new Map(convs.map(conv => [conv, []]));
  for (const event of events) if (event.seq) logs.get(event.conv)?.push(event);
  return logs;
}

async function killEach(traffic) {
  for (const node of cluster.nodes) {
    const killed = performance.now();
    await node.kill();
    await traffic.everyoneWrites(killed);
    await rest(1000);
    await node.up();
    await cluster.settled();
  }
}

/// Waits until `events` has the newest event of each conversation.
async function readToEnd(name, events, wanted) {
  const missing = () => {
    const logs = logsOf(events, [...wanted.keys()]);
    return [...wanted].filter(([conv, head]) => !logs.get(conv).some(({ seq }) => seq === head));
  };
  await until(
    () => `the end of the ${name}: ${JSON.stringify(missing())}`,
    () => missing().length === 0,
    { ms: 2 * longMs, pause: 200 },
  );
}

function checkOrder(name, entries) {
  assert.deepEqual(
    entries,
    entries.map((_, i) => i + 1),
    `order of ${name}`,
  );
}

test("no event is lost through kill -9 of each node", async t => {
  const key = await makeKey(cluster.nodes[0], "crm");
  const begin = await until(
    "the end of the feed",
    async () => {
      const { status, body } = await readEvents(cluster.nodes[0], key);
      return status === 200 && body;
    },
    { pause: 100 },
  );
  const made = await askWebhooks(cluster.nodes[0], key, "PUT", "/crm", { url: receiver.url });
  receiver.secret = made.body.webhooks[0].secret;
  // The receiver fails during every other second. Failing every other request instead would stall
  // delivery with retry backoff.
  receiver.respond = () => (Date.now() % 2000 < 1000 ? 500 : 204);
  const reader = new FeedReader(() => cluster.alive, key, begin.next);
  const traffic = await Traffic.begin(cluster, { pause: 50 });
  try {
    const started = performance.now();
    await killEach(traffic);
    const seconds = (performance.now() - started) / 1000;
    t.diagnostic(await traffic.end(cluster));
    const wanted = heads(traffic.history);
    assert(wanted.size > 0);
    assert(receiver.requests.some(({ status }) => status === 500));
    receiver.respond = () => 204;
    await readToEnd("feed", reader.events, wanted);
    await readToEnd("webhook", receiver.events, wanted);
    await reader.stop();
    const logs = logsOf(reader.events, [...wanted.keys()]);
    const pushed = logsOf(receiver.events, [...wanted.keys()]);
    for (const [conv, entries] of logs) {
      checkOrder(
        `${conv} in the feed`,
        entries.map(({ seq }) => seq),
      );
      // An event may be delivered twice, but first deliveries are in order.
      checkOrder(`${conv} at the webhook`, [...new Set(pushed.get(conv).map(({ seq }) => seq))]);
    }
    for (const { conv, cid, acks } of traffic.history.sends)
      for (const { seq, id } of acks) {
        const event = logs.get(conv)[seq - 1];
        assert.deepEqual([event.cid, event.id], [cid, id]);
      }
    assert.deepEqual(receiver.faults, []);
    t.diagnostic(
      `${Math.round(reader.events.length / seconds)} events a ` +
        `second; ${reader.problems} requests without a page; the webhook got ${
          receiver.events.length - reader.events.length
        } events again`,
    );
  } finally {
    await reader.stop().catch(() => {});
    await traffic.close();
  }
});

test("all nodes call the moderation webhook, also after the controller has died", async t => {
  const checker = await WebhookReceiver.start();
  t.after(() => checker.stop());
  checker.decide = () => ({ action: "refuse", reason: "Closed today." });
  const { controller } = await cluster.settled();
  const leader = cluster.nodes.find(({ number }) => number === controller);
  const [node] = cluster.others(leader);
  const token = await makeKey(node, "shop");
  const made = await askWebhooks(node, token, "PUT", "/rules", { url: checker.url, check: { timeout_ms: 5000 } });
  checker.secret = made.body.webhooks.find(({ secret }) => secret).secret;
  const shop = await Client.open(node, { user: "shop", token });
  t.after(() => shop.terminate());
  await shop.ask("user.put", { user: "buyer" });
  const convs = Array.from({ length: 12 }, (_, i) => `a:order-${i}`);
  await Promise.all(convs.map(conv => shop.ask("conv.put", { conv, members: ["buyer"], check: "rules" })));
  const expectRejections = () =>
    Promise.all(
      convs.map(async conv => {
        const { message } = await until("a final answer", () =>
          shop.send(conv, "x", { as: "buyer" }).catch(error => !error.retry && error),
        );
        assert.match(message, /refused: Closed today/);
      }),
    );
  await expectRejections();
  await leader.kill();
  await expectRejections();
  assert.deepEqual(checker.faults, []);
});
