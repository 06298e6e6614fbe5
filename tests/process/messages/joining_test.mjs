// Tests that a non-member learns nothing about a conversation from responses or their timing, over
// WebSocket or HTTP.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

let node, ann, bob, eve, a, b, e;

before(async () => {
  node = await Node.start();
  [ann, bob, eve] = await node.accounts("ann", "bob", "eve");
  [a, b, e] = await Promise.all([ann, bob, eve].map(x => Client.open(node, x)));
});
after(() => node?.remove());

const group = async (open = false) =>
  (await a.ask("conv.create", { kind: "group", members: ["bob"], title: "tea", open })).conv;

/// Every command that names a conversation, with its fields.
const questions = conv => [
  ["msg.send", { conv, cid: "c", body: {} }],
  ["msg.edit", { conv, seq: 1, body: {} }],
  ["msg.delete", { conv, seq: 1 }],
  ["msg.react", { conv, seq: 1, reaction: "👍" }],
  ["msg.pin", { conv, seq: 1 }],
  ["msg.get", { conv, seqs: [1] }],
  ["conv.pins", { conv }],
  ["msg.history", { conv }],
  ["msg.history", { conv, linearizable: true }],
  ["mark.read", { conv, seq: 1 }],
  ["mark.delivered", { conv, seq: 1 }],
  ["typing", { conv, on: true }],
  ["conv.info", { conv }],
  ["conv.join", { conv }],
  ["conv.leave", { conv }],
  ["conv.members", { conv }],
  ["conv.add", { conv, members: ["eve"] }],
  ["conv.remove", { conv, members: ["ann"] }],
  ["conv.update", { conv, open: true }],
  ["conv.update", { conv, members: ["eve"], role: "owner" }],
  ["presence.watch", { conv }],
];

/// Sends a command that must be rejected. Returns the error, and the ms that it took.
async function rejected(client, op, fields) {
  const begin = performance.now();
  try {
    assert.fail(`${op}: ${JSON.stringify(await client.ask(op, fields))}`);
  } catch ({ code, message, retry }) {
    return { told: { code, message, retry }, ms: performance.now() - begin };
  }
}

describe("a non-member", () => {
  test("cannot guess a group's id", async () => {
    const ids = await Promise.all(Array.from({ length: 20 }, () => group()));
    assert.equal(new Set(ids).size, ids.length);
    for (const id of ids) assert.match(id, /^g:[a-z]{22}$/);
  });

  test("gets the same error for existing and missing conversations", async () => {
    const closed = await group();
    const { conv: pair } = await a.ask("conv.create", { kind: "direct", members: ["bob"] });
    for (const conv of [closed, pair]) await a.send(conv, "secret");
    const none = `g:${"x".repeat(22)}`;
    for (const [i, [op, fields]] of questions(none).entries()) {
      const right = await rejected(e, op, fields);
      assert.equal(right.told.code, "conv_not_found", op);
      for (const conv of [closed, pair, "d:bob:nobody"]) {
        const { told } = await rejected(e, op, questions(conv)[i][1]);
        assert.deepEqual(told, right.told);
      }
    }
  });

  test("learns nothing from response times", async () => {
    const closed = await group();
    const none = `g:${"x".repeat(22)}`;
    const times = {
      [closed]: [],
      [none]: [],
      "d:ann:bob": [],
      "d:bob:nobody": [],
    };
    const convs = Object.keys(times);
    // Background load can only increase a measured time. So compare the minimum times, and take
    // more samples on a busy machine.
    const least = () => Object.values(times).map(all => Math.min(...all));
    const spread = () => Math.max(...least()) - Math.min(...least());
    for (let i = 0; i < 4 * 12 || (spread() >= 20 && i < 4 * 100); ++i) {
      // Rotate the order of the conversations, so that it does not bias the times.
      const conv = convs[(i + Math.floor(i / 4)) % 4];
      times[conv].push((await rejected(e, "conv.join", { conv })).ms);
    }
    console.log(
      `least: ${least()
        .map(ms => ms.toFixed(1))
        .join(", ")} ms`,
    );
    assert(Math.min(...least()) >= 99, "the answer came too early");
    assert(spread() < 20, "they differ");
  });

  test("gets the same errors over HTTP", async () => {
    const closed = await group();
    const ask = async (conv, method, body) => {
      const reply = await fetch(`${node.http}/api/v1/conversations/${encodeURIComponent(conv)}/messages`, {
        method,
        body: body && JSON.stringify(body),
        headers: { authorization: `Bearer ${eve.token}` },
      });
      return [reply.status, await reply.json()];
    };
    for (const [method, body] of [["GET"], ["POST", { cid: "c", body: {} }]]) {
      const none = await ask("g:none", method, body);
      assert.equal(none[0], 404);
      assert.deepEqual(await ask(closed, method, body), none);
      assert.deepEqual(await ask("d:ann:bob", method, body), none);
    }
  });

  test("can join a public group by its id, until the group is made private", async () => {
    const conv = await group(true);
    assert.equal(await e.rejection("conv.info", { conv }), "conv_not_found");
    assert.equal((await e.ask("conv.join", { conv })).changed, true);
    assert.equal((await e.ask("conv.info", { conv })).open, true);
    await e.ask("conv.leave", { conv });
    await a.ask("conv.update", { conv, open: false });
    assert.equal(await e.rejection("conv.join", { conv }), "conv_not_found");
  });
});

describe("a direct conversation", () => {
  const about = (client, conv) => client.events.filter(x => x.conv === conv).map(x => x.ev);

  test("appears for the other user with its first message", async () => {
    const { conv } = await a.ask("conv.create", { kind: "direct", members: ["eve"] });
    await a.event("conv.added", x => x.ev === "conv.added" && x.conv === conv);
    const mine = (await a.ask("conv.list")).conversations.find(row => row.conv === conv);
    assert.deepEqual([mine.peer, mine.members, mine.head], ["eve", 2, 0]);
    const { members } = await a.ask("conv.members", { conv });
    assert.deepEqual(
      members.map(row => row.user),
      ["ann", "eve"],
    );
    await a.ask("typing", { conv, on: true });
    await a.ask("presence.set", { status: "busy" });
    const has = page => page.conversations.some(row => row.conv === conv);
    assert(!has(await e.ask("conv.list")));
    assert(!has(await e.ask("sync", { since: { [conv]: 0 } })));
    assert.equal(await e.rejection("conv.info", { conv }), "conv_not_found");
    assert.deepEqual(about(e, conv), []);
    assert(!e.events.some(x => x.ev === "presence" && x.user === "ann"));

    await a.send(conv, "hello");
    await e.event("the message", x => x.ev === "message" && x.conv === conv);
    assert.deepEqual(about(e, conv).slice(0, 2), ["conv.added", "message"]);
    const row = await until("eve's list to have it", async () =>
      (await e.ask("conv.list")).conversations.find(x => x.conv === conv),
    );
    assert.deepEqual([row.peer, row.unread], ["ann", 1]);
    await a.ask("presence.set", { status: "online" });
  });
});

test("deleted messages do not count as unread", async () => {
  const conv = await group();
  for (const text of ["one", "two", "three"]) await a.send(conv, text);
  const unread = async () => (await b.ask("conv.info", { conv })).unread;
  assert.equal(await unread(), 3);
  await a.ask("msg.delete", { conv, seq: 2 });
  assert.equal(await unread(), 2);
  const { conversations } = await b.ask("sync", { since: { [conv]: 3 } });
  assert.equal(conversations.find(row => row.conv === conv).unread, 2);
  await b.ask("mark.read", { conv, seq: 1 });
  assert.equal(await unread(), 1);
  await a.ask("msg.delete", { conv, seq: 3 });
  await a.ask("msg.delete", { conv, seq: 1 });
  assert.equal(await unread(), 0);
  await node.kill();
  await node.up();
  b = await Client.open(node, bob);
  assert.equal(await unread(), 0);
});
