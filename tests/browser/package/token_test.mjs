// Tests that the SDK renews its token before the token expires.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { CaucusError } from "../../../clients/javascript/caucus.js";
import { connected, LONG_MS, oneConversation } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

const DAY_MS = 24 * 3600 * 1000;

/** A fake node whose tokens are valid for `days`. `renewals` has the new tokens
 * that it received. */
function nodeWithTokens(days) {
  const node = oneConversation(1);
  const token_s = days * 24 * 3600;
  const renewals = [];
  node.intercept = ({ op, rid, token }, socket) => {
    if (op === "hello") socket.say({ re: rid, ok: { user: "anna", limits: {}, token_s } });
    if (op === "token.renew") {
      renewals.push(token);
      socket.say({ re: rid, ok: { token_s } });
    }
    return op === "hello" || op === "token.renew";
  };
  return { node, renewals };
}

describe("a 30-day session", () => {
  const token = `.${btoa(JSON.stringify({ auth_time: 1, iat: 1, exp: 1 + 30 * 24 * 3600 }))}.`;

  it("is renewed once it is a day old, and only once if the server rejects that", async t => {
    for (const [ageHours, waitHours] of [
      [92, 0],
      [0, 24],
    ]) {
      const { mock } = t.mock.method(globalThis, "fetch", async () =>
        Response.json({ code: "forbidden" }, { status: 403 }),
      );
      const { node } = nodeWithTokens(30 - ageHours / 24);
      const { client, timers } = await connected(node, { token });
      if (waitHours > 0) {
        await timers.advance(waitHours * 3600_000 - 1000);
        assert.equal(mock.callCount(), 0);
      }
      await timers.advance(2000);
      assert.equal(mock.callCount(), 1);
      node.drop();
      await timers.advance(2 * DAY_MS);
      assert.deepEqual([node.opened.length, mock.callCount()], [2, 1]);
      client.close();
      mock.restore();
    }
  });
});

describe("a token that expires", () => {
  it("is replaced in time, on the same connection", async () => {
    const { node, renewals } = nodeWithTokens(7);
    let made = 0;
    const { client, timers } = await connected(node, {
      renewToken: async token => ({ token: `${token}${++made}` }),
    });
    const told = [];
    client.on("token", ({ token }) => told.push(token));
    await timers.advance(3.9 * DAY_MS);
    assert.deepEqual(renewals, []);
    await timers.advance(0.2 * DAY_MS);
    assert.deepEqual(renewals, ["good1"]);
    await timers.advance(4 * DAY_MS);
    assert.deepEqual(renewals, ["good1", "good12"]);
    assert.deepEqual(told, renewals);
    assert.equal(node.opened.length, 1);
    client.close();
  });

  it("is replaced immediately if it expires soon, but not again and again", async () => {
    const { node, renewals } = nodeWithTokens(1);
    const { client, timers } = await connected(node, {
      renewToken: async () => ({ token: "next" }),
    });
    await timers.advance(1);
    assert.equal(renewals.length, 1);
    await timers.advance(0.4 * DAY_MS);
    assert.equal(renewals.length, 1);
    await timers.advance(0.2 * DAY_MS);
    assert.equal(renewals.length, 2);
    client.close();
  });

  it("is requested again after a temporary error, but not after a rejection", async () => {
    const { node, renewals } = nodeWithTokens(1);
    let asked = 0;
    const failures = [
      new TypeError("fetch failed"),
      new CaucusError("unavailable", "", { retry: true }),
      new CaucusError("forbidden"),
    ];
    const { client, timers } = await connected(node, {
      renewToken: async () => {
        throw failures[asked++];
      },
    });
    await timers.advance(DAY_MS / 2);
    assert.equal(asked, 3);
    assert.deepEqual(renewals, []);
    client.close();
  });

  it("is requested again within a second after one failure", async () => {
    for (const fail of [
      () => {
        throw new Error("500");
      },
      async () => ({}),
      () => Promise.reject(undefined),
    ]) {
      const { node, renewals } = nodeWithTokens(1);
      const responses = [fail, async () => ({ token: "next" })];
      const { client, timers } = await connected(node, {
        renewToken: () => responses.shift()(),
      });
      await timers.advance(1000);
      assert.deepEqual(renewals, ["next"]);
      client.close();
    }
  });

  it("is requested again with backoff after it has expired", async () => {
    const node = oneConversation(1);
    let asked = 0;
    let renew = () => new Promise(() => {}); // the first call hangs
    const { client, timers } = await connected(node, {
      renewToken: () => (++asked, renew()),
    });
    client.on("unauthorized", () => assert.fail("it has given up"));
    node.drop(4101);
    const sent = client.send("c", { text: "waits" });
    await timers.advance(1000);
    renew = () => Promise.reject(new Error("500"));
    await timers.advance(10 * LONG_MS);
    assert.ok(asked > 10 && asked < 100, `${asked} calls`);
    renew = async () => ({ token: "next" });
    await timers.advance(LONG_MS);
    assert.equal((await sent).seq, 2);
    assert.deepEqual(
      node.heard.filter(({ op }) => op === "hello").map(({ token }) => token),
      ["good", "next"],
    );
    client.close();
  });

  it("stops the client if the node rejects every new token", async () => {
    const node = oneConversation();
    node.intercept = ({ rid }, socket) => (socket.say({ re: rid, err: { code: "bad_token" } }), true);
    let made = 0;
    const { client, timers } = await connected(node, {
      renewToken: async () => ({ token: `${++made}` }),
    });
    let told = 0;
    client.on("unauthorized", () => ++told);
    await timers.advance(10 * LONG_MS);
    assert.deepEqual([told, node.count("hello"), client.state], [1, 3, "stopped"]);
  });

  it("is not renewed by a closed client", async () => {
    const { node } = nodeWithTokens(7);
    let asked = 0;
    const { client, timers } = await connected(node, {
      renewToken: async () => ({ token: `${++asked}` }),
    });
    client.close();
    await timers.advance(7 * DAY_MS);
    await settled();
    assert.equal(asked, 0);
  });
});
