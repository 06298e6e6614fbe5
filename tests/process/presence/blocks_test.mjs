// Tests blocking in a three-node cluster, with each user connected to a different node.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";

const cluster = new Cluster();
let round = 0;

before(async () => {
  for (const begins of [true, false, false]) await cluster.launch({ begins });
  await cluster.ready();
  await cluster.balanced();
});
after(() => cluster.remove());

const open = async (node, user) => Client.open(node, await node.login(user));

function threeUsers() {
  ++round;
  return Promise.all(
    ["ann", "bob", "cat"].map(async (name, i) => {
      await cluster.nodes[i].register(name + round);
      return open(cluster.nodes[i], name + round);
    }),
  );
}

const direct = ({ user }) => ({ kind: "direct", members: [user] });
const group = (...users) => ({ kind: "group", members: users.map(({ user }) => user) });

/// Returns the presence statuses of a user that `client` has received, in single or batched events.
const heard = (client, { user }) =>
  client.events
    .flatMap(event => event.presence ?? event)
    .filter(row => row.user === user && row.status)
    .map(({ status }) => status);

test("a block closes the direct conversation for both, until it ends", async () => {
  const [ann, bob] = await threeUsers();
  const { conv } = await bob.ask("conv.create", direct(ann));
  const { seq } = await bob.send(conv, "hi", { cid: "early" });
  await ann.send(conv, "go away");
  await ann.ask("block.add", { user: bob.user });
  await bob.ask("typing", { conv, on: true });
  await bob.ask("mark.read", { conv, seq: 2 });
  for (const [op, fields] of [
    ["msg.send", { cid: "c", body: {} }],
    ["msg.pin", { seq }],
    ["msg.edit", { seq, body: {} }],
    ["msg.react", { seq, reaction: "x" }],
  ])
    for (const user of [bob, ann]) assert.equal(await user.rejection(op, { conv, ...fields }), "forbidden", op);
  assert.equal((await bob.send(conv, "hi", { cid: "early" })).seq, seq, "a retry");
  await bob.ask("msg.delete", { conv, seq });
  await ann.event("the deletion", ({ ev }) => ev === "message.deleted");
  assert.deepEqual(
    ann.events.filter(({ ev }) => /typing|mark|block/.test(ev)),
    [{ ev: "block", user: bob.user, on: true }],
  );
  assert(!bob.events.some(({ ev }) => ev === "block"));

  await ann.ask("block.remove", { user: bob.user });
  await bob.ask("typing", { conv, on: true });
  await ann.event("typing", ({ ev }) => ev === "typing");
  await bob.send(conv, "sorry");
});

test("a blocked user cannot initiate contact with the blocker", async () => {
  const [ann, bob, cat] = await threeUsers();
  const empty = await cat.ask("conv.create", direct(ann));
  for (const { user } of [bob, cat]) await ann.ask("block.add", { user });
  await assert.rejects(cat.send(empty.conv, "hi"), { code: "forbidden" });
  for (const fields of [direct(ann), group(ann, cat)])
    assert.equal(await bob.rejection("conv.create", fields), "forbidden");
  const { conv } = await bob.ask("conv.create", { ...group(cat), open: true });
  assert.equal(await bob.rejection("conv.add", { conv, members: [ann.user] }), "forbidden");
  assert.deepEqual((await ann.ask("conv.list")).conversations, []);
  await ann.ask("conv.join", { conv });

  assert.deepEqual(await ann.ask("block.list", { limit: 1 }), { users: [bob.user], next: bob.user });
  assert.deepEqual(await ann.ask("block.list", { after: bob.user }), { users: [cat.user] });
  assert.deepEqual(await bob.ask("block.list"), { users: [] });
  assert.equal(await ann.rejection("block.add", { user: ann.user }), "bad_request");
  assert.equal(await ann.rejection("block.add", { user: "nobody" }), "user_not_found");
});

test("no path shows presence across a block, in either direction", async () => {
  const [ann, bob, cat] = await threeUsers();
  const { conv } = await cat.ask("conv.create", { ...group(), open: true });
  for (const user of [ann, bob]) await user.ask("conv.join", { conv });
  await cat.ask("presence.watch", { conv });
  const both = check => Promise.all([check(ann, bob), check(bob, ann)]);
  await ann.ask("block.add", { user: bob.user });
  await both(async (viewer, other) => {
    const { user } = other;
    await viewer.event("the last event", row => row.user === user && row.last_seen === 0);
    viewer.events = [];
    await viewer.ask("presence.watch", { conv });
    const rows = [
      await viewer.ask("contact.add", { user }),
      ...(await viewer.ask("contact.list")).contacts,
      ...(await viewer.ask("presence.get", { users: [user] })).presence,
      ...(await viewer.ask("presence.watch", { users: [user] })).presence,
      (await viewer.ask("conv.members", { conv })).members.find(row => row.user === user),
    ];
    assert.deepEqual(
      rows.map(row => [row.status, row.last_seen]),
      Array(5).fill(["offline", 0]),
    );
  });
  await both(async user => {
    await user.ask("presence.set", { status: "busy" });
    await cat.when("the new status", () => heard(cat, user).includes("busy"));
  });
  await cat.ask("presence.set", { status: "away" });
  await both(async (viewer, other) => {
    await viewer.event("a later batch", ({ presence }) => presence?.some(({ status }) => status === "away"));
    assert.deepEqual(
      heard(viewer, other).filter(status => status !== "offline"),
      [],
    );
  });
  await ann.ask("block.remove", { user: bob.user });
  await both((viewer, other) => viewer.when("the status", () => heard(viewer, other).includes("busy")));
});

test("a block survives the death of all nodes right after it is acknowledged", async () => {
  const [ann, bob] = await threeUsers();
  const { conv } = await bob.ask("conv.create", direct(ann));
  await ann.ask("block.add", { user: bob.user });
  await Promise.all(cluster.nodes.map(node => node.kill()));
  await Promise.all(cluster.nodes.map(node => node.up()));
  const again = await open(cluster.nodes[0], bob.user);
  await assert.rejects(again.send(conv, "hi"), { code: "forbidden" });
  const { presence } = await again.ask("presence.watch", { users: [ann.user] });
  assert.equal(presence[0].last_seen, 0);
});
