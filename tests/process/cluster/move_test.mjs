// Tests a migration from caucus-redis to caucusd while users are chatting.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import WebSocket from "ws";
import { CaucusClient, login } from "../../../clients/javascript/caucus.js";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Node, password } from "../lib/node.mjs";
import { Redis, startSimple } from "../lib/redis.mjs";
import { longMs, until, within } from "../lib/wait.mjs";

const direct = "d:ann:bob";
let redis, old, node, key, group;
const clients = [];

before(async () => {
  redis = await Redis.start();
  [old, node] = await Promise.all([startSimple(redis), Node.start()]);
  await old.accounts("ann", "bob", "cat");
  await until(
    "a key",
    async () => {
      const { text } = await adminAt(node, "key", "add", "importer", "--role", "service");
      key = /ck_[\w-]{43}/.exec(text)?.[0];
      return key;
    },
    { pause: 200 },
  );
});
after(async () => {
  for (const client of clients) client.close();
  await Promise.all([old?.remove(), node?.remove()]);
  await redis?.remove();
});

/// Logs in at this URL and connects, as the web client does.
async function enter(address, user) {
  const { token } = await login(address, { user, password });
  const client = new CaucusClient({ url: `${address.replace("http", "ws")}/ws`, token, WebSocket });
  clients.push(client);
  client.heard = [];
  client.on("messages", ({ conversation, messages }) => {
    for (const { from, body } of messages) client.heard.push([conversation.conv, from, body.text]);
  });
  const ready = new Promise(resolve => client.on("ready", resolve));
  client.connect();
  await within(longMs, `${user} to be up to date`, ready);
  return client;
}

const move = (...more) =>
  caucus("import", "redis", "--from", `redis://127.0.0.1:${redis.port}`, "--url", node.http, "--key", key, ...more);

const texts = async (client, conv) =>
  (await client.history(conv, { limit: 100 })).messages
    .filter(({ ev }) => ev === undefined)
    .map(({ from, body }) => `${from}: ${body.text}`);

test("an import copies users, rooms and messages, and a second import copies what is new", async () => {
  const ann = await enter(old.http, "ann");
  const bob = await enter(old.http, "bob");
  await ann.create({ kind: "direct", members: ["bob"] });
  ({ conv: group } = await ann.create({ kind: "group", title: "Tea", members: ["bob", "cat"] }));
  for (let i = 0; i < 130; ++i) await ann.send(direct, { text: `${i}` });
  await bob.send(group, { text: "Tea?", sugar: 2 });
  const first = await move();
  assert.equal(first.code, 0, first.text);
  assert.match(first.text, /new: 3 users and 131 messages, in 2 conversations/);
  await bob.send(direct, { text: "meanwhile" }); // users keep chatting
  const second = await move();
  assert.equal(second.code, 0, second.text);
  assert.match(second.text, /new: 0 users and 1 message/);
  assert.match(second.text, /already present: 131 messages/);
});

test("users continue at the same URL, with their passwords", async () => {
  const address = old.http;
  await clients[0].send(direct, { text: "the last one" });
  for (const client of clients) client.close();
  await old.stop();
  assert.match((await move()).text, /new: 0 users and 1 message/);
  await node.stop();
  node.port = old.port;
  await node.up();
  assert.equal(node.http, address);

  const ann = await enter(address, "ann");
  const bob = await enter(address, "bob");
  const before = await texts(bob, direct);
  assert.equal(before.length, 100);
  assert.deepEqual(before.slice(-3), ["ann: 129", "bob: meanwhile", "ann: the last one"]);
  const {
    messages: [tea],
  } = await ann.history(group, { limit: 1, before: 2 });
  assert.equal(JSON.stringify(tea.body), '{"text":"Tea?","sugar":2}');
  assert.deepEqual([...bob.conversations.keys()].toSorted(), [group, direct].toSorted());
  assert.equal(bob.conversations.get(group).title, "Tea");

  await ann.send(direct, { text: "here we are" });
  await bob.send(group, { text: "still hot" });
  await until(
    "both messages",
    () =>
      bob.heard.some(([, , text]) => text === "here we are") && ann.heard.some(([, , text]) => text === "still hot"),
  );
  await ann.update(group, { title: "More tea" }); // Ann still owns the group
  await assert.rejects(login(address, { user: "cat", password: "wrong" }));
});

test("data written by another chat application is imported too", async () => {
  const hello = '{"user":"Bob Jones","msg":"Hello Alice!"}';
  await redis.cli("ZADD", "shop:1", "1678901234", hello);
  await redis.cli("ZADD", "shop:1", "1678901235", "no JSON");
  const { code, text } = await move("--match", "shop:*");
  assert.equal(code, 1, text);
  assert.match(text, /1 message, in 1 conversation/);
  assert.match(text, /1 {2}messages that are not JSON objects/);
  assert.match(text, /Bob Jones is Bob_Jones~\d+/);
});

test("a wrong address and a wrong pattern are errors that say what to do", async () => {
  assert.match((await move("--match", "nothing:*")).text, /no sorted set/);
  for (const from of ["http://127.0.0.1", "redis://127.0.0.1:1"]) {
    const wrong = await caucus("import", "redis", "--from", from, "--key", key);
    assert.equal(wrong.code, 1);
    assert.match(wrong.text, /redis:\/\/|cannot connect to Redis/);
  }
});
