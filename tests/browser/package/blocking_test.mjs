// Tests that no single command can block the SDK's send queue, however the server handles it.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { toJson } from "../../../clients/javascript/client/json.js";
import { connected, LONG_MS, oneConversation, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

const BAD = { code: "bad_request", text: "not JSON", retry: false };

/** A fake node with two conversations. */
function twoConversations() {
  const node = oneConversation();
  node.addConversation("d", 0);
  return node;
}

const textsOf = (node, conv = "c") => node.conversations.get(conv).log.map(({ body }) => body.text);

/** Makes the fake node reject every frame that contains `text` as unparsable: one error for the
 * whole frame, without a `rid`. */
function rejectFramesWith(node, text) {
  const { WebSocket } = node;
  node.rejected = 0;
  node.WebSocket = class extends WebSocket {
    send(frame) {
      if (!frame.includes(text)) return super.send(frame);
      ++node.rejected;
      queueMicrotask(() => this.say({ ev: "error", ...BAD }));
    }
  };
}

describe("outgoing data", () => {
  it("has no unpaired surrogates", () => {
    for (const [value, expected] of [
      ["\ud83d", "\ufffd"],
      ["\ude00x", "\ufffdx"],
      ["😀", "😀"],
      ["a\ud83d\ud83d\ude00", "a\ufffd😀"],
      ["\\ud83d", "\\ud83d"],
      ["\\\ud83d\\", "\\\ufffd\\"],
      ['\n\u2028"', '\n\u2028"'],
      [{ "\udc00": ["\udc00"] }, { "\ufffd": ["\ufffd"] }],
    ])
      assert.deepEqual(JSON.parse(toJson(value)), expected);
  });

  it("arrives, and so does the next message", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    rejectFramesWith(node, "\\ud83d");
    await client.send("c", { text: "half \ud83d" });
    await client.send("c", { text: "whole" });
    assert.deepEqual(textsOf(node), ["half \ufffd", "whole"]);
  });

  it("is rejected at once if it cannot be written as JSON", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    await assert.rejects(client.send("c", { text: 1n }), TypeError);
    await assert.rejects(client.edit("c", 1, { text: 1n }), TypeError);
    assert.equal(client.outbox.all().length, 0);
    await client.send("c", { text: "next" });
  });
});

describe("a frame that the node cannot parse", () => {
  it("fails its command if it had only one, and later commands are sent", async () => {
    const node = oneConversation();
    rejectFramesWith(node, "poison");
    const { client, timers } = await connected(node);
    await assert.rejects(client.send("c", { text: "poison" }), { code: "bad_request", message: "not JSON" });
    await client.send("c", { text: "next" });
    await reconnect(node, timers);
    assert.equal(node.rejected, 1);
    assert.deepEqual(
      client.outbox.all().map(({ state }) => state),
      ["failed"],
    );
  });

  it("does not affect the other commands in it", async () => {
    const node = twoConversations();
    rejectFramesWith(node, "poison");
    const { client, timers } = await connected(node);
    const outcomes = Promise.allSettled([
      client.send("d", { text: "first" }),
      client.send("c", { text: "poison" }),
      client.send("c", { text: "behind" }),
      client.edit("d", 1, { text: "poisoned edit" }),
      client.contacts(),
    ]);
    await timers.advance(LONG_MS);
    assert.deepEqual(
      (await outcomes).map(({ status, reason }) => reason?.code ?? status),
      ["fulfilled", "bad_request", "fulfilled", "bad_request", "no_answer"],
    );
    assert.deepEqual([textsOf(node), textsOf(node, "d")], [["behind"], ["first"]]);
    assert.equal(node.opened.length, 1, "on the same connection");
  });

  it("makes the client list the conversations again if it contained the cursor", async () => {
    const node = oneConversation(1);
    rejectFramesWith(node, '"cursor"');
    const { client, timers } = await connected(node);
    await reconnect(node, timers);
    assert.deepEqual(
      [client.state, node.rejected],
      ["online", 2],
      "once with the rollback check in its frame, and once alone",
    );
  });
});

it("a sync page that makes the node fail is not requested again", async () => {
  const node = oneConversation(1);
  const { client, timers } = await connected(node);
  node.intercept = ({ op, rid }, socket) =>
    op === "sync" && (socket.say({ re: rid, err: { code: "internal", retry: true } }), true);
  await reconnect(node, timers);
  assert.equal(client.state, "online");
  assert.equal(node.count("sync"), 1);
});

describe("a message that the node never answers", () => {
  it("fails, while other messages are sent", async () => {
    const node = twoConversations();
    const { client, timers } = await connected(node);
    node.intercept = ({ op, body }) => op === "msg.send" && body.text === "poison";
    const poison = assert.rejects(client.send("c", { text: "poison" }), { code: "no_answer" });
    const behind = client.send("c", { text: "behind" });
    await client.send("d", { text: "beside" });
    await timers.advance(2 * LONG_MS);
    await poison;
    await behind;
    assert.equal(node.opened.length, 1, "the connection is alive");
  });

  it("ends the connection if nothing else is answered either", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.intercept = () => true;
    const sent = client.send("c", { text: "hello?" });
    await timers.advance(20_000);
    assert.equal(client.state, "waiting");
    node.intercept = () => false;
    await timers.advance(LONG_MS);
    await sent;
  });
});

describe("a message that breaks the connection", () => {
  it("is sent last, so that the others arrive", async () => {
    const node = twoConversations();
    const { client, timers } = await connected(node);
    node.intercept = ({ op, body }) => op === "msg.send" && body.text === "poison" && (node.drop(), true);
    client.send("c", { text: "poison" });
    client.send("d", { text: "beside" });
    await timers.advance(LONG_MS);
    assert.deepEqual(textsOf(node, "d"), ["beside"]);
    assert.ok(node.opened.length < 15, "less and less often");
  });

  it("fails if the close code says that the node cannot parse it", async () => {
    const node = twoConversations();
    const { client, timers } = await connected(node);
    node.intercept = ({ op, body }) => op === "msg.send" && body.text === "poison" && (node.drop(1009), true);
    const outcomes = Promise.allSettled([
      client.send("c", { text: "poison" }),
      client.send("c", { text: "behind" }),
      client.send("d", { text: "beside" }),
    ]);
    await timers.advance(LONG_MS);
    assert.deepEqual(
      (await outcomes).map(({ status }) => status),
      ["rejected", "fulfilled", "fulfilled"],
    );
    assert.equal(client.state, "online");
  });
});

describe("an error for a message", () => {
  /** Sends a message that is always rejected with `err`, and another one after it. */
  async function rejected(err) {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.intercept = ({ op, rid, body }, socket) =>
      op === "msg.send" && body.text === "refused" && (socket.say({ re: rid, err }), true);
    client.send("c", { text: "refused" }).catch(() => {});
    client.send("c", { text: "behind" });
    const [entry] = client.outbox.all();
    return { node, client, timers, entry };
  }

  it("that is permanent fails the message", async () => {
    for (const code of [
      "bad_request",
      "unknown_op",
      "user_not_found",
      "conv_not_found",
      "not_member",
      "conflict",
      "too_large",
      "forbidden",
      "quota_exceeded",
    ]) {
      const { node, entry } = await rejected({ code, retry: false });
      await settled();
      assert.deepEqual([entry.state, textsOf(node)], ["failed", ["behind"]], code);
    }
  });

  it("that is temporary keeps the message in its place", async () => {
    for (const code of ["rate_limited", "too_many_in_flight", "timeout", "unavailable", "shutting_down"]) {
      const { node, timers, entry } = await rejected({ code, retry: true, retry_after_ms: 1000 });
      await timers.advance(10 * LONG_MS);
      assert.deepEqual([entry.state, textsOf(node)], ["sending", []], code);
      node.intercept = () => false;
      await timers.advance(2000);
      assert.deepEqual(textsOf(node), ["refused", "behind"], code);
    }
  });

  it("that is temporary stops blocking the queue once the message has left it", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    // Simulate a node that stores the message but responds with a timeout.
    const rejection = { code: "timeout", retry: true, retry_after_ms: 5000 };
    node.intercept = ({ op, rid }, socket) => op === "msg.send" && (socket.say({ re: rid, err: rejection }), true);
    const sent = client.send("c", { text: "late" });
    client.send("c", { text: "behind it" });
    const dropped = client.send("c", { text: "discarded" });
    client.send("c", { text: "last" });
    await settled();
    node.intercept = ({ op, rid, body }, socket) =>
      op === "msg.send" && body.text === "discarded" && (socket.say({ re: rid, err: rejection }), true);
    const [{ cid }, , { cid: third }] = client.outbox.all();
    node.tellEntry(node.append("c", "anna", "late", cid));
    assert.equal((await sent).seq, 1);
    await settled();
    const gone = assert.rejects(dropped, { code: "discarded" });
    client.discard(third);
    await gone;
    await timers.advance(0);
    assert.deepEqual(textsOf(node), ["late", "behind it", "last"]);
  });

  it("that concerns the session keeps the message", async () => {
    for (const code of ["bad_token", "token_expired"]) {
      const { timers, entry } = await rejected({ code, retry: false });
      await timers.advance(LONG_MS);
      assert.equal(entry.state, "sending", code);
    }
  });

  it("that is temporary but persists fails the message eventually", async () => {
    const { node, timers, entry } = await rejected({ code: "internal", retry: true });
    await timers.advance(20_000);
    assert.equal(entry.state, "sending");
    await timers.advance(LONG_MS);
    assert.deepEqual([entry.state, textsOf(node)], ["failed", ["behind"]]);
  });

  it("with a retry delay of hours fails the message, so that the user can decide", async () => {
    const { entry } = await rejected({ code: "rate_limited", retry: true, retry_after_ms: 3_600_000 });
    await settled();
    assert.equal(entry.state, "failed");
    assert.equal(entry.outcome.retry, true);
  });
});

describe("an old unsent message", () => {
  it("is not sent automatically, because its idempotency key has expired", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.intercept = ({ op, conv, cid, body }) =>
      op === "msg.send" && (node.append(conv, "anna", body.text, cid), true);
    client.send("c", { text: "once" }).catch(() => {});
    await settled();
    node.intercept = () => false;
    node.conversations.get("c").log = [];
    node.reachable = false;
    node.drop();
    await timers.advance(LONG_MS);
    timers.sleep(8 * 24 * 3600 * 1000);
    node.reachable = true;
    await timers.advance(LONG_MS);
    assert.deepEqual(textsOf(node), []);
    assert.equal(client.outbox.all()[0].outcome.code, "expired");
  });
});

describe("an outbox", () => {
  it("sends nothing in the name of the next user who logs in", async () => {
    const node = oneConversation();
    const { client, timers } = await connected(node);
    node.reachable = false;
    node.drop();
    client.send("c", { text: "anna's" });
    node.reachable = true;
    node.user = "ben";
    client.setToken("of ben");
    await timers.advance(LONG_MS);
    assert.deepEqual([client.me, textsOf(node)], ["ben", []]);
    node.user = "anna";
    await reconnect(node, timers);
    assert.deepEqual(textsOf(node), ["anna's"]);
  });

  it("takes over the messages that another tab has left", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    const left = { conv: "c", cid: "k", body: { text: "left" }, mentions: [], at: Date.now(), user: "anna" };
    client.takeOver([left, { ...left, cid: "l", user: "ben" }]);
    client.takeOver([left]);
    await settled();
    assert.deepEqual(textsOf(node), ["left"]);
  });
});
