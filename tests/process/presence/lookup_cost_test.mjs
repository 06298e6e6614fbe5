// Counts the work behind lookups and events, on a node with several I/O threads.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const THREADS = 8;
const ROUNDS = 10;
const users = Array.from({ length: 2 * THREADS }, (_, i) => `user${i}`);
let node, clients, conv;

before(async () => {
  const unlimited = ["--commands-per-second", "0", "--user-commands-per-second", "0"];
  node = await Node.start({ args: ["--io-threads", String(THREADS), "--worker-threads", "3", ...unlimited] });
  clients = await Promise.all((await node.accounts(...users)).map(account => Client.open(node, account)));
  ({ conv } = await clients[0].ask("conv.create", { kind: "group", members: users.slice(1) }));
});
after(() => node?.remove());

const ROWS = "caucus_rows_read_total";
const MESSAGES = "caf_system_processed_messages_total";
const messagesOf = actor => `caf_actor_processing_time_seconds_count{name="${actor}"}`;

/// Checks how much each metric grows per `action`. Repeats the measurement if background work has distorted it.
async function checkCost(action, limits) {
  const value = (text, name) => Number.parseFloat(text.split(`\n${name} `)[1]);
  await until(`a cost of at most ${JSON.stringify(limits)}`, async () => {
    const start = await node.metrics();
    for (let i = 0; i < ROUNDS; ++i) await action();
    const end = await node.metrics();
    return Object.entries(limits).every(([name, max]) => value(end, name) - value(start, name) <= max * ROUNDS);
  });
}

test("a repeated lookup reads no rows, and takes few actor messages", async () => {
  const lookups = { "profile.get": { users }, "presence.get": { users }, "conv.members": { conv } };
  for (const [op, fields] of Object.entries(lookups))
    await checkCost(() => clients[0].ask(op, fields), { [ROWS]: 0.5, [MESSAGES]: 12, [messagesOf("router")]: 0 });
});

test("an event reaches only the I/O threads of its receivers, and the first thread", async () => {
  const direct = await clients[0].ask("conv.create", { kind: "direct", members: [users[1]] });
  await checkCost(() => clients[0].send(direct.conv, "hello"), { [messagesOf("relay")]: 4 });
});

test("messages, typing and presence reach the receivers on every I/O thread", async () => {
  const [ann, ...others] = clients;
  for (const client of others) await client.ask("presence.watch", { conv });
  await ann.ask("typing", { conv, on: true });
  await ann.send(conv, "hello");
  await ann.ask("presence.set", { status: "away" });
  for (const client of others)
    for (const name of ["typing", "message", "presence.batch"])
      await client.event(name, event => event.ev === name && event.conv === conv);
});

test("cached lookups follow a new name, invisibility and a block at once", async () => {
  const [, , ann, bob, cat] = clients;
  const statusOf = async ({ user }) => (await ann.ask("presence.get", { users: [user] })).presence[0].status;
  assert.deepEqual([await statusOf(bob), await statusOf(cat)], ["online", "online"]);
  await bob.ask("profile.set", { name: "Robert" });
  assert.equal((await ann.ask("profile.get", { users: [bob.user] })).profiles[0].name, "Robert");
  await bob.ask("presence.set", { status: "invisible" });
  await cat.ask("block.add", { user: ann.user });
  assert.deepEqual([await statusOf(bob), await statusOf(cat)], ["offline", "offline"]);
});
