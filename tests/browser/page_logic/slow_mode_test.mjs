// Tests how long a member waits in a group with slow mode, with a fake node.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { SlowModeWait } from "../../../web/moderation/slow_mode_wait.js";
import { connected, oneGroup } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function slowGroup(count, role = "member") {
  const { node, group } = oneGroup(count, { slow_mode_s: 60 });
  group.users.set("anna", role);
  const { client, timers } = await connected(node);
  const wait = new SlowModeWait(client, () => {});
  const tell = (from, fields) => node.tellEntry(group.put(from, { ts: client.nodeTime(), ...fields }));
  return { node, client, timers, tell, seconds: () => wait.secondsIn(client.conversations.get("c")) };
}

describe("the wait of slow mode", () => {
  it("runs from the member's last message, even a deleted thread reply, and follows the setting", async () => {
    const { timers, tell, seconds } = await slowGroup(0);
    tell("ben", { ev: "message", body: {} });
    tell("anna", { ev: "conv.member_added", members: ["clara"] });
    assert.equal(seconds(), 0);
    tell("anna", { ev: "message", body: {}, thread: 1, thread_only: true });
    assert.equal(seconds(), 60);
    await timers.advance(11_000);
    tell("anna", { ev: "message.deleted", target: 3 });
    assert.equal(seconds(), 49);
    tell("ben", { ev: "conv.updated", title: "", slow_mode_s: 30 });
    assert.equal(seconds(), 19);
    tell("ben", { ev: "conv.updated", title: "" });
    assert.equal(seconds(), 0);
  });

  it("counts only the messages that were sent in slow mode", async () => {
    const { timers, tell, seconds } = await slowGroup(0);
    const set = slow_mode_s => tell("ben", { ev: "conv.updated", title: "", slow_mode_s });
    const say = () => tell("anna", { ev: "message", body: {} });
    say(); // no loaded event names the settings at this time
    set(60);
    assert.equal(seconds(), 0);
    set(undefined);
    say();
    set(60);
    assert.equal(seconds(), 0);
    say();
    await timers.advance(21_000);
    set(undefined);
    say();
    set(60);
    assert.equal(seconds(), 40);
  });

  it("does not apply to a group admin", async () => {
    const { tell, seconds } = await slowGroup(0, "admin");
    tell("anna", { ev: "message", body: {} });
    assert.equal(seconds(), 0);
  });

  it("has not begun while a message is unsent", async () => {
    const { node, client, seconds } = await slowGroup(0);
    node.intercept = ({ op }) => op === "msg.send";
    client.send("c", { text: "Hello" });
    assert.equal(seconds(), Infinity);
  });

  for (const [title, later, waitS] of [
    ["covers a message that is not loaded", [], 40],
    ["ignores such a message if slow mode was turned on after it", [{ ev: "conv.updated", slow_mode_s: 60 }], 0],
  ])
    it(title, async () => {
      const { node, client, seconds } = await slowGroup(200);
      const messages = [{ from: "anna", ts: client.nodeTime() - 21_000, body: {} }, ...later];
      node.intercept = ({ op, rid }, socket) =>
        op === "msg.history" && (socket.say({ re: rid, ok: { messages } }), true);
      seconds();
      await settled();
      assert.deepEqual([seconds(), node.count("msg.history")], [waitS, 1]);
    });
});
