// Tests the contents and the cursors of the event feed, on a single node.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { makeKey, readEvents } from "../lib/feed.mjs";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

let node, key, accounts, ann;

before(async () => {
  node = await Node.start();
  key = await makeKey(node, "crm");
  accounts = await node.accounts("ann", "bob");
  ann = await Client.open(node, accounts[0]);
});
after(async () => {
  ann?.terminate();
  await node?.remove();
});

/// Reads one page of the feed, and expects success.
async function page(query) {
  const { status, body } = await readEvents(node, key, query);
  assert.equal(status, 200, JSON.stringify(body));
  return body;
}

test("the feed has the same events as clients receive, starting after the cursor", async () => {
  const start = await page();
  assert.deepEqual(start.events, []);
  const { conv } = await ann.ask("conv.create", { kind: "group", members: ["bob"], title: "tea" });
  const sent = await ann.send(conv, "hello");
  await ann.ask("msg.react", { conv, seq: sent.seq, reaction: "+1" });
  const { events, next } = await page({ after: start.next });
  assert.deepEqual(
    events.map(({ ev }) => ev),
    ["conv.added", "message", "message.reaction"],
  );
  assert.deepEqual(events[0].members, ["ann", "bob"]);
  const { seq, id, from, body } = events[1];
  assert.deepEqual({ seq, id, from, body }, { seq: sent.seq, id: sent.id, from: "ann", body: { text: "hello" } });
  assert.deepEqual((await page({ after: next })).events, []);
  // Each event has a cursor of its own.
  const rest = await page({ after: events[0].cursor, limit: 1 });
  assert.deepEqual(
    rest.events.map(({ ev }) => ev),
    ["message"],
  );
});

/// Runs a command with the API key, and returns the response.
async function command(fields) {
  const reply = await fetch(`${node.http}/api/v1/commands`, {
    method: "POST",
    headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
    body: JSON.stringify(fields),
  });
  const body = await reply.json();
  assert(body.ok, JSON.stringify(body));
  return body.ok;
}

test("every kind of change is an event", async () => {
  const start = await page();
  const { conv } = await ann.ask("conv.create", { kind: "group", members: ["bob"], title: "all" });
  const { seq } = await ann.send(conv, "hello");
  await ann.ask("msg.edit", { conv, seq, body: { text: "hi" } });
  await ann.ask("msg.react", { conv, seq, reaction: "+1" });
  await ann.ask("msg.pin", { conv, seq });
  await ann.ask("conv.remove", { conv, members: ["bob"] });
  await ann.ask("conv.add", { conv, members: ["bob"] });
  await ann.ask("conv.update", { conv, title: "everything" });
  await ann.ask("msg.delete", { conv, seq });
  const ts = 1500000000000;
  const { added } = await command({
    op: "msg.import",
    conv,
    messages: [1, 2, 3].map(i => ({ from: "zoe", ts: ts + i, cid: `old-${i}`, body: { text: `old ${i}` } })),
  });
  assert.equal(added, 3);
  await command({ op: "user.put", user: "dan", name: "Dan" });
  await command({ op: "user.put", user: "dan", name: "Daniel" });
  const { events, next } = await page({ after: start.next });
  const here = events.filter(one => one.conv === conv);
  assert.deepEqual(
    here.map(({ ev }) => ev),
    [
      "conv.added",
      "message",
      "message.edited",
      "message.reaction",
      "message.pinned",
      "conv.member_removed",
      "conv.member_added",
      "conv.updated",
      "message.deleted",
      "message",
      "message",
      "message",
    ],
  );
  assert.deepEqual(
    here.slice(-3).map(one => [one.from, one.ts, one.body.text, one.imported]),
    [1, 2, 3].map(i => ["zoe", ts + i, `old ${i}`, true]),
  );
  assert.deepEqual(
    events.filter(({ ev }) => ev === "user.changed").map(({ user, name }) => [user, name]),
    [
      ["dan", "Daniel"],
      ["dan", "Daniel"],
    ],
  );
  await command({ op: "conv.delete", conv });
  const last = await page({ after: next });
  assert.deepEqual(
    last.events.map(({ ev, conv }) => [ev, conv]),
    [["conv.removed", conv]],
  );
});

test("receipts, typing and presence are opt-in", async () => {
  const bob = await Client.open(node, accounts[1]);
  try {
    const { conv } = await ann.ask("conv.create", { kind: "group", members: ["bob"], title: "live" });
    const sent = await ann.send(conv, "hello");
    /// Calls `cause` repeatedly until an event of this type arrives.
    const hear = async (type, cause) => {
      const { next } = await page();
      let heard = false;
      const waiting = page({ after: next, types: type, wait_s: 20 }).finally(() => {
        heard = true;
      });
      await until(
        type,
        async () => {
          if (!heard) await cause();
          return heard;
        },
        { pause: 100 },
      );
      return (await waiting).events[0];
    };
    let on = false;
    const typing = await hear("typing", () => bob.ask("typing", { conv, on: (on = !on) }));
    assert.deepEqual([typing.ev, typing.conv, typing.user], ["typing", conv, "bob"]);
    assert(typing.cursor);
    let status = "away";
    const presence = await hear("presence", () => {
      status = status === "away" ? "busy" : "away";
      return bob.ask("presence.set", { status });
    });
    assert.deepEqual([presence.ev, presence.user], ["presence", "bob"]);
    const mark = await hear("mark", async () => {
      const { seq } = await ann.send(conv, "more");
      await bob.ask("mark.read", { conv, seq });
    });
    assert.deepEqual([mark.ev, mark.conv, mark.user], ["mark", conv, "bob"]);
    const { events } = await page({ after: "@0", limit: 500 });
    assert(events.some(({ id }) => id === sent.id));
    assert(!events.some(({ ev }) => ["mark", "typing", "presence"].includes(ev)));
  } finally {
    bob.terminate();
  }
});

test("a new user is an event", async () => {
  const { next } = await page();
  await node.register("carl");
  const { events } = await page({ after: next, types: "user.changed" });
  assert.deepEqual(
    events.map(({ ev, user }) => [ev, user]),
    [["user.changed", "carl"]],
  );
});

test("a request can wait for the next event", async () => {
  const { next } = await page();
  const { conv } = await ann.ask("conv.create", { kind: "direct", members: ["bob"] });
  const first = await page({ after: next, wait_s: 20 });
  assert.equal(first.events[0].ev, "conv.added");
  const waiting = page({ after: first.next, wait_s: 20 });
  await ann.send(conv, "at last");
  const { events, next: last } = await waiting;
  assert.equal(events[0].body.text, "at last");
  // A registration sends no event to any WebSocket client, but must still end a long poll on the event feed.
  const user = page({ after: last, types: "user.changed", wait_s: 20 });
  await node.register("eve");
  assert.equal((await user).events[0].user, "eve");
});

test("a cursor outlives kill -9", async () => {
  const { next } = await page();
  const { conv } = await ann.ask("conv.create", { kind: "group", members: ["bob"], title: "kept" });
  const sent = await ann.send(conv, "kept");
  await node.kill();
  await node.up();
  const { events } = await until("the events", async () => {
    const { status, body } = await readEvents(node, key, { after: next });
    return status === 200 && body.events.length >= 2 && body;
  });
  assert.deepEqual(
    events.map(({ ev, conv }) => [ev, conv]),
    [
      ["conv.added", conv],
      ["message", conv],
    ],
  );
  assert.equal(events[1].id, sent.id);
  ann = await Client.open(node, accounts[0]);
});

test("a timestamp works as a cursor", async () => {
  const all = await page({ after: "@0", limit: 100 });
  assert(all.events.some(({ ev, user }) => ev === "user.changed" && user === "ann"));
  const { events } = await page({ after: `@${Date.now() + 60000}` });
  assert.deepEqual(events, []);
});

test("unauthenticated clients, members and bad cursors are rejected", async () => {
  assert.equal((await readEvents(node, "ck_wrong")).status, 401);
  const member = await readEvents(node, accounts[0].token);
  assert.equal(member.status, 403);
  assert.equal(member.body.code, "forbidden");
  const bad = await readEvents(node, key, { after: "nonsense" });
  assert.equal(bad.status, 400);
  assert.equal(bad.body.code, "bad_request");
  assert.match(bad.body.detail, /`after`/);
});

test("a cursor of another cluster has expired", async () => {
  const { next } = await page();
  const other = await Node.start();
  try {
    const reply = await readEvents(other, await makeKey(other, "crm"), { after: next });
    assert.equal(reply.status, 410);
    assert.equal(reply.body.code, "cursor_expired");
  } finally {
    await other.remove();
  }
});

test("--feed-days 0 turns the feed off", async () => {
  const quiet = await Node.start({ args: ["--feed-days", "0"] });
  try {
    const off = await makeKey(quiet, "crm");
    await until("a feed that is off", async () => (await readEvents(quiet, off)).status === 403);
  } finally {
    await quiet.remove();
  }
});
