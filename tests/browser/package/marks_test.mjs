// Tests how the SDK batches read and delivery receipts.

import assert from "node:assert/strict";
import { it } from "node:test";

import { connected, LONG_MS, oneConversation, oneGroup } from "../support/client.mjs";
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
