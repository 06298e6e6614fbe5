// Tests how backends and operators manage webhooks. feed_cluster_test.mjs tests that webhooks lose
// no events.
import assert from "node:assert/strict";
import { once } from "node:events";
import { after, before, test } from "node:test";
import express from "express";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { makeKey } from "../lib/feed.mjs";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";
import { WebhookReceiver, askWebhooks } from "../lib/webhook.mjs";

let node, key, accounts, ann, conv, receiver;

before(async () => {
  node = await Node.start({ args: ["--webhook-private"] });
  key = await makeKey(node, "crm");
  accounts = await node.accounts("ann", "bob");
  ann = await Client.open(node, accounts[0]);
  ({ conv } = await ann.ask("conv.create", { kind: "group", members: ["bob"], title: "tea" }));
  receiver = await WebhookReceiver.start();
});
after(async () => {
  ann?.terminate();
  await receiver?.stop();
  await node?.remove();
});

const ask = (...request) => askWebhooks(node, key, ...request);

test("changes at the same time all succeed", async () => {
  const names = Array.from({ length: 8 }, (_, i) => `hook${i}`);
  const send = (method, path, body) =>
    fetch(`${node.http}/api/v1/webhooks${path}`, {
      method,
      body: JSON.stringify(body),
      headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
    });
  await ask("GET"); // retries until the cluster has elected a leader
  const replies = await Promise.all(
    names.flatMap(name => [send("PUT", `/${name}`, { url: receiver.url, types: ["user.changed"] }), send("GET", "")]),
  );
  assert.deepEqual(
    replies.map(({ status }) => status),
    replies.map(() => 200),
  );
  const { body } = await ask("GET");
  assert.deepEqual(
    body.webhooks.map(({ name }) => name),
    names,
  );
  await Promise.all(names.map(name => send("DELETE", `/${name}`, {})));
  assert.deepEqual((await ask("GET")).body.webhooks, []);
});

test("operators see, rewind and remove webhooks", async () => {
  const made = await ask("PUT", "/crm", { url: receiver.url, types: ["message"] });
  assert.equal(made.status, 200, JSON.stringify(made.body));
  receiver.secret = made.body.webhooks[0].secret;
  const sent = await ann.send(conv, "one");
  const arrives = () => receiver.events.find(({ id }) => id === sent.id);
  const event = await until("the event", arrives);
  assert.deepEqual([event.ev, event.conv, event.seq, event.body.text], ["message", conv, sent.seq, "one"]);
  const listed = await adminAt(node, "webhook", "list");
  assert.equal(listed.code, 0, listed.text);
  assert.match(listed.text, /^crm {2}http:\/\/127\.0\.0\.1/);
  receiver.events.length = 0;
  const again = await adminAt(node, "webhook", "rewind", "crm", "--to", "2020-01-01");
  assert.equal(again.code, 0, again.text);
  await until("the event again", arrives);
  assert.deepEqual(receiver.faults, []);
  const removed = await adminAt(node, "webhook", "remove", "crm");
  assert.equal(removed.code, 0, removed.text);
  assert.deepEqual((await ask("GET")).body.webhooks, []);
  assert.equal((await ask("DELETE", "/crm")).status, 404);
});

/// Adds a webhook whose receiver is Express. Calls `check` with the events that
/// it accepts and the statuses of its errors.
async function withExpress(name, options, check) {
  const events = [];
  const errors = [];
  const server = express()
    .use(express.json(options))
    .post("/", ({ body }, response) => {
      events.push(...body.events);
      response.sendStatus(204);
    })
    .use((error, _request, response, _next) => {
      errors.push(error.status);
      response.sendStatus(error.status);
    })
    .listen(0, "127.0.0.1");
  await once(server, "listening");
  try {
    await ask("PUT", `/${name}`, { types: ["message"], url: `http://127.0.0.1:${server.address().port}/` });
    await check(events, errors);
  } finally {
    await ask("DELETE", `/${name}`);
    server.closeAllConnections();
    server.close();
  }
}

const long = i => `${i} ${"x".repeat(15000)}`;

test("Express takes all requests with its default limit", () =>
  withExpress("shop", undefined, async (events, errors) => {
    const sent = await ann.sendMany(conv, 24, long);
    await until("all events", () => events.length >= sent.length);
    assert.deepEqual(
      events.map(({ body }) => body.text),
      sent.map((_, i) => long(i)),
    );
    assert.deepEqual(errors, []);
  }));

test("requests shrink after 413, and no event blocks the others", () =>
  withExpress("small", { limit: "10kb" }, async (events, errors) => {
    const texts = [...Array(12).fill("x".repeat(3000)), long(0), "the end"];
    const sent = await ann.sendMany(conv, texts.length, i => texts[i]);
    await until("all events", () => events.length >= sent.length);
    assert.deepEqual(
      events.map(({ seq, body, truncated }) => [seq, truncated ?? body.text]),
      sent.map(({ seq }, i) => [seq, i === 12 || texts[i]]),
    );
    assert(errors.includes(413));
    await until("a line in the log", () =>
      node.said.includes(`msg=webhook_event_truncated webhook=small reason="message ${conv} ${sent[12].seq} `),
    );
  }));

test("a retry has no text that was deleted or replaced, and the operator sees " + "where it waits", async () => {
  const made = await ask("PUT", "/late", { url: receiver.url });
  receiver.secret = made.body.webhooks[0].secret;
  receiver.events.length = receiver.requests.length = 0;
  receiver.respond = () => 500;
  const deleted = await ann.send(conv, "secret one");
  const edited = await ann.send(conv, "secret two");
  await ann.ask("msg.edit", { conv, seq: edited.seq, body: { text: "secret 3" } });
  const place = `HTTP 500 (first event: message ${conv} ${deleted.seq})`;
  await until("a line in the log", () => node.said.includes(`msg=webhook_failed webhook=late`));
  assert((await adminAt(node, "webhook", "list")).text.includes(place));
  await ann.ask("msg.delete", { conv, seq: deleted.seq });
  await ann.ask("msg.edit", { conv, seq: edited.seq, body: { text: "public" } });
  // Accept only later webhook requests, because one that is already in flight may contain the old text.
  const inFlight = receiver.requests.length;
  receiver.respond = () => (receiver.requests.length > inFlight ? 204 : 500);
  await until("all events", () => receiver.events.length >= 5);
  assert.deepEqual(
    receiver.events.map(({ ev, body }) => [ev, body?.text]),
    [
      ["message", undefined],
      ["message", "public"],
      ["message.edited", "public"],
      ["message.deleted", undefined],
      ["message.edited", "public"],
    ],
  );
  assert.notEqual(receiver.requests[inFlight + 1].id, receiver.requests[0].id);
  assert.deepEqual(receiver.faults, []);
  await ask("DELETE", "/late");
});

test("members cannot manage webhooks", async () => {
  const status = async token => (await askWebhooks(node, token, "GET")).status;
  assert.equal(await status(accounts[0].token), 403);
  assert.equal(await status("nonsense"), 401);
});

test("a URL without a receiver is rejected", async () => {
  for (const url of [
    "ftp://a.example",
    "http://",
    "http://u:p@a.example/",
    "http://a.example/#x",
    "http://a.example:0/",
  ]) {
    const { status, body } = await ask("PUT", "/odd", { url });
    assert.equal(status, 400, url);
    assert.match(JSON.stringify(body), /`url` /);
  }
});
