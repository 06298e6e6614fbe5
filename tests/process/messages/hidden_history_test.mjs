// Tests that a new member learns nothing about hidden messages. Two groups differ only in those messages, and in what
// happens to them. Every declared read, every command on a hidden message and the live events must be the same in both.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { commands, poll } from "../lib/commands.mjs";
import { Node } from "../lib/node.mjs";
import { upload } from "../lib/uploads.mjs";
import { parallel, until } from "../lib/wait.mjs";

const crowd = Array.from({ length: 100 }, (_, i) => `extra${i}`);
let node, shop;
let count = 0;

before(async () => {
  node = await Node.start();
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  await parallel(["ann", "bob", "mole", ...crowd], 20, user => shop.ask("user.put", { user, restricted: false }));
});
after(() => node?.remove());

const people = { members: ["mole"], outsiders: ["ann"], user: "mole" };
const messageCommands = commands.filter(({ fields }) =>
  /"SEQ"/.test(JSON.stringify(fields({ ...people, seq: "SEQ" }))),
);
const reads = commands.filter(({ effect }) => effect === "reads");

/// Sends a message for each command, then a thread. Without secrets, sends as many plain messages.
async function writeHistory(conv, hasSecrets) {
  const send = async more =>
    (await (hasSecrets ? shop.send(conv, "first", { as: "mole", ...more }) : shop.send(conv, "x", { as: "ann" }))).seq;
  const file = await upload(node, (await shop.ask("user.token", { user: "mole" })).token, "x", { conv });
  const targets = [];
  for (const { needsStream } of messageCommands) targets.push(await send(needsStream ? { stream: true } : poll));
  const root = await send({ files: [{ id: file }], body: { text: "the secret" } });
  await send({ reply_to: root, mentions: ["ann"] });
  // Which thread a visible reply belongs to is part of that reply.
  const { seq: parent } = await shop.send(conv, "x", { as: hasSecrets ? "mole" : "ann", reply_to: root });
  return { file, targets, root, parent };
}

/// Applies every command to a hidden message. Returns the latest seq.
async function changeSecrets({ conv, targets, root, eve }) {
  for (const [i, { op, fields, takesAway, sender }] of messageCommands.entries()) {
    const as = sender === "all users" ? "mole" : undefined;
    for (const make of [fields, takesAway, takesAway && fields].filter(Boolean))
      await shop.ask(op, { as, ...make({ conv, seq: targets[i] }) });
  }
  const body = { text: "the secret" };
  return (await shop.ask("msg.edit", { as: "mole", conv, seq: root, body, mentions: [eve.user] })).seq;
}

async function writeReplies({ conv, root, parent, eve }) {
  const reply = async (reply_to, more) => (await shop.send(conv, "hello", { as: "bob", reply_to, ...more })).seq;
  const visible = await reply(root, { in_thread: true });
  await shop.ask("msg.pin", { conv, seq: await reply(parent) });
  await shop.ask("msg.delete", { conv, seq: await reply(parent) });
  await reply(root, { stream: true });
  await eve.send(conv, "hello", { reply_to: visible, thread_only: true });
  const followed = await reply(root, { thread_only: true });
  return { visible, followed, head: await reply(parent, { mentions: [eve.user] }) };
}

/// Without `changedUpTo`, the group has secrets. With it, reactions to one message fill the log up to that seq.
async function createWorld(extras, changedUpTo) {
  const [conv, user] = [`a:world${++count}`, `eve${count}`];
  await shop.ask("conv.put", { conv, members: ["ann", "bob", "mole", ...extras], history: "joined", open: true });
  const history = await writeHistory(conv, !changedUpTo);
  await shop.ask("user.put", { user, restricted: false });
  await shop.ask("conv.add", { conv, members: [user] });
  await shop.ask("conv.update", { conv, history: "shared" }); // affects only later members
  await until("Eve's list", async () => (await shop.ask("conv.list", { as: user })).conversations.length > 0);
  const eve = await Client.open(node, await shop.ask("user.token", { user }));
  await eve.ask("sync");
  const world = { conv, eve, ...history, start: (await eve.ask("conv.info", { conv })).head };
  world.changedUpTo = changedUpTo ?? (await changeSecrets(world));
  for (let seq = world.start; changedUpTo && seq < changedUpTo; ++seq)
    await shop.ask("msg.react", { as: "ann", conv, seq: world.parent, reaction: `${seq}` });
  Object.assign(world, await writeReplies(world));
  for (const as of ["ann", "mole"]) await shop.ask("mark.read", { as, conv, seq: world.head });
  await eve.event("the last reply", ({ ev, seq }) => ev === "message" && seq === world.head);
  await until("the index", async () => !(await eve.ask("msg.search", { conv, text: "hello" })).incomplete);
  return world;
}

/// Returns all that Eve can find out, without the values that differ between any two groups.
async function observe({ conv, eve, file, targets, root, parent, start, head }) {
  const scene = { ...people, conv, file, seq: root };
  const ranges = [{ after: 0 }, { after: 0, entries: true }, { entries: true }, { thread: root }, { before: start }];
  const requests = [
    ...reads.map(({ op, fields }) => [op, fields(scene)]),
    ...ranges.map(range => ["msg.history", { conv, ...range }]),
    ...[0, start, head - 6, head].map(seq => ["sync", { since: { [conv]: seq } }]),
    ...["hello", "secret"].map(text => ["msg.search", { text }]),
    ...messageCommands.flatMap(({ op, fields }, i) => [targets[i], parent].map(seq => [op, fields({ conv, seq })])),
  ];
  const unordered = ["mark", "presence", "conv.preferences", "conv.added", "heads"];
  const seen = [["events", eve.events.filter(({ ev }) => !unordered.includes(ev))]];
  for (const [op, fields] of requests) seen.push([op, await eve.ask(op, fields).catch(error => error.message)]);
  const varying = ["id", "cid", "ts", "created", "deleted", "cursor", "last_seen", "status", "profiles_unchanged_ms"];
  const text = JSON.stringify(seen, (key, value) => (varying.includes(key) ? undefined : value));
  return JSON.parse(text.replaceAll(conv, "conv").replaceAll(eve.user, "eve"));
}

for (const [size, extras] of Object.entries({ small: [], large: crowd }))
  test(`a new member of a ${size} group cannot tell two hidden histories apart`, async () => {
    const secret = await createWorld(extras);
    const plain = await createWorld(extras, secret.changedUpTo);
    const { conv, eve, start, head, visible, followed } = secret;
    const entries = eve.events.filter(({ ts, seq }) => ts && seq > start);
    assert.deepEqual(
      entries.map(({ seq }) => seq),
      Array.from({ length: head - start }, (_, i) => start + 1 + i),
    );
    assert.equal(entries.find(({ reply_to }) => reply_to === visible).reply_to_user, "bob");
    await eve.event("the unread reply", ({ seq, participants, unread_replies }) =>
      seq === followed ? participants?.includes(eve.user) : unread_replies?.some(reply => reply.seq === followed),
    );
    assert.equal((await shop.ask("conv.info", { as: "ann", conv })).last.reply_to_user, "mole");

    const [first, second] = [await observe(secret), await observe(plain)];
    const differs = (_, i) => JSON.stringify(first[i]) !== JSON.stringify(second[i]);
    assert.deepEqual(first.filter(differs), second.filter(differs));
  });

test("the order of the conversation list does not reveal when a hidden message was sent", async () => {
  const { user: as } = await shop.ask("user.put", { user: "late" });
  for (const [conv, history, ts] of [
    ["a:hidden", "joined", 1000],
    ["a:shared", "shared", 2000],
  ]) {
    await shop.ask("conv.put", { conv, history });
    await shop.ask("msg.import", { conv, messages: [{ from: "ann", ts, cid: "old", body: { text: "x" } }] });
    await shop.ask("conv.add", { conv, members: [as] });
  }
  const list = async () => (await shop.ask("conv.list", { as, order: "recent" })).conversations.map(row => row.conv);
  await until("both groups", async () => (await list()).length === 2);
  assert.deepEqual(await list(), ["a:hidden", "a:shared"]);
});
