// Tests how the SDK handles group changes, membership changes and unread counts, with a fake node.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { Conversation } from "../../../clients/javascript/client/conversation.js";
import { connected, LONG_MS, oneConversation, oneGroup } from "../support/client.mjs";
import { FakeNode } from "../support/fake_node.mjs";
import { settled } from "../support/fake_timers.mjs";

describe("a change to a group", () => {
  it("updates its row, and is shown between the messages", async () => {
    const { node, group } = oneGroup(1);
    const { client } = await connected(node);
    const one = client.conversations.get("c");
    node.tellEntry(group.add("ben", ["clara", "dora"]));
    node.tellEntry(group.update("ben", { title: "Lunch", open: true }));
    node.tellEntry(group.giveRole("ben", ["anna"], "admin"));
    node.tellEntry(group.remove("anna", ["dora"]));
    assert.deepEqual([one.members, one.title, one.open, one.role], [3, "Lunch", true, "admin"]);
    assert.deepEqual(
      one.log.lines.map(({ ev }) => ev),
      ["conv.member_added", "conv.updated", "conv.updated", "conv.member_removed"],
    );
    assert.equal(one.unread, 1);
  });

  it("is not counted twice if the row already includes it", async () => {
    const { node, group } = oneGroup();
    const { client, timers } = await connected(node);
    const added = group.add("ben", ["clara"]);
    node.tell({ ev: "resync", within_ms: 0 });
    await timers.advance(1);
    node.tellEntry(added);
    assert.equal(client.conversations.get("c").members, 3);
  });

  it("is not undone by an older row", async () => {
    const { node, group } = oneGroup();
    const { client, timers } = await connected(node);
    const old = group.rowFor("anna");
    node.intercept = ({ op, rid }, socket) =>
      op === "sync" &&
      (node.tellEntry(group.update("ben", { title: "New" })),
      socket.say({ re: rid, ok: { conversations: [old] } }),
      true);
    node.tell({ ev: "resync", within_ms: 0 });
    await timers.advance(1);
    assert.equal(node.count("sync"), 1);
    assert.equal(client.conversations.get("c").title, "New");
  });

  it("loads a new group once, and retries until there is a response", async () => {
    const node = new FakeNode();
    const { client, timers } = await connected(node);
    node.addConversation("c", 0, { kind: "group", title: "Late" });
    let rejections = 2;
    node.intercept = ({ op, rid }, socket) =>
      op === "conv.info" &&
      rejections-- > 0 &&
      (socket.say({ re: rid, err: { code: "unavailable", retry: true } }), true);
    const added = { ev: "conv.added", conv: "c", kind: "group" };
    node.tell(added);
    await timers.advance(LONG_MS);
    assert.equal(client.conversations.get("c").title, "Late");
    node.tell(added);
    await settled();
    assert.equal(node.count("conv.info"), 3);
  });

  it("shows the group to an added user, with nothing unread", async () => {
    const node = new FakeNode();
    const { client, timers } = await connected(node);
    const group = node.addConversation("c", 700, { kind: "group" });
    group.users.set("ben", "owner");
    const added = group.add("ben", ["anna"]);
    group.row.read = added.seq;
    node.tell({ ev: "conv.added", conv: "c", kind: "group", title: "" });
    node.tellEntry(added);
    await timers.advance(1000);
    const one = client.conversations.get("c");
    assert.deepEqual([one.unread, one.members, one.role], [0, 2, "member"]);
    assert.equal(one.log.missing, 0);
    assert.equal(node.count("msg.history"), 0);
    assert.equal(await client.loadOlder("c"), 50);
  });

  it("removes the group for a user who is removed or leaves", async () => {
    for (const end of [
      ({ node, group }) => node.tellEntry(group.remove("ben", ["anna"])),
      ({ client }) => client.leave("c"),
      ({ node }) => node.tell({ ev: "conv.removed", conv: "c" }),
    ]) {
      const { node, group } = oneGroup();
      const { client } = await connected(node);
      const removed = [];
      client.on("removed", ({ conv }) => removed.push(conv));
      await end({ node, group, client });
      await settled();
      assert.deepEqual(removed, ["c"]);
      assert.equal(client.conversations.size, 0);
    }
  });

  it("does not remove the group again when an old removal is loaded", async () => {
    const { node, group } = oneGroup();
    const { client, timers } = await connected(node);
    group.remove("ben", ["anna"]);
    group.add("ben", ["anna"]);
    node.tell({ ev: "heads", heads: { c: 2 } });
    await timers.advance(1000);
    assert.equal(client.conversations.get("c").log.lines.length, 2);
  });

  it("removes the group if the node rejects its missing messages", async () => {
    const { node } = oneGroup();
    const { client, timers } = await connected(node);
    node.intercept = ({ op, rid }, socket) =>
      ["msg.history", "conv.info"].includes(op) &&
      (socket.say({ re: rid, err: { code: "not_member", text: "" } }), true);
    node.tell({ ev: "heads", heads: { c: 3 } });
    await timers.advance(LONG_MS);
    assert.equal(node.count("msg.history"), 1);
    assert.equal(client.conversations.size, 0);
  });

  it("shows the group to a user who joins by its id", async () => {
    const node = new FakeNode();
    const { client, timers } = await connected(node);
    node.addConversation("c", 3, { kind: "group", title: "Open", open: true });
    const one = await client.join("c");
    await timers.advance(1000);
    assert.deepEqual([one.title, one.log.missing], ["Open", 0]);
    assert.equal(client.conversations.get("c"), one);
  });

  it("removes a conversation in which the user is not a member", async () => {
    const node = new FakeNode();
    const { client, timers } = await connected(node);
    node.intercept = ({ op, rid }, socket) =>
      op === "conv.info" && (socket.say({ re: rid, err: { code: "not_member", text: "" } }), true);
    node.tell({ ev: "heads", heads: { c: 4 } });
    await timers.advance(LONG_MS);
    assert.equal(client.conversations.size, 0);
  });
});

describe("the number of unread messages", () => {
  it("comes from the node until messages up to the read position are loaded", async () => {
    const node = oneConversation(60);
    const group = node.conversations.get("c");
    group.row.read = 20;
    group.react("ben", 60, "👍");
    const { client } = await connected(node);
    const one = client.conversations.get("c");
    assert.equal(one.unread, 40);
    node.tellEntry(group.say("ben", "one more"));
    assert.equal(one.unread, 41);
    await client.loadOlder("c", 50);
    assert.equal(one.unread, 41);
    client.markRead("c", 62);
    assert.equal(one.unread, 0);
  });

  it("does not include deleted messages, loaded or not", async () => {
    const node = oneConversation(60);
    const group = node.conversations.get("c");
    group.row.read = 20;
    const { client } = await connected(node);
    const one = client.conversations.get("c");
    node.tellEntry(group.erase("ben", 30)); // deletes a message that the node counted as unread
    node.tellEntry(group.erase("ben", 10)); // deletes a message that was already read
    assert.equal(one.unread, 39);
    node.tellEntry(group.say("ben", "one more"));
    node.tellEntry(group.erase("ben", 63)); // deletes the unread message that has just arrived
    assert.equal(one.unread, 39);
    await client.loadOlder("c", 50);
    assert.equal(one.unread, 39);
    client.request("conv.info", { conv: "c" }).then(row => one.absorb(row));
    await settled();
    assert.equal(one.unread, 39);
  });

  it("does not include imported messages", async () => {
    const node = oneConversation(3);
    const { client } = await connected(node);
    const one = client.conversations.get("c");
    const { unread } = one;
    const old = node.conversations.get("c").say("ben", "from long ago");
    node.tellEntry({ ...old, imported: true, mentions: ["anna"] });
    assert.equal(one.log.last.imported, true);
    assert.equal(one.unread, unread);
    assert.equal(one.mentions("anna"), false);
  });

  it("is loaded again if another device has read some messages", async () => {
    const node = oneConversation(60);
    const group = node.conversations.get("c");
    const { client } = await connected(node);
    group.row.read = 45;
    node.tell({ ev: "mark", conv: "c", user: "anna", read: 45, delivered: 60 });
    await settled();
    assert.equal(client.conversations.get("c").unread, 15);
  });
});

it("a new group gets its first row, even if entries have overtaken it", () => {
  const one = new Conversation("c", 0);
  one.follow({ seq: 1, ev: "message" }, "anna");
  one.follow({ seq: 2, ev: "conv.member_added", members: ["clara"] }, "anna");
  one.absorb({ title: "Lunch", members: 2, head: 0, read: 0, delivered: 0, unread: 0 });
  assert.deepEqual([one.title, one.members], ["Lunch", 3]);
});
