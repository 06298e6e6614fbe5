// Tests how the SDK batches read and delivery receipts.

import assert from "node:assert/strict";
import { it } from "node:test";

import { connected, LONG_MS, oneConversation, oneGroup } from "../support/client.mjs";
import { FakeNode } from "../support/fake_node.mjs";
import { settled } from "../support/fake_timers.mjs";

const marksAt = node => node.heard.filter(({ op }) => op.startsWith("mark.")).map(({ op, seq }) => `${op} ${seq}`);

it("the first read receipt is sent at once, and those of the next second are batched", async () => {
  const node = oneConversation(3);
  const { client, timers } = await connected(node);
  [1, 2, 3].forEach(seq => client.markRead("c", seq));
  await settled();
  assert.deepEqual(marksAt(node), ["mark.read 1"]);
  await timers.advance(1000);
  assert.deepEqual(marksAt(node), ["mark.read 1", "mark.read 3"]);
});

it("the delivery receipts for a page of conversations share a few WebSocket frames", async () => {
  const node = new FakeNode();
  for (let i = 0; i < 100; ++i) node.addConversation(`c${i}`, 1);
  const { timers } = await connected(node);
  const unanswered = [];
  node.intercept = ({ rid }, socket) => unanswered.push(() => socket.say({ re: rid, ok: {} }));
  const framesBefore = node.frames;
  await timers.advance(250);
  // A real node acknowledges each conversation's receipt in a frame of its own.
  for (const answer of unanswered) {
    answer();
    await settled();
  }
  assert.equal(node.count("mark.delivered"), 100);
  assert.ok(node.frames - framesBefore <= 6, `${node.frames - framesBefore} frames`);
});

it("an older conversation gets no delivery receipt for being listed, but for its first loaded message", async () => {
  const node = new FakeNode();
  for (let i = 0; i < 300; ++i) node.addConversation(`c${100 + i}`, i < 200 ? 1 : 2);
  const { client, timers } = await connected(node);
  client.loadImportantConversations();
  await timers.advance(LONG_MS);
  await Promise.all([client.loadAllConversations(), timers.advance(LONG_MS)]);
  assert.deepEqual([client.conversations.size, node.count("mark.delivered")], [300, 100]);
  node.tellEntry(node.append("c100", "ben", "new"));
  await client.loadOlder("c101");
  await timers.advance(LONG_MS);
  assert.deepEqual(marksAt(node).slice(100), ["mark.delivered 2", "mark.delivered 1"]);
});

it("a large group gets no delivery receipt", async () => {
  const { node, group } = oneGroup(1);
  for (let i = 0; i < 99; ++i) group.users.set(`user${i}`, "member");
  const { timers } = await connected(node);
  node.tellEntry(node.append("c", "ben", "two"));
  await timers.advance(LONG_MS);
  assert.deepEqual(marksAt(node), []);
});

it("a batched receipt is sent before `markUnread`, and before the client closes", async () => {
  const node = oneConversation(3);
  const { client } = await connected(node);
  [1, 2].forEach(seq => client.markRead("c", seq));
  await client.markUnread("c", 1);
  client.markRead("c", 3);
  client.close();
  await settled();
  assert.deepEqual(
    marksAt(node).filter(mark => !mark.includes("delivered")),
    ["mark.read 1", "mark.read 2", "mark.unread 1", "mark.read 3"],
  );
});
