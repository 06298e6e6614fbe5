// Tests CaucusServer, the JavaScript SDK's backend client, against a real node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CaucusServer } from "../../../clients/javascript/server.js";
import { addKey } from "../lib/back_end.mjs";
import { Node } from "../lib/node.mjs";

const conv = "a:tea";

async function useUsers({ shop, ann, bob }) {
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
  assert.equal((await ann.history(conv, { thread: seq })).messages.length, 1);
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
}

async function useMessages({ shop, ann, bob }) {
  const { seq, status } = await ann.stream(conv, ["Green", " or", " black?"]);
  assert.equal(status, "done");
  await ann.edit(conv, seq, { text: "Green?" });
  await bob.react(conv, seq, "+1");
  await shop.pin(conv, seq);
  const [{ body, reactions }] = (await bob.pins(conv)).messages;
  assert.deepEqual([body, reactions], [{ text: "Green?" }, { "+1": ["bob"] }]);
  await bob.typing(conv, true);
  await bob.markDelivered(conv, seq);
  await bob.markRead(conv, seq);
  assert.equal((await ann.listConversations()).conversations[0].conv, conv);
  assert.equal((await ann.sync()).conversations[0].conv, conv);
  assert.deepEqual((await bob.searchMessages({ text: "coffee" })).messages, []);
  assert((await ann.deleteMessage(conv, seq)).changed);

  const { id } = await ann.beginUpload({ conv, size: 3, name: "menu.txt" });
  assert.equal((await ann.uploadInfo(id)).stored, false);
  await ann.cancelUpload(id);
  assert.deepEqual((await ann.fileLinks([id])).links, []);
  await shop.putConversation("a:old", { members: ["ann"] });
  // Each case exceeds what one import request can hold, in bytes or in number of messages.
  for (const [length, text] of [
    [64, "я".repeat(1500)],
    [65, "a"],
  ])
    assert.equal(
      await shop.importMessages(
        "a:old",
        Array.from({ length }, (_, i) => ({
          from: "ann",
          ts: Date.now() - 1000,
          cid: `${length}-${i}`,
          body: { text },
        })),
      ),
      length,
    );
}

async function useGroups({ shop, ann, bob }) {
  const { conv } = await ann.create({ kind: "group", members: [], title: "Cake" });
  await ann.update(conv, { open: true, history: "joined" });
  await bob.join(conv);
  await ann.mute(conv, "bob", Date.now() + 3_600_000);
  await assert.rejects(bob.send(conv, { text: "Hi" }), { code: "forbidden" });
  await bob.leave(conv);
  await ann.addMembers(conv, ["bob"]);
  await ann.setRole(conv, ["bob"], "admin");
  assert.deepEqual(
    (await ann.members(conv)).members.map(({ role }) => role),
    ["owner", "admin"],
  );
  await ann.removeMembers(conv, ["bob"]);
  const { id, path } = await ann.createHook(conv, "Oven");
  assert.equal((await ann.hooks(conv)).hooks[0].path, path);
  await ann.revokeHook(conv, id);
  await shop.deleteConversation(conv);
}

async function useWebhooks({ shop, bob }) {
  const url = "https://shop.invalid/";
  assert.match((await shop.putWebhook("crm", { url, types: ["conv.removed"] })).secret, /^whsec_/);
  await shop.rewindWebhook("crm", Date.now());
  await shop.deleteWebhook("crm");
  assert.deepEqual((await shop.webhooks()).webhooks, []);
  assert.equal((await shop.events({ after: "@0", types: ["message"] }).next()).value.ev, "message");
  await bob.registerPush({ device: "shop", kind: "webhook", url, secret: "16 characters or more" });
  await bob.unregisterPush("shop");
}

async function useAccounts({ shop, bob }) {
  await shop.putUser("cat", { rights: { upload: true } });
  assert.equal((await shop.user("cat")).restricted, true);
  assert.equal((await shop.token("cat")).user, "cat");
  await bob.setStatus("busy");
  assert.equal((await bob.presence(["ann"])).presence[0].user, "ann");
  await bob.addContact("ann");
  assert.equal((await bob.contacts()).contacts[0].user, "ann");
  await bob.removeContact("ann");
  await bob.removeAccount({ messages: "keep" });
  assert((await shop.createReset("ann")).code);
  await shop.logOutUser("ann");
  assert.equal((await shop.removeUser("ann", { messages: "keep" })).removal.messages, "keep");
}

test("the methods of CaucusServer work with a real node", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  await node.accounts("ann", "bob");
  const shop = new CaucusServer({ url: node.http, key: await addKey(node, "shop") });
  for (const use of [useUsers, useMessages, useGroups, useWebhooks, useAccounts])
    await use({ shop, ann: shop.asUser("ann"), bob: shop.asUser("bob") });
});
