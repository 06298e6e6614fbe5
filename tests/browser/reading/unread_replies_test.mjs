// Tests the unread counts and read positions of followed threads. Needs no browser.

import assert from "node:assert/strict";
import { it } from "node:test";

import { Store } from "../../../web/state/store.js";
import { connected, LONG_MS, oneGroup } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function followThread(info = {}) {
  const { node, group } = oneGroup(1);
  const { client, timers } = await connected(node);
  const store = new Store(client);
  const requests = [];
  node.intercept = (request, socket) => {
    if (!request.op.includes("thread")) return false;
    requests.push(request);
    socket.say({ re: request.rid, ok: info });
    return true;
  };
  client.markRead("c", 1);
  const reply = fields =>
    node.tellEntry(
      Object.assign(group.say("ben", "reply"), { thread: 1, thread_only: true, participants: ["anna"], ...fields }),
    );
  return { client, timers, store, requests, reply, one: client.conversations.get("c") };
}

it("600 live replies keep their count and the first unread reply", async () => {
  const { store, one, reply } = await followThread();
  for (let i = 0; i < 600; ++i) reply();
  await settled();
  assert.deepEqual([store.badgeOf(one), one.unreadReplies.length, one.unreadReplies[0].seq], [600, 500, 2]);
});

it("a reply that is also in the timeline counts once, and is read with the timeline", async () => {
  const { client, store, one, reply } = await followThread();
  for (const thread_only of [false, true, false]) reply({ thread_only });
  await settled();
  assert.equal(store.badgeOf(one), 3);
  client.markRead("c", 4);
  assert.deepEqual(
    one.unreadReplies.map(({ seq }) => seq),
    [3, 4],
  );
});

it("a thread that did not fit in unreadReplies opens at its read position, and can be read", async () => {
  const { timers, store, requests, reply } = await followThread({ following: true, read: 2, unread: 2 });
  for (let i = 0; i < 3; ++i) reply({ participants: [] });
  store.openHash("#/c/c/thread/1");
  store.reading.prepareReplies();
  await settled();
  const state = store.reading.threadState;
  assert.equal(state.firstUnread, 3);
  for (const seq of [3, 3, 4, 4]) {
    state.markSeen(seq, seq === 4);
    await timers.advance(LONG_MS);
  }
  assert.deepEqual(
    requests.map(({ op, seq }) => seq ?? op),
    ["thread.info", 3, 4],
  );
  assert.equal(state.firstUnread, undefined);
});
