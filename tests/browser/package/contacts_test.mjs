// Contacts, and the users whose presence the page watches. With a fake node.

import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";

import { Contacts } from "../../../web/state/contacts.js";
import { Store } from "../../../web/state/store.js";
import { Watching } from "../../../web/state/watching.js";
import { connected, oneConversation, reconnect } from "../support/client.mjs";
import { FakeTimers, settled } from "../support/fake_timers.mjs";

async function storeOf(node) {
  const { client, timers } = await connected(node, {});
  const store = new Store(client);
  // The store was created after the client's first `ready` event.
  client.emit("ready", { resumed: false });
  await settled();
  return { store, timers };
}

describe("contacts", () => {
  it("are loaded at the start, page by page, with their presence",
     async () => {
    const node = oneConversation();
    const names = Array.from({ length: 250 }, (_, i) => `user${1000 + i}`);
    names.forEach(name => node.contacts.add(name));
    const { store } = await storeOf(node);
    assert.deepEqual(store.contacts.names, names);
    assert.equal(store.presenceOf("user1200").status, "online");
    assert.deepEqual(
      node.heard.filter(({ op }) => op === "contact.list")
        .map(({ after }) => after), [undefined, "user1099", "user1199"]);
  });

  it("can be added, in alphabetical order, and removed", async () => {
    const node = oneConversation();
    node.contacts.add("clara");
    const { store } = await storeOf(node);
    await store.contacts.add("ben");
    await store.contacts.add("ben");
    assert.deepEqual(store.contacts.names, ["ben", "clara"]);
    assert.ok(store.contacts.has("ben"));
    assert.equal(store.presenceOf("ben").status, "online");
    await store.contacts.remove("clara");
    assert.deepEqual(store.contacts.names, ["ben"]);
    assert.deepEqual([...node.contacts], ["ben"]);
  });

  it("keep what is added before or while they are loaded", async () => {
    const node = oneConversation();
    node.contacts.add("clara");
    const { store } = await storeOf(node);
    let release;
    node.intercept = ({ op, rid }, socket) => op === "contact.list"
      && (release = () => socket.say(
        { re: rid, ok: { contacts: [{ user: "clara" }] } }), true);
    const loaded = store.contacts.load();
    const added = store.contacts.add("ben");
    await settled();
    release();
    await Promise.all([loaded, added]);
    assert.deepEqual(store.contacts.names, ["ben", "clara"]);
    node.intercept = () => false;
    const late = new Contacts(store.client, { onRow() {}, onChange() {} });
    await late.add("dora");
    assert.deepEqual(late.names, ["ben", "clara", "dora"]);
  });

  it("stay the same if the node refuses a change", async () => {
    const node = oneConversation();
    const { store } = await storeOf(node);
    node.intercept = ({ op, rid }, socket) => op === "contact.add"
      && (socket.say({ re: rid, err: { code: "user_not_found" } }), true);
    await assert.rejects(store.contacts.add("nobody"),
                         { code: "user_not_found" });
    assert.deepEqual(store.contacts.names, []);
  });

  it("are loaded again after a lost connection, because another device may have changed them",
     async () => {
    const node = oneConversation();
    const { store, timers } = await storeOf(node);
    node.contacts.add("dora");
    await reconnect(node, timers);
    assert.deepEqual(store.contacts.names, ["dora"]);
  });
});

describe("the list of watched users", () => {
  let timers;
  let heard;
  let answer;
  let watching;
  let rows;

  beforeEach(() => {
    timers = new FakeTimers();
    heard = [];
    rows = [];
    answer = () => {};
    const say = async (...what) => {
      heard.push(what);
      await answer(what);
    };
    watching = new Watching({
      watch: async users => {
        await say("watch", users);
        return { presence: users.map(user => ({ user, status: "away" })) };
      },
      unwatch: users => say("unwatch", users),
    }, { onRow: ({ user }) => rows.push(user), timers });
  });

  it("has the users on the screen, and drops those who left it", async () => {
    watching.want(["a", "b"]);
    watching.want(["a", "b", "c"]);
    await timers.advance(300);
    watching.want(["b", "c", "d"]);
    await timers.advance(300);
    watching.want([]);
    await timers.advance(300);
    assert.deepEqual(heard, [["watch", ["a", "b", "c"]], ["unwatch", ["a"]],
                             ["watch", ["d"]], ["unwatch", ["b", "c", "d"]]]);
    assert.deepEqual(rows, ["a", "b", "c", "d"]);
  });

  it("is sent once, even if the same users are shown again", async () => {
    for (let i = 0; i < 5; ++i) {
      watching.want(["a"]);
      await timers.advance(300);
    }
    assert.deepEqual(heard, [["watch", ["a"]]]);
  });

  it("has at most as many users as the node allows", async () => {
    watching.want(Array.from({ length: 150 }, (_, i) => `u${i}`));
    await timers.advance(1000);
    assert.equal(heard.length, 1);
    assert.equal(heard[0][1].length, 100);
  });

  it("is sent again in a new session, if it is not empty", async () => {
    watching.renew();
    await timers.advance(300);
    assert.deepEqual(heard, []);
    watching.want(["a"]);
    await timers.advance(300);
    watching.renew();
    await timers.advance(300);
    assert.deepEqual(heard.slice(1), [["unwatch", undefined],
                                      ["watch", ["a"]]]);
  });

  it("is sent again after a temporary error", async () => {
    let refusals = 2;
    answer = () => {
      if (refusals-- > 0)
        throw Object.assign(new Error(), { code: "rate_limited", retry: true });
    };
    watching.want(["a"]);
    await timers.advance(2000);
    assert.deepEqual(heard.length, 3);
    assert.deepEqual(rows, ["a"]);
  });

  it("waits for the next session if the connection is lost", async () => {
    answer = () => {
      throw Object.assign(new Error(), { code: "disconnected", retry: true });
    };
    watching.want(["a"]);
    await timers.advance(10_000);
    assert.equal(heard.length, 1);
    answer = () => {};
    watching.renew();
    await timers.advance(300);
    assert.deepEqual(rows, ["a"]);
  });
});
