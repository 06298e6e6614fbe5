// Tests how the SDK resumes after a lost connection, with a fake node.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { Store } from "../../../web/state/store.js";
import { connected, LONG_MS, oneConversation, oneGroup, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

describe("a client that reconnects", () => {
  it("accepts the node's data if that was restored from an older backup", async () => {
    const node = oneConversation(10);
    const { client, timers, shown } = await connected(node);
    client.markRead("c", 10);
    node.drop();
    node.addConversation("c", 5); // the same conversation, as in an older backup
    for (const text of ["six", "seven"]) node.append("c", "ben", text);
    shown.length = 0;
    await timers.advance(LONG_MS);
    node.tellEntry(node.append("c", "ben", "eight"));
    await timers.advance(LONG_MS);
    const one = client.conversations.get("c");
    assert.deepEqual([one.log.seen, one.log.missing, one.read], [8, 0, 0]);
    assert.deepEqual(shown.slice(-3), ["six", "seven", "eight"]);
  });

  it("forgets how far others had read before a backup was restored", async () => {
    const { node } = oneGroup(10);
    const { client, timers } = await connected(node);
    const store = new Store(client);
    await store.loadMembers("c");
    store.open("c");
    store.lookAway();
    const readByBen = () => store.membersOf("c").get("ben").read;
    node.tell({ ev: "mark", conv: "c", user: "ben", delivered: 10, read: 10 });
    assert.equal(readByBen(), 10);
    node.drop();
    const { users } = node.conversations.get("c");
    node.addConversation("c", 5, { kind: "group" }).users = users;
    await timers.advance(LONG_MS);
    assert.equal(readByBen(), 0);
    assert.equal(store.dividerOf("c"), 0);
  });

  it("does not mistake a late history page for a restored backup", async () => {
    const node = oneConversation(5);
    const { client, timers, shown } = await connected(node);
    const { log } = client.conversations.get("c");
    const resync = async () => {
      node.tell({ ev: "resync", within_ms: 0 });
      await timers.advance(0);
    };
    let respond = null;
    node.intercept = ({ op, rid }, socket) => {
      if (op !== "sync" || respond) return false;
      const one = node.conversations.get("c");
      const row = { ...one.rowFor("anna"), ...one.pageAfter(5, 20) };
      respond = () => socket.say({ re: rid, ok: { conversations: [row] } });
      return true;
    };
    const six = node.append("c", "ben", "six");
    await resync();
    node.tellEntry(six);
    node.tellEntry(node.append("c", "ben", "seven"));
    respond();
    await timers.advance(LONG_MS);
    assert.equal(client.conversations.get("c").log, log);
    assert.deepEqual(shown, ["six", "seven"]);
  });

  it("goes online and syncs later if the node cannot answer at once", async () => {
    const node = oneConversation(3);
    const { client, timers, shown } = await connected(node);
    node.intercept = ({ op, rid }, socket) =>
      op === "sync" &&
      node.count("sync") === 1 &&
      (socket.say({ re: rid, err: { code: "unavailable", retry: true } }), true);
    node.drop();
    node.append("c", "ben", "missed");
    client.wake();
    await settled();
    assert.deepEqual([client.state, shown], ["online", []]);
    await timers.advance(2000);
    assert.deepEqual(shown, ["missed"]);
  });

  it("asks the user to log in if the token has expired", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    let told = 0;
    client.on("unauthorized", () => ++told);
    node.intercept = ({ op, rid }, socket) =>
      op === "hello" && (socket.say({ re: rid, err: { code: "bad_token", text: "" } }), true);
    await reconnect(node, timers);
    assert.deepEqual([told, client.state], [1, "stopped"]);
  });

  it("resends a read receipt that was lost with the connection", async () => {
    const node = oneConversation(4);
    const { client, timers } = await connected(node);
    client.markRead("c", 4);
    node.drop();
    node.append("c", "ben", "five");
    await timers.advance(LONG_MS);
    const marks = node.heard.filter(({ op }) => op === "mark.read");
    assert.equal(marks.at(-1).seq, 4);
  });

  it("resends a delivery receipt that was lost with the connection", async () => {
    const node = oneConversation(4);
    const { timers } = await connected(node);
    node.tellEntry(node.append("c", "ben", "five"));
    node.drop();
    await timers.advance(LONG_MS);
    const marks = node.heard.filter(({ op }) => op === "mark.delivered");
    assert.equal(marks.at(-1).seq, 5);
  });

  it("waits longer after each failure, and tries immediately when woken", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    const waits = [];
    client.on("state", ({ state, retryMs }) => state === "waiting" && waits.push(retryMs));
    node.reachable = false;
    node.drop();
    await timers.advance(5000);
    assert.ok(waits.length > 2);
    assert.ok(waits.every((wait, i) => i === 0 || wait > waits[i - 1]));
    node.reachable = true;
    client.wake();
    await settled();
    assert.equal(client.state, "online");
  });

  it("notices a dead connection", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.intercept = ({ op }) => op === "presence.unwatch";
    await timers.advance(55_000);
    assert.equal(node.count("hello"), 2);
    assert.equal(client.state, "online");
  });

  it("loads the whole list if the node closes with code 4100", async () => {
    const node = oneConversation(2);
    const { client, timers } = await connected(node);
    node.drop(4100);
    await timers.advance(LONG_MS);
    assert.equal(client.state, "online");
    assert.equal(node.count("conv.list"), 2);
  });

  it("detects left and restored conversations after close code 4100", async () => {
    const node = oneConversation(5);
    node.addConversation("left", 2);
    node.addConversation("same", 2);
    const { client, timers } = await connected(node);
    node.drop(4100);
    node.conversations.delete("left");
    node.addConversation("c", 1);
    await timers.advance(LONG_MS);
    node.tellEntry(node.append("c", "ben", "two"));
    await timers.advance(LONG_MS);
    assert.deepEqual([...client.conversations.keys()], ["c", "same"]);
    assert.equal(client.conversations.get("c").last.body.text, "two");
  });

  it("forgets a conversation that the user has left, with its unsent messages", async () => {
    const node = oneConversation(2);
    const { client, timers } = await connected(node);
    const removed = [];
    client.on("removed", ({ conv }) => removed.push(conv));
    node.drop();
    node.conversations.delete("c");
    const sent = assert.rejects(client.send("c", { text: "still?" }), { code: "discarded" });
    await timers.advance(LONG_MS);
    await sent;
    assert.deepEqual(removed, ["c"]);
    assert.equal(client.conversations.size, 0);
  });
});

describe("the time of the next connection attempt", () => {
  for (const [code, isSpread] of [
    [1006, true],
    [1001, false],
  ])
    it(`after close code ${code} is ${isSpread ? "" : "not "}spread as the node asks`, async () => {
      const node = oneConversation();
      const { client, timers } = await connected(node, { random: () => 0.5 });
      client.hello.reconnect_spread_ms = 8000;
      node.drop(code);
      await timers.advance(4000);
      assert.equal(node.opened.length, isSpread ? 1 : 2);
      await timers.advance(400);
      assert.equal(node.opened.length, 2);
    });
});

describe("the URL of the next connection attempt", () => {
  const urlsOf = node => node.opened.map(url => new URL(url).host);

  it("comes from a goaway, or is the first one again if nobody answers there", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.tell({ ev: "goaway", delay_ms: 100, url: "https://other:8443" });
    node.dead = ["other:8443"];
    node.drop(4000);
    await timers.advance(LONG_MS);
    assert.deepEqual(urlsOf(node), ["node", "other:8443", "node"]);
    assert.equal(node.opened[1], "wss://other:8443/ws");
    assert.equal(client.state, "online");
  });

  it("stays the same for a client that may not change nodes", async () => {
    const node = oneConversation();
    const { timers } = await connected(node, { roams: false });
    node.tell({ ev: "goaway", delay_ms: 100, url: "http://other:8080" });
    node.drop(4000);
    await timers.advance(LONG_MS);
    assert.deepEqual(urlsOf(node), ["node", "node"]);
  });

  it("is the next given one after a goaway, if the client may not follow it", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node, { url: ["ws://a/ws", "ws://b/ws"], roams: false });
    node.tell({ ev: "goaway", delay_ms: 100, url: "http://other:8080" });
    node.drop(4000);
    await timers.advance(LONG_MS);
    assert.deepEqual(urlsOf(node), ["a", "b"]);
    assert.equal(client.url, "ws://b/ws");
  });

  it("is another one at once if the connection broke", async () => {
    const node = oneConversation();
    const { timers } = await connected(node, { url: ["ws://a/ws", "ws://b/ws"] });
    node.dead = ["a"];
    node.drop(1006);
    await timers.advance(LONG_MS);
    assert.deepEqual(urlsOf(node), ["a", "b"]);
  });

  it("is chosen round-robin from the configured URLs", async () => {
    const node = oneConversation();
    node.dead = ["a", "b"];
    const { client, timers } = await connected(node, { url: ["ws://a/ws", "ws://b/ws", "ws://c/ws"] });
    await timers.advance(LONG_MS);
    assert.deepEqual(urlsOf(node), ["a", "b", "c"]);
    assert.equal(client.state, "online");
  });
});

describe("a user with several devices", () => {
  it("sees what another device has read in the meantime", async () => {
    const node = oneConversation(4);
    const { client, timers } = await connected(node);
    node.drop();
    node.conversations.get("c").row.read = 4;
    await timers.advance(LONG_MS);
    assert.equal(client.conversations.get("c").unread, 0);
  });

  it("gets the status that was chosen on another device", async () => {
    const node = oneConversation();
    node.status = "invisible";
    const { client, timers } = await connected(node);
    assert.equal(client.status, "invisible");
    node.tell({ ev: "presence", user: "anna", status: "busy", last_seen: 1 });
    assert.equal(client.status, "busy");
    node.status = "busy";
    await reconnect(node, timers);
    await timers.advance(LONG_MS);
    assert.equal(client.status, "busy");
    assert.equal(node.count("presence.set"), 0, "only people choose it");
  });

  it("reports a change of activity once, and again in each hello", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    client.setActive(false);
    client.setActive(false);
    await timers.advance(0);
    await reconnect(node, timers);
    assert.deepEqual(
      node.heard.filter(command => "active" in command).map(({ op, active }) => [op, active]),
      [
        ["session.set", false],
        ["hello", false],
      ],
    );
  });

  it("sends a status that was chosen offline with the hello, before others see the user", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.reachable = false;
    node.drop();
    client.setStatus("busy");
    client.setStatus("invisible");
    node.reachable = true;
    await timers.advance(LONG_MS);
    assert.equal(node.heard.findLast(({ op }) => op === "hello").status, "invisible");
    assert.equal(node.count("presence.set"), 0);
    await reconnect(node, timers);
    assert.equal(
      node.heard.findLast(({ op }) => op === "hello").status,
      undefined,
      "another device may have changed it since",
    );
    assert.equal(client.status, "invisible");
  });

  it("keeps the status of the hello if an earlier choice had no response", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.intercept = ({ op }) => op === "presence.set";
    client.setStatus("busy");
    await settled();
    node.reachable = false;
    node.drop();
    client.setStatus("invisible");
    node.intercept = () => false;
    node.reachable = true;
    client.wake();
    await timers.advance(LONG_MS);
    assert.equal(node.status, "invisible");
    assert.equal(client.status, "invisible");
  });

  it("returns to the saved status if the server rejects a choice", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    const seen = [];
    client.on("error", ({ code }) => seen.push([code, client.status]));
    node.intercept = ({ status, rid }, socket) =>
      status === "invisible" && (socket.say({ re: rid, err: { code: "forbidden" } }), true);
    for (const choices of [["invisible"], ["busy", "invisible"], ["invisible", "away"]]) {
      for (const status of choices) client.setStatus(status);
      await settled();
    }
    assert.deepEqual(
      seen,
      ["online", "busy", "away"].map(status => ["forbidden", status]),
    );
    assert.equal(node.status, "away");
  });

  it("sends the last of two statuses that are chosen quickly", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    let rejections = 1;
    node.intercept = ({ op, rid }, socket) =>
      op === "presence.set" &&
      rejections-- > 0 &&
      (socket.say({ re: rid, err: { code: "unavailable", retry: true } }), true);
    client.setStatus("busy");
    client.setStatus("invisible");
    await timers.advance(LONG_MS);
    assert.equal(node.status, "invisible");
    assert.equal(client.status, "invisible");
  });
});
