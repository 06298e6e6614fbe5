// Tests CaucusClient deterministically: with a fake node, fake timers and no randomness.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { CaucusClient } from "../../../clients/javascript/caucus.js";
import { connected, LONG_MS, oneConversation, oneGroup } from "../support/client.mjs";
import { FakeNode } from "../support/fake_node.mjs";
import { FakeTimers, settled } from "../support/fake_timers.mjs";

describe("a client that starts", () => {
  it("loads every conversation with its latest seq and unread count", async () => {
    const node = new FakeNode();
    node.addConversation("c", 7, { read: 5 });
    const { client } = await connected(node);
    const one = client.conversations.get("c");
    assert.equal(client.state, "online");
    assert.equal(client.me, "anna");
    assert.equal(one.unread, 2);
    assert.equal(one.last.body.text, "text 7");
  });

  it("can load older messages up to the first one", async () => {
    const { client } = await connected(oneConversation(120));
    const { log } = client.conversations.get("c");
    while (log.hasOlder) await client.loadOlder("c", 50);
    assert.deepEqual(
      log.lines.map(({ seq }) => seq),
      Array.from({ length: 120 }, (_, i) => i + 1),
    );
  });

  it("reports an error in an event handler, and goes on", async t => {
    const reported = [];
    const later = queueMicrotask;
    t.mock.method(globalThis, "queueMicrotask", job =>
      later(() => {
        try {
          job();
        } catch (error) {
          reported.push(error.message);
        }
      }),
    );
    const client = new CaucusClient({
      url: "ws://node/ws",
      WebSocket: oneConversation(2).WebSocket,
      token: "good",
      timers: new FakeTimers(),
    });
    let heard = 0;
    client.on("conversation", () => {
      throw new Error("a bug");
    });
    client.on("conversation", () => ++heard);
    client.connect();
    await settled();
    assert.deepEqual([client.state, heard, reported], ["online", 1, ["a bug"]]);
  });
});

describe("a client that misses its user's removal from a group", () => {
  it("takes the new read position when the user joins again", async () => {
    const { node, group } = oneGroup(3);
    const { client, timers } = await connected(node);
    node.tell({ ev: "conv.added", conv: "c" });
    await timers.advance(1000);
    assert.equal(client.conversations.get("c").unread, 3);
    node.tell({ ev: "resync", within_ms: 0 });
    await timers.advance(1000);
    group.remove("ben", ["anna"]);
    const joined = group.add("ben", ["anna"]);
    group.row.read = joined.seq;
    node.tell({ ev: "conv.added", conv: "c" }); // an offline client has also missed the entry
    await timers.advance(1000);
    assert.equal(client.conversations.get("c").unread, 0);
  });
});

describe("a conversation summary that an event overtakes", () => {
  const changes = {
    "a reaction": (group, seq) => group.react("ben", seq, "yes"),
    "an edit": (group, seq) => group.edit("ben", seq, "new"),
    "a pin": (group, seq) => group.pin("ben", seq),
    "a deletion": (group, seq) => group.erase("ben", seq),
  };
  const summaryOf = ({ unread, last: { seq, body, deleted, reactions, pinned } }) => ({
    unread,
    last: { seq, body, deleted, reactions, pinned },
  });
  for (const [name, change] of Object.entries(changes))
    for (const seq of [2, 3])
      it(`does not undo ${name} of message ${seq} of 3`, async () => {
        const { node, group } = oneGroup(3);
        const { client, timers } = await connected(node);
        const row = () => ({ ...group.rowFor("anna"), ...group.last() });
        node.intercept = ({ op, rid }) => {
          if (op !== "conv.info") return false;
          node.intercept = () => false;
          const stale = structuredClone(row());
          queueMicrotask(() => {
            node.tellEntry(change(group, seq));
            node.tell({ re: rid, ok: stale });
          });
          return true;
        };
        node.tell({ ev: "conv.added", conv: "c" });
        await timers.advance(1000);
        assert.equal(group.log.length, 4);
        assert.deepEqual(summaryOf(client.conversations.get("c")), summaryOf(row()));
      });
});

describe("incoming messages", () => {
  it("are shown in order, even if their events are not", async () => {
    const node = oneConversation();
    const { shown } = await connected(node);
    const messages = ["a", "b", "c"].map(t => node.append("c", "ben", t));
    [2, 0, 1].forEach(i => node.tellEntry(messages[i]));
    await settled();
    assert.deepEqual(shown, ["a", "b", "c"]);
    assert.equal(node.count("msg.history"), 0);
  });

  it("are requested again if the node does not have them yet", async () => {
    const node = oneConversation();
    const { shown, timers } = await connected(node);
    node.intercept = ({ op, rid, conv }, socket) =>
      op === "msg.history" &&
      (socket.say({
        re: rid,
        ok: {
          conv,
          messages: [],
          changed: [],
          from_seq: 1,
          to_seq: 0,
          first_seq: 1,
          more: false,
        },
      }),
      true);
    node.append("c", "ben", "late");
    node.tell({ ev: "heads", heads: { c: 1 } });
    await timers.advance(1000);
    assert.equal(node.count("msg.history"), 1);
    node.intercept = () => false;
    await timers.advance(1000);
    assert.deepEqual(shown, ["late"]);
  });

  it("are fetched within the given time after a resync event", async () => {
    const node = oneConversation();
    const { shown, timers } = await connected(node);
    node.append("c", "ben", "a");
    node.append("c", "ben", "b");
    node.tell({ ev: "resync", within_ms: 2000 });
    await timers.advance(2000);
    await timers.advance(1000);
    assert.deepEqual(shown, ["a", "b"]);
    assert.equal(node.count("conv.list"), 1);
  });

  it("make the client start again with the newest page if too many are missing", async () => {
    const node = oneConversation(1);
    const { client, timers } = await connected(node, { longestHole: 500 });
    let restarted = 0;
    client.on("restarted", () => ++restarted);
    for (let i = 0; i < 2000; ++i) node.append("c", "ben", `flood ${i}`);
    node.tell({ ev: "heads", heads: { c: 2001 } });
    await timers.advance(1000);
    assert.equal(restarted, 1);
    const one = client.conversations.get("c");
    assert.equal(one.log.missing, 0);
    assert.equal(one.unread, 2001, "counted by the node");
    assert.equal(await client.loadOlder("c", 50), 50);
    assert.equal(one.unread, 2001);
  });

  it("make the client start again if a new conversation has the id of a deleted one", async () => {
    const node = oneConversation(3);
    const { client, timers } = await connected(node);
    let restarted = 0;
    client.on("restarted", () => ++restarted);
    node.addConversation("c", 9, { first_seq: 8 });
    node.tell({ ev: "heads", heads: { c: 9 } });
    await timers.advance(LONG_MS);
    assert.deepEqual([restarted, node.count("msg.history")], [1, 1]);
    const { log } = client.conversations.get("c");
    assert.deepEqual([log.missing, log.hasOlder], [0, false]);
    assert.deepEqual(
      log.lines.map(({ seq }) => seq),
      [8, 9],
    );
  });

  it("are requested with `seen`, the latest seq that any node has reported", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.append("c", "ben", "a");
    node.append("c", "ben", "b");
    node.tell({ ev: "heads", heads: { c: 2 } });
    await timers.advance(1000);
    client.conversations.get("c").log.restart(2);
    await client.loadOlder("c", 50);
    const asked = node.heard.filter(({ op }) => op === "msg.history");
    assert.deepEqual(
      asked.map(({ seen }) => seen),
      [2, 2],
    );
  });

  it("load their conversation if the client does not know it", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.addConversation("new", 3, { peer: "clara" });
    node.tellEntry(node.append("new", "clara", "surprise"));
    await timers.advance(1000);
    assert.equal(client.conversations.get("new").peer, "clara");
    assert.equal(client.conversations.get("new").last.body.text, "surprise");
  });

  it("trigger a delivery receipt, unless the user sent them", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    await client.send("c", { text: "mine" });
    await timers.advance(1000);
    node.tellEntry(node.append("c", "ben", "theirs"));
    await timers.advance(1000);
    assert.deepEqual(
      node.heard.filter(({ op }) => op === "mark.delivered").map(({ seq }) => seq),
      [2],
    );
  });
});

describe("the user's own message", () => {
  it("is not unread, and leaves earlier ones unread", async () => {
    const node = oneConversation(3);
    const { client } = await connected(node);
    const one = client.conversations.get("c");
    node.tellEntry(node.append("c", "anna", "from the phone"));
    await settled();
    assert.deepEqual([one.read, one.unread], [0, 3]);
    client.markRead("c", 4);
    await client.send("c", { text: "hello?" });
    assert.deepEqual([one.read, one.unread], [5, 0]);
  });
});

describe("a message that is sent", () => {
  it("is shown once, whether its event comes before or after the response", async () => {
    for (const early of [true, false]) {
      const node = oneConversation();
      const { client, shown } = await connected(node);
      node.intercept = ({ op, conv, cid, body }) => {
        if (op === "msg.send" && early) node.tellEntry(node.append(conv, "anna", body.text, cid));
        return false;
      };
      const ack = await client.send("c", { text: "hi" });
      if (!early) node.tellEntry(node.conversations.get("c").log[0]);
      await settled();
      assert.equal(ack.seq, 1);
      assert.deepEqual(shown, ["hi"]);
      assert.equal(client.outbox.of("c").length, 0);
    }
  });

  it("waits for a connection and keeps its place", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.reachable = false;
    node.drop();
    const sent = ["a", "b", "c"].map(text => client.send("c", { text }));
    await timers.advance(LONG_MS);
    assert.equal(node.count("msg.send"), 0);
    node.reachable = true;
    await timers.advance(LONG_MS);
    await Promise.all(sent);
    assert.deepEqual(
      node.conversations.get("c").log.map(m => m.body.text),
      ["a", "b", "c"],
    );
  });

  it("waits for the node's retry delay, and no other message overtakes it", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    let rejections = 1;
    node.intercept = ({ op, rid }, socket) =>
      op === "msg.send" &&
      rejections-- > 0 &&
      (socket.say({ re: rid, err: { code: "rate_limited", retry: true, retry_after_ms: 3000 } }), true);
    client.send("c", { text: "first" });
    client.send("c", { text: "second" });
    await timers.advance(2900);
    assert.equal(node.conversations.get("c").log.length, 0);
    await timers.advance(200);
    assert.deepEqual(
      node.conversations.get("c").log.map(m => m.body.text),
      ["first", "second"],
    );
  });

  it("is kept as failed if the node rejects it, until the user decides", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    node.intercept = ({ op, rid }, socket) =>
      op === "msg.send" && (socket.say({ re: rid, err: { code: "forbidden", text: "No." } }), true);
    await assert.rejects(client.send("c", { text: "x" }), { code: "forbidden" });
    const [entry] = client.outbox.of("c");
    assert.equal(entry.state, "failed");
    node.intercept = () => false;
    client.retry(entry.cid);
    await settled();
    assert.equal(node.conversations.get("c").log[0].cid, entry.cid);
    assert.equal(client.outbox.of("c").length, 0);
  });

  it("survives a reload of the page", async () => {
    const node = oneConversation();
    let kept = [];
    const outboxStore = {
      load: () => kept,
      save: e => {
        kept = e;
      },
    };
    const first = await connected(node, { outboxStore });
    node.reachable = false;
    node.drop();
    first.client.send("c", { text: "kept" });
    first.client.close();
    node.reachable = true;
    await connected(node, { outboxStore });
    assert.equal(node.conversations.get("c").log[0].body.text, "kept");
    assert.deepEqual(kept, []);
  });
});

describe("a message whose link preview is still loading", () => {
  it("waits for it in order, but not for a preview that fails or takes too long", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    const sent = [];
    node.intercept = ({ op, body, link_preview }) => {
      if (op === "msg.send") sent.push([body.text, link_preview]);
    };
    const send = (text, link_preview) => client.send("c", { text }, undefined, { link_preview });
    send("slow", new Promise(resolve => timers.set(() => resolve({ code: "signed" }), 600)));
    send("failed", Promise.reject(new Error("no preview")));
    send("hung", new Promise(() => {}));
    await timers.advance(599);
    assert.deepEqual([sent, client.outbox.of("c").length], [[], 3]);
    await timers.advance(3000);
    assert.deepEqual(sent, [
      ["slow", "signed"],
      ["failed", undefined],
      ["hung", undefined],
    ]);
  });

  it("can be sent again with the same cid", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    const options = { cid: "same", link_preview: Promise.resolve({ code: "signed" }) };
    const send = () => client.send("c", { text: "link" }, undefined, options);
    client.close();
    send();
    await settled();
    assert.equal(await Promise.race([send(), settled().then(() => "queued")]), "queued");
  });
});
