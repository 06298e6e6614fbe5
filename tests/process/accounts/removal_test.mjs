// Tests account deletion: what other users see, what remains on the nodes' disks, and what a
// restore brings back. The tests share three nodes and depend on each other.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { adminAt, caucus, signingKeyOf } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { wordsIn } from "../lib/files.mjs";
import { Node, password, tempDir } from "../lib/node.mjs";
import { removalEnds } from "../lib/removals.mjs";
import { adminToken } from "../lib/token.mjs";
import { upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";

const place = tempDir();
const backup = join(place, "backup");
const [erased, expired, kept, inFiles] = [[], [], [], []];
let cluster, node, key, shop, ann, bob, cat, accounts, group, rude;

/// Adds a unique word to `list`, which the test later searches for on disk. The prefix `label`
/// identifies where the word is used.
function word(list, label) {
  list.push((label + randomBytes(12).toString("hex")).slice(0, 24));
  return list.at(-1);
}

const openShop = at => until("the key", () => Client.open(at, { user: "shop", token: key }).catch(() => null));

async function admin(at, ...args) {
  const { code, text } = await adminAt(at, ...args);
  assert.equal(code, 0, text);
  return text;
}

async function fillAccount() {
  await ann.ask("profile.set", { name: word(erased, "name"), about: word(erased, "about") });
  await shop.ask("user.put", { user: "ann", data: { note: word(erased, "data") } });
  await ann.ask("push.register", {
    device: "phone",
    kind: "webhook",
    url: `http://127.0.0.1:9/${word(erased, "device")}`,
    secret: "is stored encrypted anyway",
  });
  await ann.ask("invite.create", { conv: group });
  await ann.ask("contact.add", { user: "bob" });
  await bob.ask("contact.add", { user: "ann" });
}

async function fillGroup(conv) {
  await ann.send(conv, word(erased, "group"));
  const { seq } = await cat.send(conv, word(kept, "cat"));
  await ann.ask("msg.react", { conv, seq, reaction: word(erased, "react") });
  await ann.ask("msg.report", { conv, seq, reason: word(erased, "reason") });
  rude = await ann.send(conv, word(erased, "report"));
  await bob.ask("msg.report", { conv, seq: rude.seq });
  await ann.ask("msg.delete", { conv, seq: rude.seq });
}

async function fillOtherConversations() {
  await shop.ask("conv.put", { conv: "a:brief", members: ["bob"] });
  await bob.send("a:brief", word(expired, "old"));
  await ann.ask("conv.create", { kind: "direct", members: ["bob"] });
  await ann.send("d:ann:bob", word(erased, "direct"));
  await bob.send("d:ann:bob", word(kept, "bob"));
  await shop.ask("conv.put", { conv: "a:left", members: ["ann"] });
  await ann.send("a:left", word(erased, "left"));
  await ann.ask("conv.leave", { conv: "a:left" });
  await shop.ask("conv.put", { conv: "a:never" });
  await shop.send("a:never", word(erased, "from"), { from: "ann" });
  const body = { text: word(erased, "import") };
  await shop.ask("msg.import", {
    conv: "a:never",
    messages: Array.from({ length: 64 }, (_, i) => ({ from: "ann", ts: 1, cid: `${i}`, body })),
  });
}

/// Uploads a file that has `text` as both its name and its content.
function uploadWord({ token }, text, conv) {
  inFiles.push(text);
  return upload(node, token, Buffer.from(text), { filename: text, filetype: "image/png", ...(conv && { conv }) });
}

async function addFiles() {
  for (const [i, [client, conv, list]] of [
    [ann, group, erased],
    [bob, "a:brief", expired],
    [cat, group, kept],
  ].entries()) {
    const id = await uploadWord(accounts[i], word(list, "file"), conv);
    await client.send(conv, "a file", { files: [{ id }] });
  }
  await ann.rejection("file.begin", { conv: "a:none", size: 1, name: word(erased, "refused") });
  await uploadWord(accounts[0], word(erased, "unsent"), group);
  await cat.ask("profile.set", { avatar: await uploadWord(accounts[2], word(erased, "avatar")) });
}

before(async () => {
  cluster = await Cluster.start(3, { args: ["--push-private"] });
  [node] = cluster.nodes;
  key = await addKey(node, "shop");
  shop = await openShop(node);
  accounts = await node.accounts("ann", "bob", "cat");
  [ann, bob, cat] = await Promise.all(accounts.map(one => Client.open(node, one)));
  ({ conv: group } = await ann.ask("conv.create", { kind: "group", members: ["bob", "cat"] }));
  await fillOtherConversations();
  await fillGroup(group);
  await fillAccount();
  await addFiles();
  assert.deepEqual(await wordsIn(cluster.filesDir, inFiles), inFiles);
  await until("the index", async () => (await bob.ask("msg.search", { text: erased[0] })).messages.length > 0);
  await admin(node, "backup", "--dir", backup);
  assert.deepEqual(await wordsIn(node.data, [...erased, ...expired]), [...erased, ...expired]);
  await shop.ask("conv.update", { conv: "a:brief", keep_messages_s: 10 });
});
after(async () => {
  await cluster?.remove();
  rmSync(place, { recursive: true, force: true });
});

test("a user who deletes their account gets the response, and the id stays reserved", async () => {
  await cat.ask("token.renew", { token: (await node.login("cat")).token });
  await bob.ask("presence.watch", { conv: group });
  const { removal } = await cat.ask("account.remove", { messages: "keep" });
  assert.equal(removal.messages, "keep");
  await cat.end();
  assert.deepEqual(await bob.event("the profile", ({ removed }) => removed), {
    ev: "profile",
    user: "cat",
    name: "",
    about: "",
    removed: true,
  });
  await assert.rejects(Client.open(node, accounts[2]), { code: "bad_token" });
  for (const [path, status] of [
    ["login", 401],
    ["register", 409],
  ])
    assert.equal((await call(node, "", "POST", path, { user: "cat", password })).status, status);
  assert.equal(await shop.rejection("user.put", { user: "cat", disabled: false }), "conflict");
  assert.equal(await shop.rejection("user.token", { user: "cat" }), "forbidden");
  assert.equal(await shop.rejection("conv.add", { conv: "a:left", members: ["cat"] }), "user_not_found");
  await assert.rejects(shop.send(group, "boo", { from: "cat" }), { code: "forbidden" });
});

test("an erasure survives the loss of a node, and members are notified", async () => {
  await shop.ask("user.remove", { user: "ann", messages: "erase" });
  await ann.end();
  await bob.event("a deletion", ({ ev, target }) => ev === "message.deleted" && target === 1);
  await cluster.nodes[1].kill();
  for (const user of ["ann", "cat"]) await removalEnds(shop, user);
  await cluster.nodes[1].up();
  const { members } = await bob.ask("conv.members", { conv: group });
  assert.deepEqual(
    members.map(({ user, role }) => [user, role]),
    [["bob", "owner"]],
  );
  const { messages } = await bob.ask("msg.history", { conv: group, entries: true });
  assert.deepEqual(
    messages.filter(({ body }) => body).map(({ from }) => from),
    ["cat", "cat"],
  );
  assert.deepEqual((await shop.ask("invite.list")).invites, []);
  assert.deepEqual(
    (await shop.ask("report.list")).reports.map(({ seq, reporter }) => [seq, reporter]),
    [
      [2, "~erased"],
      [rude.seq, "bob"],
    ],
  );
  await shop.ask("report.close", { conv: group, seq: rude.seq });
  assert.deepEqual(await bob.ask("contact.remove", { user: "ann" }), {});
});

test("after a purge, no file has erased or expired text", async () => {
  await until("the message to expire", async () => (await bob.ask("conv.info", { conv: "a:brief" })).first_seq > 2, {
    pause: 500,
  });
  await cluster.ready();
  await admin(node, "purge");
  for (const { data } of cluster.nodes) assert.deepEqual(await wordsIn(data, [...erased, ...expired, ...kept]), kept);
  assert.deepEqual(await wordsIn(cluster.filesDir, inFiles), [kept.at(-1)]);
});

test("an export through one node has what is left in the cluster", async () => {
  const directory = join(place, "export");
  const { code, text } = await caucus("export", "--all", directory, "--url", cluster.nodes[1].http, "--key", key);
  assert.equal(code, 0, text);
  assert.deepEqual(await wordsIn(directory, [...erased, ...expired, ...kept]), kept);
  assert.deepEqual(await wordsIn(join(directory, "files"), inFiles), [kept.at(-1)]);
});

test("a restore replays a list of erasures", async t => {
  await shop.ask("user.put", { user: "dan" }); // this user is not in the backup
  await shop.ask("user.remove", { user: "dan", messages: "keep" });
  const { body } = await call(node, adminToken(node), "GET", "admin/erasures");
  assert.deepEqual(
    body.erasures.map(({ user }) => user),
    ["ann", "cat", "dan"],
  );
  const lines = (await admin(node, "erasures")).match(/^{.*\n/gm).join("");
  const [list, data] = [join(place, "erasures.jsonl"), join(place, "restored")];
  const restore = () =>
    caucus("admin", "restore", "--from", backup, "--data", data, ...signingKeyOf(node), "--erasures", list);
  assert.match((await restore()).text, /cannot read /);
  writeFileSync(list, lines.slice(0, -5));
  assert.match((await restore()).text, /line 3: /);
  assert(!existsSync(data));
  writeFileSync(list, lines);
  assert.match((await restore()).text, / is ready: /);

  const restored = await Node.start({ data });
  t.after(() => restored.remove());
  assert.equal((await call(restored, "", "POST", "login", { user: "ann", password })).status, 401);
  const client = await openShop(restored);
  for (const { user, ts, total } of body.erasures) {
    const { removal } = await client.ask("user.info", { user });
    assert.deepEqual([removal.ts, removal.done], [ts, total]);
  }
  const { messages } = await client.ask("msg.history", { conv: "a:never", entries: true });
  assert(messages.length > 0 && messages.every(message => !message.body));
  assert(BigInt((await client.send("a:never", "again")).id) > BigInt(messages.at(-1).id));
  await client.ask("report.close", { conv: group, seq: rude.seq });
  await admin(restored, "purge");
  assert.deepEqual(await wordsIn(data, [...erased, ...kept]), kept);
});
