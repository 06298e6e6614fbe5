// The commands about people in the JavaScript class for back ends, with a real node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CaucusServer } from "../../../clients/javascript/server.js";
import { addKey } from "../lib/back_end.mjs";
import { Node } from "../lib/node.mjs";

test("CaucusServer has the commands about people", async (t) => {
  const node = await Node.start();
  t.after(() => node.remove());
  await node.accounts("ann", "bob");
  const shop = new CaucusServer({ url: node.http, key: await addKey(node, "shop") });
  const [ann, bob, conv] = [shop.asUser("ann"), shop.asUser("bob"), "a:tea"];
  const profile = await ann.setProfile({ name: "Ann Lee" });
  assert.deepEqual((await bob.profiles(["ann"])).profiles, [profile]);
  assert.deepEqual((await bob.searchUsers({ text: "lee" })).profiles, [profile]);
  assert.equal((await shop.users({ text: "lee" })).users.length, 1);

  await shop.putConversation(conv, { title: "Tea", members: ["ann"] });
  assert.equal((await shop.groups({ all: true })).groups[0].conv, conv);
  const { id, code } = await shop.createInvite({ conv });
  assert.deepEqual(await bob.acceptInvite(code), { conv });
  await shop.revokeInvite(id);
  assert.equal((await shop.invites()).invites[0].state, "revoked");

  const { seq } = await ann.send(conv, { text: "Tea?" });
  await bob.send(conv, { text: "No" }, { reply_to: seq });
  assert.equal((await ann.messages(conv, { thread: seq })).messages.length, 1);
  assert.equal((await ann.getMessages(conv, [seq])).messages[0].replies, 1);
  await bob.setNotify(conv, "nothing");
  await bob.markUnread(conv, seq);
  assert.equal((await bob.conversation(conv)).unread_from, seq);

  await bob.report(conv, seq);
  assert.equal((await shop.reports()).reports[0].reporter, "bob");
  await assert.rejects(shop.closeReport(conv, seq, { deleteMessage: true }), /deleteMessage/);
  await shop.closeReport(conv, seq, { delete_message: true });
  await bob.block("ann");
  assert.deepEqual((await bob.blocks()).users, ["ann"]);
  await bob.unblock("ann");
  assert((await shop.createReset("ann")).code);
  await shop.logOutUser("ann");
  assert.equal((await shop.removeUser("ann", { messages: "keep" })).removal.messages, "keep");
});
