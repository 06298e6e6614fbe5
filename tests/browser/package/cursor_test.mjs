// Tests conversation list pagination and the sync cursor, with a fake node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { CaucusClient } from "../../../clients/javascript/caucus.js";
import { UserSearch } from "../../../web/users/search.js";
import { Store } from "../../../web/state/store.js";
import { connected, LONG_MS, MemoryStorage, oneConversation, reconnect } from "../support/client.mjs";
import { FakeNode } from "../support/fake_node.mjs";
import { FakeTimers, settled } from "../support/fake_timers.mjs";

/** Creates so many conversations that the one named "old" is not among the newest 100. */
function manyConversations() {
  const node = new FakeNode();
  node.addConversation("old", 1, { read: 1 });
  for (let i = 0; i < 120; ++i) node.addConversation(`c${100 + i}`, 2, { read: 2 });
  return node;
}

/** Moves all messages into the past. The fake node dates them at the start of the fake clock. */
function aged(node) {
  for (const { log } of node.conversations.values()) for (const entry of log) entry.ts -= LONG_MS;
  return node;
}

/** Responds to the next `op` command with `reply(command)`. */
function respondOnce(node, op, reply) {
  node.intercept = (command, socket) => {
    if (command.op !== op) return false;
    node.intercept = () => false;
    socket.say({ re: command.rid, ...reply(command) });
    return true;
  };
}

it("lists one page, and the rest on demand, also after an error", async () => {
  const node = manyConversations();
  const { client, timers } = await connected(node);
  assert.deepEqual([client.state, client.conversations.size], ["online", 100]);
  respondOnce(node, "conv.list", () => ({ err: { code: "rate_limited", retry: true } }));
  await Promise.all([client.loadAllConversations(), timers.advance(LONG_MS)]);
  assert.deepEqual([client.hasAllConversations, client.conversations.size], [true, 121]);
});

it("the web client opens a conversation that is not on the first page", async () => {
  const { client, timers } = await connected(manyConversations());
  const store = new Store(client);
  store.open("old");
  await timers.advance(LONG_MS);
  assert.equal(store.current.log.lines.length, 1);
});

/** Creates 1,000 conversations, of which the newest 250 are unread. The one named "old" is on the list's last page. */
function manyUnread() {
  const node = new FakeNode();
  node.addConversation("old", 1, { read: 1 });
  for (let i = 1; i < 1000; ++i) node.addConversation(`c${1000 + i}`, 2, { read: i < 750 ? 2 : 1 });
  return node;
}

for (const [kind, text] of [
  ["short", "hi"],
  ["long", "x".repeat(600)],
])
  it(`a first visit by a link to an old conversation takes at most 10 requests, with ${kind} messages`, async () => {
    const node = new FakeNode();
    node.addConversation("old", 1, { read: 1, delivered: 1 });
    for (let i = 1; i < 5000; ++i)
      node.addConversation(`c${1000 + i}`, 1, { read: i < 4000 ? 2 : 1, delivered: 2 }).say("ben", text);
    const { client, timers, shown } = await connected(aged(node));
    const store = new Store(client);
    client.loadImportantConversations();
    await timers.advance(0);
    store.open("old");
    await timers.advance(0);
    assert.equal(store.current.log.lines.length, 1);
    await timers.advance(LONG_MS);
    const ops = node.heard.map(({ op }) => op);
    assert.ok(ops.length <= 10, ops.join());
    assert.equal(store.totalUnread, 1000);

    node.tellEntry(node.append("c1700", "ben", "meanwhile"));
    await timers.advance(LONG_MS);
    assert.deepEqual([store.totalUnread, shown], [1001, ["meanwhile"]]);
  });

for (const [visit, conv] of [
  ["a link to an old conversation", "old"],
  ["the conversation list", null],
])
  it(`a first visit to ${visit} takes four frames, and does not wait for the unread totals`, async () => {
    const node = aged(manyUnread());
    for (const { row } of node.conversations.values()) row.delivered = 2;
    node.intercept = ({ important }) => important;
    const timers = new FakeTimers();
    const client = new CaucusClient({ url: "ws://node/ws", token: "good", WebSocket: node.WebSocket, timers });
    const store = new Store(client);
    store.on("change", () => store.profiles.nameOf("ben")); // like a view
    client.loadImportantConversations();
    store.open(conv);
    client.connect();
    await settled();
    await timers.advance(0);
    assert.deepEqual([client.state, store.current?.log.lines.length], ["online", conv ? 1 : undefined]);
    assert.deepEqual([node.frames, node.count("conv.list"), node.count("sync")], [4, 2, conv ? 1 : 0]);
  });

it("lists all conversations once five pages of important ones are not enough", async () => {
  const node = new FakeNode();
  for (let i = 0; i < 400; ++i) node.addConversation(`c${100 + i}`, 0, { delivered: 1 }).say("ben", "x".repeat(16_000));
  const { client, timers } = await connected(node);
  const store = new Store(client);
  client.loadImportantConversations();
  await timers.advance(LONG_MS);
  assert.equal(node.heard.filter(({ important }) => important).length, 5);
  assert.deepEqual([client.hasAllConversations, store.totalUnread], [true, 400]);
});

it("a conversation that is requested while the list loads interrupts it, but cannot starve it", async () => {
  const node = aged(manyUnread());
  const { client, timers } = await connected(node);
  const all = client.loadAllConversations();
  const pagesAtOpen = [];
  const openAll = async () => {
    for (const conv of ["c1749", "c1748", "c1747", "c1746", "old"]) {
      await client.known(conv);
      pagesAtOpen.push(node.count("conv.list"));
    }
  };
  let opened;
  node.intercept = ({ op }) => {
    if (op === "conv.list") opened ??= openAll();
    return false;
  };
  await Promise.all([all, timers.advance(LONG_MS)]);
  await opened;
  assert.deepEqual(pagesAtOpen, [3, 4, 5, 6, 7]);
  assert.equal(client.conversations.size, 1000);
});

it("the cache keeps an old conversation that was opened, however many others are unread", async () => {
  const node = new FakeNode();
  node.addConversation("old", 1, { read: 1 });
  for (let i = 0; i < 600; ++i) node.addConversation(`c${100 + i}`, 2, { delivered: 2 });
  const storage = new MemoryStorage();
  for (let visit = 0; visit < 3; ++visit) {
    const { client, timers } = await connected(node, { storage });
    client.loadImportantConversations();
    if (visit === 0) await client.loadOlder("old");
    await timers.advance(LONG_MS);
    assert.equal(client.conversations.get("old")?.log.lines.length, 1);
    client.close();
  }
  assert.equal(node.count("conv.info"), 1);
});

it("the web client's user search loads the older conversations", async () => {
  const { client, timers } = await connected(manyConversations());
  new UserSearch(new Store(client), () => {}).find("b");
  await timers.advance(LONG_MS);
  assert.ok(client.hasAllConversations);
});

it("the user search loads no conversations, contacts or names unless the directory has too many results", async () => {
  const node = manyConversations();
  const { client, timers } = await connected(node);
  client.hello.directory = "all";
  const { promise: responded, resolve } = Promise.withResolvers();
  const search = new UserSearch(new Store(client), resolve);
  const counts = () => ["conv.list", "contact.list", "profile.get"].map(op => node.count(op));
  respondOnce(node, "user.search", () => ({ ok: { profiles: [], more: true } }));
  search.find("b");
  await responded;
  await timers.advance(LONG_MS);
  assert.deepEqual(counts(), [1, 0, 0]);
  search.find("b");
  await timers.advance(LONG_MS);
  assert.deepEqual(counts(), [3, 1, 1]);
});

it("fetches every missed message, in pages, also of unlisted conversations", async () => {
  const node = manyConversations();
  const { timers, shown } = await connected(node);
  const convs = [...node.conversations.keys()].sort();
  convs.forEach(conv => node.append(conv, "ben", conv));
  await reconnect(node, timers);
  assert.deepEqual(shown, convs);
  assert.deepEqual(
    [node.count("conv.list"), node.count("msg.history")],
    [1, 1],
    "the only history request is the rollback check",
  );
});

it("fetches all messages since the user joined, offline or online", async () => {
  for (const node of [oneConversation(1), manyConversations()]) {
    const { timers, shown } = await connected(node);
    const texts = Array.from({ length: 70 }, (_, i) => `text ${i + 11}`);
    node.addConversation("offline", 80, { joined_after: 10 });
    await reconnect(node, timers);
    assert.deepEqual(shown.splice(0), texts);
    node.addConversation("online", 79, { joined_after: 10 });
    node.tell({ ev: "conv.added", conv: "online" });
    node.tellEntry(node.append("online", "ben", "text 80"));
    await timers.advance(LONG_MS);
    assert.deepEqual(shown, texts);
  }
});

it("an event of an unlisted conversation does not hide a lost one", async () => {
  const node = manyConversations();
  const { timers, shown } = await connected(node);
  node.append("old", "ben", "lost");
  node.tellEntry(node.append("old", "ben", "heard"));
  await timers.advance(1000);
  assert.deepEqual(shown, ["lost", "heard"]);
});

for (const [name, load, ...sent] of [
  ["loading", client => client.known("old")],
  ["sending to", client => client.send("old", { text: "own" }), "own"],
])
  it(`${name} an unlisted conversation does not turn its new messages into history`, async () => {
    const node = manyConversations();
    const { client, timers, shown } = await connected(node);
    node.tellEntry(node.append("old", "ben", "new"));
    await load(client);
    await timers.advance(LONG_MS);
    assert.deepEqual([shown, client.outbox.pending()], [["new", ...sent], []]);
  });

it("loads an unlisted conversation without recent messages in one frame", async () => {
  const node = manyConversations();
  const { client, timers } = await connected(node);
  await timers.advance(LONG_MS);
  const { frames } = node;
  await client.known("old");
  assert.deepEqual([node.frames - frames, node.count("sync")], [1, 1]);
});

it("a message that `conv.info` reports, but the `sync` beside it does not, is new", async () => {
  const node = manyConversations();
  const { client, timers, shown } = await connected(node);
  await timers.advance(LONG_MS);
  respondOnce(node, "sync", ({ cursor }) => ({ ok: { conversations: [], cursor } }));
  node.conversations.get("old").put("ben", { body: { text: "new" }, ts: timers.now() });
  await client.known("old");
  assert.deepEqual(shown, ["new"]);
});

it("joining a group takes two frames, although older conversations are unlisted", async () => {
  const node = manyConversations();
  const { client } = await connected(node);
  respondOnce(node, "conv.join", () => {
    node.addConversation("large", 1, { kind: "group", title: "Large", joined_after: 1 });
    return { ok: {} };
  });
  const { frames } = node;
  assert.equal((await client.join("large")).title, "Large");
  assert.equal(node.frames - frames, 2);
});

it("saving a draft fetches the conversation only if its event has not arrived", async () => {
  const node = oneConversation(1);
  const { client } = await connected(node);
  respondOnce(node, "conv.draft", ({ draft }) => {
    node.tell({ ev: "conv.preferences", ...node.conversations.get("c").rowFor("anna"), draft });
    return { ok: {} };
  });
  await client.setDraft("c", { text: "one" });
  assert.equal(node.count("conv.info"), 0);
  await client.setDraft("c", { text: "two" });
  assert.deepEqual(client.conversations.get("c").draft, { text: "two" });
});

it("renews a group subscription after a reconnect and a resync, until it is cancelled", async () => {
  const node = oneConversation();
  const { client, timers } = await connected(node);
  await client.watchGroup("c");
  await reconnect(node, timers);
  node.tell({ ev: "resync" });
  await timers.advance(LONG_MS);
  assert.equal(node.count("presence.watch"), 3);
  await client.unwatchGroup("c");
  await reconnect(node, timers);
  assert.equal(node.count("presence.watch"), 3);
});

it("moves the cursor once after changes in five conversations", async () => {
  const node = manyConversations();
  const { timers } = await connected(node);
  const since = {};
  for (let i = 100; i < 105; ++i) {
    assert.equal(node.count("sync"), 0);
    node.tellEntry(node.append(`c${i}`, "anna", "news"));
    since[`c${i}`] = 3;
    await timers.advance(3 * LONG_MS);
  }
  assert.deepEqual(
    node.heard.filter(({ op }) => op === "sync").map(sync => sync.since),
    [since],
  );
});

it("a new notification level survives a stale conversation row", async () => {
  const node = oneConversation(1);
  const { client, timers } = await connected(node);
  const stored = node.conversations.get("c");
  respondOnce(node, "sync", ({ cursor }) => {
    const older = stored.rowFor("anna");
    stored.row.notify = { level: "nothing" };
    node.tell({ ev: "conv.preferences", ...stored.rowFor("anna") });
    return { ok: { conversations: [older], cursor } };
  });
  await reconnect(node, timers);
  assert.deepEqual(client.conversations.get("c").notify, { level: "nothing" });
});

it("a stale rejection does not end a newer membership", async () => {
  const node = new FakeNode();
  const { client } = await connected(node);
  respondOnce(node, "conv.info", () => {
    node.addConversation("c", 0);
    node.tell({ ev: "conv.added", conv: "c" });
    return { err: { code: "conv_not_found" } };
  });
  assert.equal((await client.known("c")).conv, "c");
});

it("retries after a partial response", async () => {
  const node = oneConversation(1);
  const partial = ({ cursor }) => ({ ok: { conversations: [], cursor, partial: true } });
  respondOnce(node, "conv.list", partial);
  const { client, timers, shown } = await connected(node);
  assert.deepEqual([client.state, client.hasAllConversations], ["online", false]);
  await timers.advance(LONG_MS);
  respondOnce(node, "sync", partial);
  node.append("c", "ben", "missed");
  await reconnect(node, timers);
  assert.deepEqual(shown, ["missed"]);
});

it("forgets everything after a rejected cursor, even if the logs have grown again", async () => {
  const node = manyConversations();
  const { client, timers } = await connected(node);
  await client.loadOlder("old");
  node.cursors.clear();
  node.conversations.delete("c100");
  node.addConversation("old", 0).say("ben", "another past");
  await reconnect(node, timers);
  await client.loadOlder("old");
  const { log, read } = client.conversations.get("old");
  assert.deepEqual([log.lines.map(({ body }) => body.text), read], [["another past"], 0]);
  assert.ok(!client.conversations.has("c100"));
});

it("misses nothing on a server without cursors", async () => {
  const node = manyConversations();
  node.cursors = null;
  const { timers, shown } = await connected(node);
  node.append("old", "ben", "missed");
  node.addConversation("new", 0).say("ben", "first");
  await reconnect(node, timers);
  assert.deepEqual(shown.sort(), ["first", "missed"]);
});
