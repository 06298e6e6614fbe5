// Tests the placeholders that keep unsent messages in order, and where the "New messages" divider stays.

import assert from "node:assert/strict";
import { it } from "node:test";

import { CaucusError } from "../../../clients/javascript/client/errors.js";
import { MemoryStorage } from "../../../web/browser/storage.js";
import { Store } from "../../../web/state/store.js";
import { Written } from "../../../web/state/written.js";
import { connected, LONG_MS, oneGroup } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function openTab(node, storage = new MemoryStorage()) {
  const written = new Written("anna", storage);
  const { client, timers } = await connected(node, { outboxStore: written });
  const store = new Store(client, { written });
  store.open("c");
  await settled();
  return Object.assign(store, { written, timers });
}

it("a placeholder whose files were lost does not block its conversation", async () => {
  const { node, group } = oneGroup();
  const store = await openTab(node);
  store.unsent.reserve("c", "lost", 0);
  store.send("later");
  await settled();
  assert.deepEqual(
    group.log.map(({ body }) => body.text),
    ["later"],
  );
});

for (const moment of ["before", "after"])
  it(`a message is sent if another tab releases its placeholder ${moment} it is filled`, async () => {
    const { node, group } = oneGroup();
    const storage = new MemoryStorage();
    const [first, second] = [await openTab(node, storage), await openTab(node, storage)];
    node.intercept = ({ op }) => op === "msg.send" && moment === "after"; // the first tab's attempt is lost
    first.unsent.reserve("c", "photo", first.client.nodeTime());
    second.client.outbox.adopt(second.written.load());
    if (moment === "before") second.unsent.release("c", "photo");
    first.send("The view", undefined, { cid: "photo" });
    node.intercept = () => false;
    second.unsent.release("c", "photo");
    second.client.emit("outbox", { conv: "c" });
    await settled();
    assert.equal(group.log[0].body.text, "The view");
  });

it("looking away moves the divider only when a new message arrives", async () => {
  const { node, group } = oneGroup(2);
  const store = await openTab(node);
  store.markSeen();
  store.lookAway();
  assert.equal(store.dividerOf("c"), 0);
  node.tellEntry(group.say("ben", "new"));
  assert.equal(store.dividerOf("c"), 2);
});

/** Stores a reaction as a tab does that closes before it can send it. */
function leaveReaction(storage, at) {
  const change = { conv: "c", seq: 1, kind: "react", reaction: "x", on: true, cid: "left", at, isSaved: true };
  new Written("anna", storage).keepChange("c 1 react x", { ...change, key: "c 1 react x" });
}

const countHeard = (node, op) => node.heard.filter(command => command.op === op).length;

it("repeating a change that a closed tab has left sends it", async () => {
  const { node } = oneGroup(1);
  const storage = new MemoryStorage();
  const store = await openTab(node, storage);
  leaveReaction(storage, Date.now());
  await store.toggleReaction({ conv: "c", seq: 1 }, "x");
  assert.deepEqual([countHeard(node, "msg.react"), store.written.changes()], [1, []]);
});

it("a tab that stays online takes over an old change of another tab", async () => {
  const { node } = oneGroup(1);
  const storage = new MemoryStorage();
  const store = await openTab(node, storage);
  for (const [age, sent] of [
    [0, 0],
    [6000, 1],
  ]) {
    leaveReaction(storage, Date.now() - age);
    store.changes.takeOver();
    await settled();
    assert.equal(countHeard(node, "msg.react"), sent);
  }
});

it("taking over does not shorten the wait for a retry", async t => {
  const storage = new MemoryStorage();
  const store = await openTab(oneGroup(1).node, storage);
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const react = t.mock.method(store.client, "react", () => Promise.reject({ retry: true, retry_after_ms: 60_000 }));
  leaveReaction(storage, Date.now() - 6000);
  for (let i = 0; i < 2; ++i) {
    store.changes.takeOver();
    await settled();
  }
  assert.equal(react.mock.callCount(), 1);
});

const placesOf = ({ client }) =>
  client.outbox
    .all()
    .map(({ body, reply_to, thread_only, in_thread }) => [body.text, reply_to, thread_only, in_thread]);

it("the text of a rejected edit in a thread stays in that thread", async () => {
  const store = await openTab(oneGroup(2).node);
  store.client.edit = () => Promise.reject(new CaucusError("forbidden"));
  store.written.keepDraft("c/1", { text: "The next reply" });
  await store.edit({ conv: "c", seq: 2, body: { text: "old" } }, "new", "c/1");
  assert.deepEqual(placesOf(store), [["new", 1, true, true]]);
});

it("the draft of a thread stays in that thread after a removal", async () => {
  const store = await openTab(oneGroup(2).node);
  store.written.keepDraft("c", { text: "For all" });
  store.written.keepDraft("c/1", { text: "A reply" });
  await store.leave("c");
  await settled();
  assert.deepEqual(placesOf(store), [
    ["For all", undefined, undefined, undefined],
    ["A reply", 1, true, true],
  ]);
});

it("a group that is chosen offline is joined after the reconnect, and gets what was written", async () => {
  const { node } = oneGroup();
  const store = await openTab(node);
  node.drop();
  await settled();
  store.joinGroup({ conv: "chess", kind: "group", title: "Chess" });
  await settled();
  assert.equal(store.openingTitle, "Chess");
  store.send("Hello");
  const chess = node.addConversation("chess", 0, { kind: "group" });
  await store.timers.advance(LONG_MS);
  const ops = node.heard.map(({ op }) => op).filter(op => ["conv.join", "msg.send"].includes(op));
  assert.deepEqual([ops, chess.log.at(-1).body.text], [["conv.join", "msg.send"], "Hello"]);
  assert.equal(store.isOpening("chess"), false);
});

for (const [shown, left] of [
  ["chess", ["#/"]],
  ["c", []],
])
  it(`a refused join keeps the typed text, and ${left.length ? "closes the group" : "leaves another conversation open"}`, async () => {
    const store = await openTab(oneGroup().node);
    store.client.join = () => Promise.reject(new CaucusError("rate_limited", "", { retry: true }));
    const joined = store.joinGroup({ conv: "chess", kind: "group", title: "Chess" });
    store.written.keepDraft("chess", { text: "Hello" });
    store.open(shown);
    const hashes = [];
    store.on("navigate", hash => hashes.push(hash));
    await joined;
    assert.deepEqual([hashes, store.unsent.stranded[0].body.text], [left, "Hello"]);
  });

it("drafts do not pass to another user who logs in on the same client", async () => {
  const { node } = oneGroup();
  const store = await openTab(node);
  store.written.keepDraft("c", { text: "Private" });
  node.user = "ben";
  node.conversations.clear();
  node.drop();
  await store.timers.advance(LONG_MS);
  assert.deepEqual([store.client.me, placesOf(store), store.written.draft("c").text], ["ben", [], "Private"]);
});

it("a message that is written online does not wait for an upload, and the texts keep their order", async () => {
  const { node, group } = oneGroup();
  const store = await openTab(node);
  const texts = () => group.log.map(({ body }) => body.text);
  node.drop();
  await settled();
  for (const key of ["video", "photo"]) {
    await store.waitingFiles.keep({ key, sources: [] });
    store.unsent.reserve("c", key, store.client.nodeTime());
  }
  store.send("offline");
  await store.timers.advance(LONG_MS);
  store.send("photo", undefined, { cid: "photo" });
  await settled();
  assert.deepEqual(texts(), []);
  store.send("online");
  await settled();
  assert.deepEqual(texts(), ["photo", "offline", "online"]);
  store.send("video", undefined, { cid: "video" });
  await settled();
  assert.equal(texts().at(-1), "video");
});
