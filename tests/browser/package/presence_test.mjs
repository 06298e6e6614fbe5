// Tests which presence requests the web client makes, and when the SDK clears a typing indicator.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Emitter } from "../../../clients/javascript/client/emitter.js";
import { Typists } from "../../../clients/javascript/client/typists.js";
import { Presence } from "../../../clients/javascript/store/presence.js";
import { connected, oneConversation } from "../support/client.mjs";
import { FakeTimers, settled } from "../support/fake_timers.mjs";

describe("the presence of visible users", () => {
  function makeScene() {
    const calls = [];
    const timers = new FakeTimers();
    const client = Object.assign(new Emitter(), {
      state: "online",
      presence: (users, { unless }) => new Promise((resolve, reject) => calls.push({ users, unless, resolve, reject })),
    });
    return { calls, client, timers, presence: new Presence(client, { timers, onChange() {} }) };
  }

  it("is loaded in one command, whose response does not undo an event", async () => {
    const { calls, client, presence } = makeScene();
    ["ann", "bob", "ann"].forEach(user => presence.want(user));
    await settled();
    client.emit("presence", { user: "bob", status: "busy" });
    calls[0].resolve({ presence: calls[0].users.map(user => ({ user, status: "online" })) });
    await settled();
    assert.deepEqual([calls.length, presence.get("ann").status, presence.get("bob").status], [1, "online", "busy"]);
  });

  it("is fetched again if an event contradicts the response to a new subscription", async () => {
    const { calls, client, presence } = makeScene();
    let respond;
    client.watch = () => new Promise(resolve => (respond = resolve));
    ["ann", "bob"].forEach(user => presence.watches.watch(user));
    await settled();
    client.emit("presence", { user: "bob", status: "busy" });
    respond({ presence: ["ann", "bob"].map(user => ({ user, status: "away" })) });
    await settled();
    assert.deepEqual(
      calls.map(({ users }) => users),
      [["bob"]],
    );
    calls[0].resolve({ presence: [{ user: "bob", status: "away" }] });
    await settled();
    assert.equal(presence.get("bob").status, "away");
  });

  it("is only confirmed after a reconnect, until `last_seen` is shown", async () => {
    const { calls, client, presence } = makeScene();
    client.emit("presence", { user: "ann", status: "offline", last_seen: 5 });
    client.emit("ready");
    for (const withLastSeen of [false, false, true, true]) {
      presence.want("ann", withLastSeen);
      await settled();
      calls.at(-1).resolve({ presence: [] });
    }
    assert.deepEqual(
      calls.map(({ unless }) => unless),
      ["offline", undefined],
    );
  });

  it("is confirmed with one command for each common status", async () => {
    const { calls, client, presence } = makeScene();
    const rows = Object.entries({ online: 30, offline: 20, away: 2 }).flatMap(([status, length]) =>
      Array.from({ length }, (_, i) => ({ user: status + i, status, last_seen: 5 })),
    );
    client.emit("presence.batch", { presence: rows });
    client.emit("ready");
    rows.forEach(({ user }) => presence.want(user));
    await settled();
    calls[0].resolve({ presence: [rows.at(-1)] });
    await settled();
    assert.deepEqual(
      calls.map(({ users, unless }) => `${users.length} ${unless}`),
      ["32 online", "20 offline"],
    );
    assert.deepEqual([presence.get("away0").status, presence.get("away1").status], ["online", "away"]);
  });

  it("is refreshed whenever a direct conversation is announced", async () => {
    const node = oneConversation(1);
    const { client, timers } = await connected(node);
    const presence = new Presence(client, { timers, onChange() {} });
    for (const kind of ["direct", "direct", "group"]) {
      node.tell({ ev: "conv.added", conv: "c", kind, members: [client.me, "ben"] });
      presence.want("ben");
      await settled();
    }
    assert.equal(node.count("presence.get"), 2);
  });

  it("is requested again after the retry delay of a rejection", async () => {
    const { calls, presence, timers } = makeScene();
    for (const [waitMs, count] of [
      [0, 1],
      [4999, 1],
      [191, 2], // the last 1 ms of the retry delay, plus the maximum jitter
    ]) {
      await timers.advance(waitMs);
      presence.want("ann");
      await settled();
      calls[0].reject({ retry: true, retry_after_ms: 5000 });
      await settled();
      assert.equal(calls.length, count);
    }
  });
});

it("typing ends once: by its event, 7 s after its last `on`, or with the connection", async () => {
  const timers = new FakeTimers();
  const ended = [];
  const typists = new Typists({ timers, emit: ({ user, on }) => on || ended.push(user) });
  const type = (user, on) => typists.take({ conv: "g:1", user, on });
  ["ann", "bob", "cat"].forEach(user => type(user, true));
  await timers.advance(6999);
  type("ann", false);
  type("cat", true);
  await timers.advance(1);
  assert.deepEqual(ended, ["ann", "bob"]);
  typists.endAll();
  assert.deepEqual(ended, ["ann", "bob", "cat"]);
});
