// Tests contacts, and the web client's subscription to the group chat that is on screen, with a fake node.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { CaucusStore } from "../../../clients/javascript/store.js";
import { Users } from "../../../web/state/users.js";
import { Store } from "../../../web/state/store.js";
import { connected, oneConversation, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function storeOf(node, { withContacts = true } = {}) {
  const { client, timers } = await connected(node, {});
  const store = new Store(client);
  // Emit `ready` again, because the client-side state store was created after the client's first `ready` event.
  client.emit("ready", { resumed: false });
  if (withContacts) store.wantContacts();
  await settled();
  return { store, timers };
}

describe("a presence event survives a stale response to", () => {
  const row = { user: "ben", status: "offline", last_seen: 5 };
  for (const [op, ok, ask] of [
    ["conv.members", { members: [row] }, store => store.loadMembers("c")],
    ["contact.list", { contacts: [row] }, store => store.contacts.load()],
    ["contact.add", row, store => store.contacts.add("ben")],
  ])
    it(op, async () => {
      const node = oneConversation();
      node.contacts.add("ben");
      const { store } = await storeOf(node);
      node.intercept = (command, socket) =>
        command.op === op &&
        (socket.say({ ev: "presence", user: "ben", status: "busy" }), socket.say({ re: command.rid, ok }), true);
      await ask(store);
      assert.equal(store.presenceOf("ben").status, "busy");
    });
});

describe("contacts", () => {
  it("are not loaded before a view needs them", async () => {
    const node = oneConversation();
    await storeOf(node, { withContacts: false });
    assert.equal(node.count("contact.list"), 0);
  });

  it("and blocks ask for a page that holds the longest list", async () => {
    const node = oneConversation();
    await storeOf(node);
    const limitOf = list => node.heard.find(({ op }) => op === list).limit;
    assert.deepEqual([limitOf("contact.list"), limitOf("block.list")], [1000, 1000]);
  });

  it("are loaded page by page, with their presence", async () => {
    const node = oneConversation();
    const names = Array.from({ length: 250 }, (_, i) => `user${1000 + i}`);
    names.forEach(name => node.contacts.add(name));
    const { store } = await storeOf(node);
    assert.deepEqual(store.contacts.users, names);
    assert.equal(store.presenceOf("user1200").status, "online");
    assert.deepEqual(
      node.heard.filter(({ op }) => op === "contact.list").map(({ after }) => after),
      [undefined, "user1099", "user1199"],
    );
  });

  it("can be added, in alphabetical order, and removed", async () => {
    const node = oneConversation();
    node.contacts.add("clara");
    const { store } = await storeOf(node);
    await store.contacts.add("ben");
    await store.contacts.add("ben");
    assert.deepEqual(store.contacts.users, ["ben", "clara"]);
    assert.ok(store.contacts.has("ben"));
    assert.equal(store.presenceOf("ben").status, "online");
    await store.contacts.remove("clara");
    assert.deepEqual(store.contacts.users, ["ben"]);
    assert.deepEqual([...node.contacts], ["ben"]);
  });

  it("keep what is added before or while they are loaded", async () => {
    const node = oneConversation();
    node.contacts.add("clara");
    const { store } = await storeOf(node);
    let release;
    node.intercept = ({ op, rid }, socket) =>
      op === "contact.list" && ((release = () => socket.say({ re: rid, ok: { contacts: [{ user: "clara" }] } })), true);
    const loaded = store.contacts.load();
    const added = store.contacts.add("ben");
    await settled();
    release();
    await Promise.all([loaded, added]);
    assert.deepEqual(store.contacts.users, ["ben", "clara"]);
    node.intercept = () => false;
    const late = new Store(store.client).contacts;
    await late.add("dora");
    assert.deepEqual(late.users, ["ben", "clara", "dora"]);
  });

  it("stay the same if the node rejects a change", async () => {
    const node = oneConversation();
    const { store } = await storeOf(node);
    node.intercept = ({ op, rid }, socket) =>
      op === "contact.add" && (socket.say({ re: rid, err: { code: "user_not_found" } }), true);
    await assert.rejects(store.contacts.add("nobody"), { code: "user_not_found" });
    assert.deepEqual(store.contacts.users, []);
  });

  it("are not listed again after a lost connection", async () => {
    const node = oneConversation();
    const { timers } = await storeOf(node);
    await reconnect(node, timers);
    assert.equal(node.count("contact.list"), 1);
  });
});

describe("the subscription to a group", () => {
  const group = conv => ({ conv, kind: "group" });

  function twoGroups() {
    const node = oneConversation();
    for (const conv of ["a", "b"]) node.addConversation(conv, 0, { kind: "group" });
    return node;
  }

  it("follows the open conversation", async () => {
    const node = twoGroups();
    const users = new Users((await connected(node)).client);
    for (const [one, watched] of [
      [group("a"), ["a"]],
      [group("a"), ["a"]],
      [group("b"), ["b"]],
      [{ conv: "d", peer: "ben" }, ["ben"]],
      [{ conv: "e", peer: "cleo", last: {} }, []],
    ]) {
      users.watch(one);
      await settled();
      assert.deepEqual([...node.watched], watched);
    }
    assert.equal(node.count("presence.watch"), 3);
  });

  it("starts again after a rejection, a reconnect and a resync", async () => {
    const node = twoGroups();
    const { client, timers } = await connected(node);
    const store = new CaucusStore(client, { timers });
    const started = [];
    store._users.on("watching", event => started.push(event));
    node.intercept = ({ rid }, socket) => (
      socket.say({
        re: rid,
        err: {
          code: "rate_limited",
          retry: true,
          retry_after_ms: 3000,
        },
      }),
      true
    );
    store.watchTyping("a");
    await settled();
    node.intercept = () => false;
    await timers.advance(2999);
    assert.equal(started.length, 0);
    await timers.advance(191); // the last 1 ms of the retry delay, plus the maximum jitter
    assert.equal(started.length, 1);
    await reconnect(node, timers);
    assert.equal(started.length, 2);
    node.tell({ ev: "resync" });
    await timers.advance(1000);
    assert.equal(started.length, 3);
  });
});

/**
 * Makes the fake node's next response stale: `makeEntry` creates a conversation event after the
 * response was built, and that event reaches the client first.
 */
function overtakeResponse(node, makeEntry) {
  node.intercept = () => {
    node.intercept = () => false;
    queueMicrotask(() => node.tellEntry(makeEntry()));
  };
}

it("a removal survives a stale second page of members", async () => {
  const node = oneConversation();
  const group = node.addLunchGroup();
  const { store } = await storeOf(node);
  await store.loadMembers("g");
  overtakeResponse(node, () => group.remove("anna", ["ben"]));
  await store.loadMoreMembers("g");
  assert.deepEqual([...store.membersOf("g").keys()], ["anna"]);
});

it("a receipt survives an older first page of members, without a second request", async () => {
  const node = oneConversation();
  node.addLunchGroup();
  const { store } = await storeOf(node);
  const loaded = store.loadMembers("g");
  store.client.emit("mark", { conv: "g", user: "ben", read: 1 });
  await loaded;
  assert.deepEqual([store.membersOf("g").get("ben").read, node.count("conv.members")], [1, 1]);
});

it("a deletion survives a stale list of pins", async () => {
  const node = oneConversation();
  const group = node.addLunchGroup();
  group.pin("anna", 1);
  const { store } = await storeOf(node);
  overtakeResponse(node, () => group.erase("ben", 1));
  store.pins.open("g");
  await settled();
  assert.deepEqual(store.pins.messages, []);
});

it("a change from another device survives the response to an earlier change", async () => {
  const node = oneConversation();
  const { store } = await storeOf(node);
  node.intercept = ({ op, rid }, socket) => {
    socket.say(
      op === "block.add" ? { ev: "block", user: "ben", on: false } : { ev: "profile", user: "anna", name: "New" },
    );
    socket.say({ re: rid, ok: { user: "anna", name: "Old" } });
    return true;
  };
  await store.blocks.add("ben");
  await store.profiles.setOwn({ name: "Old" });
  assert.deepEqual([store.blocks.users, store.profiles.get("anna").name], [[], "New"]);
});
