// Tests the web client's state after the server has skipped thread-only replies. Needs no browser.

import assert from "node:assert/strict";
import { it } from "node:test";

import { Store } from "../../../web/state/store.js";
import { connected, oneGroup } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

const ROOT = 60;
const HEAD = ROOT + 500;

/** Opens a group whose last message in the main timeline has 500 thread-only replies. */
async function open(clusterVersion = 6) {
  const { node, group } = oneGroup(ROOT);
  for (let reply_number = 1; reply_number <= HEAD - ROOT; ++reply_number)
    group.put("ben", { body: {}, reply_to: ROOT, thread: ROOT, reply_number, thread_only: true });
  node.intercept = ({ filter, rid, before, limit }, socket) => {
    if (!filter || !before) return false;
    const page = group.pageBefore(Math.min(before, ROOT + 1), limit);
    socket.say({ re: rid, ok: { ...page, to_seq: before - 1 } });
    return true;
  };
  const { client } = await connected(node);
  client.hello.cluster_version = clusterVersion;
  const store = new Store(client);
  store.open("c");
  await settled();
  return { node, group, store, one: store.current };
}

it("a conversation opens past a long thread, and stays in sync", async () => {
  const { node, group, one } = await open();
  assert.equal(node.count("msg.history"), 1);
  assert.ok(one.log.at(ROOT));
  node.tellEntry(group.erase("ben", 100));
  node.tellEntry(group.say("ben", "new"));
  await settled();
  assert.deepEqual([one.log.missing, one.last.body.text, node.count("msg.history")], [0, "new", 1]);
});

it("the filter is not sent during an upgrade", async () => {
  const { node, store } = await open(5);
  await store.loadOlder("c");
  store.reading.goTo(5);
  await settled();
  assert.ok(node.heard.every(({ filter }) => filter === undefined));
});

it("a thread fetches the replies that were skipped", async () => {
  const { store } = await open();
  store.reading.openThread(ROOT);
  const { base, hasOlder, lines } = store.reading.prepareReplies();
  assert.ok(hasOlder);
  assert.equal(base + lines.length, HEAD);
});

it("a link to a skipped reply opens its thread", async () => {
  const { store } = await open();
  store.reading.goTo(100);
  await settled();
  assert.deepEqual([store.reading.thread, store.reading.reply], [ROOT, 100]);
  assert.equal(store.reading.prepareReplies().seen, 99);
});

it("a read receipt covers the newest reply, even if it was skipped", async () => {
  const { node, group } = oneGroup(1);
  group.put("ben", { body: {}, reply_to: 1, thread: 1, reply_number: 1, thread_only: true });
  const { client } = await connected(node);
  node.intercept = ({ filter, rid }, socket) =>
    filter && (socket.say({ re: rid, ok: { ...group.pageBefore(2, 50), to_seq: 2 } }) ?? true);
  assert.equal(await client.loadOlder("c", 50, { timelineOnly: true }), 1);
  const store = new Store(client);
  store.open("c");
  assert.equal(store.current.unread, 1);
  store.markSeen();
  assert.deepEqual([store.current.read, store.current.unread], [2, 0]);
});
