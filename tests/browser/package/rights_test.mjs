// Tests that the SDK keeps the user's permissions up to date.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { connected, LONG_MS, oneGroup, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function withRights() {
  const { node, group } = oneGroup(0, { rights: ["send"] });
  const { client, timers } = await connected(node);
  assert.deepEqual(await client.loadRights("c"), ["send"]);
  return { node, group, client, timers, conversation: client.conversations.get("c") };
}

describe("the permissions in a conversation", () => {
  for (const [name, cause] of Object.entries({
    "new settings": ({ node, group }) => node.tellEntry(group.update("ben", {})),
    "a new role": ({ node, group }) => node.tellEntry(group.giveRole("ben", ["anna"], "member")),
    "a change of the user's own": ({ node }) => node.tell({ ev: "rights.changed", rights: [] }),
    "settings that were missed": ({ node, group, timers }) => group.update("ben", {}) && reconnect(node, timers),
  }))
    it(`are loaded again after ${name}`, async () => {
      const scene = await withRights();
      scene.group.row.rights = [];
      await cause(scene);
      await settled();
      assert.deepEqual(scene.conversation.rights, []);
    });

  it("are loaded again after a reconnect only if they exceed the server-wide permissions", async () => {
    const { node, group, timers, conversation } = await withRights();
    await reconnect(node, timers);
    assert.equal(node.count("conv.info"), 1);
    node.intercept = ({ op, rid }, socket) => {
      if (op === "hello") socket.say({ re: rid, ok: { user: "anna", rights: [] } });
      return op === "hello";
    };
    await reconnect(node, timers);
    group.row.rights = [];
    await reconnect(node, timers);
    assert.deepEqual(conversation.rights, []);
  });

  it("are not loaded again after an entry about others", async () => {
    const { node, group } = await withRights();
    node.tellEntry(group.giveRole("anna", ["ben"], "admin"));
    await settled();
    assert.equal(node.count("conv.info"), 1);
  });

  it("return when a member's timeout expires, and the client then stops polling", async () => {
    const { node, group, client, timers, conversation } = await withRights();
    Object.assign(group.row, { rights: [], muted_until: timers.now() + LONG_MS });
    await client.loadRights("c");
    assert.equal(conversation.mutedUntil, group.row.muted_until);
    group.row.rights = ["send"];
    await timers.advance(10 * LONG_MS);
    assert.deepEqual([conversation.rights, conversation.mutedUntil], [["send"], 0]);
    assert.equal(node.count("conv.info"), 3);
  });

  it("are not taken from a stale response", async () => {
    const { node, group, client } = await withRights();
    node.intercept = () => true;
    const loading = client.loadRights("c");
    await settled();
    const oldResponse = { re: node.heard.at(-1).rid, ok: group.rowFor("anna") };
    node.intercept = () => false;
    group.row.rights = [];
    node.tell([{ ev: "rights.changed", rights: ["find"] }, oldResponse]);
    assert.deepEqual([await loading, client.rights], [[], ["find"]]);
  });
});
