// Tests the errors and side effects of the rules behind the table "Who sees what".
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, password, tempDir } from "../lib/node.mjs";
import { setupCode } from "../lib/setup.mjs";
import { until } from "../lib/wait.mjs";

const dir = tempDir();
const clients = [];
let node, key, shop, root, ann, bob;

async function connect(account) {
  clients.push(await Client.open(node, account));
  return clients.at(-1);
}

async function newUser(user, fields) {
  const [account] = await node.accounts(user);
  if (fields) await shop.ask("user.put", { user, ...fields });
  return connect(account);
}

before(async () => {
  node = await Node.start();
  await node.post("/api/v1/register", { user: "root", password, setup: await setupCode(node) });
  root = await connect(await node.login("root"));
  key = await addKey(node, "shop");
  shop = await connect({ user: "shop", token: key });
  ann = await newUser("ann");
  bob = await newUser("bob");
});
after(async () => {
  for (const client of clients) client.terminate();
  await node?.remove();
  rmSync(dir, { recursive: true });
});

const create = async (client, fields) => (await client.ask("conv.create", { kind: "group", ...fields })).conv;
const run = (...args) => caucus(...args, "--url", node.http, "--key", key);

test("the admin role grants nothing in a group direct message, even to one of its members", async () => {
  const conv = await create(ann, { group_dm: true, members: ["bob", "root"] });
  const { seq } = await ann.send(conv, "Hi");
  for (const [op, fields] of [
    ["msg.delete", { seq }],
    ["conv.remove", { members: ["bob"] }],
    ["conv.mute", { user: "bob", until: 4e12 }],
    ["conv.update", { keep_messages_s: 3600 }],
    ["conv.put", { read_only: "all" }],
    ["conv.delete", {}],
    ["hook.create", { name: "CI" }],
  ])
    assert.equal(await root.rejection(op, { conv, ...fields }), "forbidden", op);
  await root.send(conv, "Bye");
  await root.ask("conv.leave", { conv });
  assert.equal(await root.rejection("msg.history", { conv }), "conv_not_found");
});

test("an admin can delete a reported message in a group direct message, and no other", async () => {
  await newUser("cat");
  const conv = await create(ann, { group_dm: true, members: ["bob", "cat"] });
  const seqs = [(await ann.send(conv, "Spam")).seq, (await ann.send(conv, "Ham")).seq];
  await bob.ask("msg.report", { conv, seq: seqs[0] });
  for (const seq of seqs) await root.ask("report.close", { conv, seq, delete_message: true });
  const { messages } = await bob.ask("msg.get", { conv, seqs });
  assert.deepEqual(
    messages.map(({ body }) => body?.text),
    [undefined, "Ham"],
  );
});

test("only a service creates a group direct message for others, and nobody gives it a webhook", async () => {
  const put = { conv: "a:trio", group_dm: true, members: ["ann", "bob", "cat"] };
  assert.equal(await root.rejection("conv.put", put), "forbidden");
  await shop.ask("conv.put", put);
  assert.equal(await root.rejection("conv.put", { conv: put.conv, topic: "Tea" }), "forbidden");
  await assert.rejects(shop.ask("hook.create", { conv: put.conv, name: "CI" }), /has no incoming webhooks/);
});

test("an admin's messages to a group of others keep their order", async () => {
  const conv = await create(ann, { title: "Tea" });
  await root.sendMany(conv, 20, String);
  const { messages } = await ann.ask("msg.history", { conv });
  assert.deepEqual(
    messages.map(({ body }) => Number(body.text)),
    [...Array(20).keys()],
  );
});

test("`conv.info` names both users of a direct conversation to a service", async () => {
  const conv = await create(bob, { kind: "direct", members: ["ann"] });
  const { peer, participants } = await shop.ask("conv.info", { conv });
  assert.deepEqual([peer, participants], ["ann", ["ann", "bob"]]);
  assert.equal((await bob.ask("conv.info", { conv })).participants, undefined);
});

test("a new guest gets changes only of the contacts that are co-members, until they are a member again", async () => {
  const [gil, peer, fellow, other] = await Promise.all(["gil", "peer", "fellow", "other"].map(user => newUser(user)));
  const conv = await create(gil, { title: "Tea", members: ["fellow"] });
  await gil.send(await create(gil, { kind: "direct", members: ["peer"] }), "Hi");
  await gil.ask("presence.watch", { conv });
  for (const contact of [peer, fellow, other]) {
    await gil.ask("contact.add", { user: contact.user });
    await gil.event("the subscription", ({ ev, user }) => ev === "presence" && user === contact.user);
  }
  await until("the peer's list", async () => (await peer.ask("conv.list")).conversations.length === 1);
  const setGuest = async guest => {
    gil.events.length = 0;
    await shop.ask("user.put", { user: "gil", guest });
    await gil.event("the permissions", ({ ev }) => ev === "rights.changed");
  };
  const change = async (client, about) => {
    await client.ask("profile.set", { about });
    await client.event("the own profile", event => event.about === about); // is sent last
  };

  await setGuest(true);
  await other.ask("presence.set", { status: "busy" });
  for (const contact of [other, fellow, peer]) await change(contact, "First");
  await gil.when("two profiles", () => gil.events.filter(({ about }) => about === "First").length >= 2);
  const { contacts } = await gil.ask("contact.list");
  assert(!JSON.stringify(gil.events).includes('"other"'));
  assert.deepEqual(
    contacts.map(({ user, status }) => `${user} ${status}`),
    ["fellow online", "other offline", "peer online"],
  );

  await setGuest(false);
  await change(other, "Second");
  await gil.event("the profile", ({ about }) => about === "Second");
});

test("a demoted admin stops watching the groups of others", async () => {
  const ida = await newUser("ida", { role: "admin" });
  const conv = await create(ann, { title: "Tea" });
  const shared = await create(ann, { title: "Shared", members: ["ida"] });
  await ida.ask("presence.watch", { conv });
  await shop.ask("user.put", { user: "ida", role: "member" });
  await ida.event("the request to watch again", ({ ev }) => ev === "resync");
  assert.equal(await ida.rejection("presence.watch", { conv }), "conv_not_found");
  await ida.ask("presence.watch", { conv: shared });
  await ann.ask("profile.set", { about: "Tea" });
  await ida.event("the profile", ({ about }) => about === "Tea");
});

test("a service acts for an operator in chats, but not in the account", async () => {
  const conv = await create(root, { title: "Ops" });
  await shop.send(conv, "Hi", { as: "root" });
  await shop.ask("profile.set", { as: "root", about: "On call" });
  for (const [op, fields] of [
    ["presence.set", { status: "busy" }],
    ["conv.list", { order: "recent", important: true }],
    ["thread.list", {}],
    ["push.test", {}],
  ])
    assert.equal(await shop.rejection(op, { as: "root", ...fields }), "forbidden", op);
  await shop.ask("user.put", { user: "root", name: "Root", restricted: false });
});

test("an export says that it leaves out an operator's private data", async () => {
  await root.ask("contact.add", { user: "ann" });
  const all = await run("export", `${dir}/all`, "--all");
  assert.equal(all.code, 0, all.text);
  assert.match(all.text, /left out: the email address, contacts and blocks of 1 operator/);
  assert.doesNotMatch(/.*"user":"root".*/.exec(readFileSync(`${dir}/all/users.jsonl`, "utf8"))[0], /ann/);
  const own = await run("export", `${dir}/own`, "--user", "root");
  assert.equal(own.code, 1);
  assert.match(own.text, /details of root: .*only an operator can/);
});

test("an import says that an archived channel stays in an operator's main list", async () => {
  const files = {
    "users.json": [{ id: "U1", name: "root" }],
    "channels.json": [{ id: "C1", name: "old", members: ["U1"], is_archived: true }],
    "old/2023-11-14.json": [{ user: "U1", ts: "1700000000.000000", text: "Hi" }],
  };
  mkdirSync(`${dir}/slack/old`, { recursive: true });
  for (const [path, content] of Object.entries(files)) writeFileSync(`${dir}/slack/${path}`, JSON.stringify(content));
  execFileSync("python3", ["-m", "zipfile", "-c", "../slack.zip", "users.json", "channels.json", "old"], {
    cwd: `${dir}/slack`,
  });
  const { code, text } = await run(
    "import",
    "slack",
    `${dir}/slack.zip`,
    "--existing-user",
    "root",
    "--allow-open-registration",
  );
  assert.equal(code, 0, text);
  assert.match(text, /archived channels that stay in an operator's main list/);
});
