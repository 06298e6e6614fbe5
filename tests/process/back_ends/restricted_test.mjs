// Attacks a marketplace with the token of a buyer: a restricted user (by default only allowed to send
// messages) whom the marketplace's backend created.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { commands } from "../lib/commands.mjs";
import { Node, password, tempDir } from "../lib/node.mjs";
import { claims, sign } from "../lib/token.mjs";
import { addressOf, upload } from "../lib/uploads.mjs";
import { parallel, until } from "../lib/wait.mjs";

const conv = "a:order-1";
const dir = tempDir();
const secret = randomBytes(48);
const tokens = {};
let node, shop, buyer;

async function enter(user, fields) {
  await shop.ask("user.put", { user, name: `Name of ${user}`, ...fields });
  tokens[user] = (await shop.ask("user.token", { user })).token;
  return Client.open(node, { user, token: tokens[user] });
}
const rightsOf = async token => (await (await Client.connect(node)).ask("hello", { token })).rights;
const usersIn = ({ profiles }) => profiles.map(({ user }) => user);

before(async () => {
  writeFileSync(join(dir, "secret"), secret.toString("base64"), { mode: 0o600 });
  node = await Node.start({
    args: [
      "--deny",
      "pin,react",
      "--provider-users",
      "restricted",
      "--jwt-issuer",
      `issuer=id,secret64=${join(dir, "secret")}`,
    ],
  });
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  buyer = await enter("buyer");
  for (const user of ["seller", "stranger"]) await enter(user, { rights: { profile: true } });
  await shop.ask("conv.put", { conv, members: ["buyer", "seller"], open: true });
  await shop.ask("conv.put", { conv: "a:stranger", members: ["stranger"], open: true, public: true });
  await shop.send("a:stranger", "hello");
});
after(async () => {
  await node?.remove();
  rmSync(dir, { recursive: true, force: true });
});

test("a buyer can only talk, over a socket and over HTTP", async () => {
  assert.deepEqual(await rightsOf(tokens.buyer), ["send"]);
  assert.deepEqual((await buyer.ask("conv.info", { conv })).rights, ["send"]);
  const { seq } = await buyer.send(conv, "I will pay");
  for (const [op, fields] of [
    ["conv.create", { kind: "direct", members: ["stranger"] }],
    ["conv.create", { kind: "group", title: "Shop Support", members: ["stranger"] }],
    ["conv.join", { conv: "a:stranger" }],
    ["conv.add", { conv, members: ["stranger"] }],
    ["conv.leave", { conv }],
    ["conv.put", { conv, rights: { custom: true } }],
    ["user.put", { user: "buyer", restricted: false }],
    ["profile.set", { name: "Shop Support" }],
    ["msg.send", { conv, cid: "c", body: { type: "offer", price: 1 } }],
    ["msg.send", { conv, cid: "c", body: { text: { type: "offer" } } }],
    ["msg.edit", { conv, seq, body: { text: "I will not pay" } }],
    ["msg.delete", { conv, seq }],
    ["account.remove", { messages: "erase" }],
  ]) {
    assert.equal(await buyer.rejection(op, fields), "forbidden", op);
    const { body } = await call(node, tokens.buyer, "POST", "commands", { op, ...fields });
    assert.equal(body.err.code, "forbidden", op);
  }
  assert.equal((await shop.ask("conv.info", { conv })).head, seq);
});

test("no response or event reveals whether an unrelated user exists", async () => {
  const probe = async user => {
    const scenes = [`a:${user}`, `d:buyer:${user}`].map(foreign => ({
      conv: foreign,
      seq: 1,
      cid: "c",
      user,
      members: [user],
      outsiders: [user],
      crowd: [user],
    }));
    const probes = [
      ...commands
        .flatMap(({ op, fields }) => scenes.map(scene => [op, fields(scene)]))
        .filter(([, fields]) => JSON.stringify(fields).includes(user)),
      ["presence.watch", { users: [user] }],
      ["user.search", { conv, text: user }],
      ["user.search", { text: user }],
      ["msg.search", { from: user, text: "hello" }],
      ["conv.add", { conv, members: [user] }],
      ["conv.remove", { conv, members: [user] }],
      ["conv.mute", { conv, user, until: 0 }],
      ["invite.list", { conv: `a:${user}` }],
    ];
    // Use parallel connections: one connection would run the probes sequentially, and the server delays
    // each `conv_not_found` error.
    const responses = await parallel(probes, 16, async ([op, fields]) => {
      const client = await Client.open(node, { user: "buyer", token: tokens.buyer });
      const response = await client.ask(op, fields).catch(error => error.message);
      await client.close();
      return [op, response];
    });
    for (const path of ["register", "login"]) responses.push(await node.post(`/api/v1/${path}`, { user, password }));
    // Ignore `incomplete`, which only reflects the progress of search indexing.
    return JSON.parse(JSON.stringify(responses).replaceAll(user, "USER"), (name, value) =>
      name === "incomplete" ? undefined : value,
    );
  };
  assert.deepEqual(await probe("stranger"), await probe("unknown"));
  assert.doesNotMatch(JSON.stringify(buyer.events.filter(({ ev }) => ev !== "block")), /stranger/);
  const mentions = ["stranger", "unknown"];
  const { seq } = await buyer.send(conv, "hi", { mentions });
  assert.deepEqual((await buyer.event("the mentions", event => event.seq === seq)).mentions, undefined);
});

test("a buyer gets the names and avatars of co-members only", async () => {
  const fresh = await Client.open(node, { user: "buyer", token: tokens.buyer });
  assert.deepEqual(usersIn(await fresh.ask("profile.get", { users: ["buyer", "seller", "stranger"] })), [
    "buyer",
    "seller",
  ]);
  for (const user of ["seller", "stranger"]) {
    const avatar = await upload(node, tokens[user], "png", { filetype: "image/png" });
    await shop.ask("profile.set", { as: user, avatar });
    assert.equal((await addressOf(node, tokens.buyer, avatar)) !== undefined, user === "seller");
  }
  await assert.rejects(upload(node, tokens.buyer, "png", { conv }), { status: 403 });
  await buyer.ask("block.add", { user: "seller" });
  await buyer.ask("block.remove", { user: "seller" });
});

test("blocking reveals only co-members to a buyer", async () => {
  const blocker = await enter("blocker", { restricted: false });
  const isAbout = user => event => event.ev === "presence" && event.user === user;
  await blocker.ask("block.add", { user: "buyer" });
  await blocker.event("the block, of which the buyer would hear first", isAbout("buyer"));
  await shop.ask("user.put", { user: "fellow", restricted: false });
  await shop.ask("conv.put", { conv: "a:fellows", members: ["buyer", "fellow"] });
  await until("the group in the list", async () =>
    (await buyer.ask("conv.list")).conversations.some(row => row.conv === "a:fellows"),
  );
  await shop.ask("block.add", { as: "fellow", user: "buyer" });
  await buyer.event("the fellow's block", isAbout("fellow"));
  assert.deepEqual(buyer.events.filter(isAbout("blocker")), []);
});

test("a user's name is visible from the new-conversation event until that user leaves", async () => {
  await shop.ask("user.put", { user: "courier" });
  const ask = async () => usersIn(await buyer.ask("profile.get", { users: ["courier"] }));
  const [known] = await Promise.all([
    buyer.event("the new group", event => event.conv === "a:parcel").then(ask),
    shop.ask("conv.put", { conv: "a:parcel", members: ["buyer", "courier"] }),
  ]);
  assert.deepEqual(known, ["courier"]);
  await shop.ask("conv.remove", { conv: "a:parcel", members: ["courier"] });
  await until("the name is gone", async () => (await ask()).length === 0);
});

test("a backend can open a direct conversation, and grant permissions in it", async () => {
  const direct = "d:buyer:seller";
  await shop.ask("conv.put", { conv: direct, rights: { react: true } });
  for (const as of ["buyer", "seller"]) assert.equal((await shop.ask("conv.info", { conv: direct, as })).head, 0);
  await shop.ask("conv.put", { conv: direct, rights: { custom: true } });
  await shop.ask("msg.send", { conv: direct, as: "seller", cid: "c", body: { price: 9 } });
  assert.deepEqual((await buyer.ask("conv.info", { conv: direct })).rights, ["send", "react", "custom"]);
  for (const [as, other] of [
    ["buyer", "seller"],
    ["seller", "buyer"],
  ])
    await until("the peer in the list", async () =>
      (await shop.ask("conv.list", { as })).conversations.some(({ peer }) => peer === other),
    );
});

test("a buyer cannot write first to a user who has only opened a direct conversation", async () => {
  const outsider = await enter("outsider", { restricted: false });
  const direct = await outsider.ask("conv.create", { kind: "direct", members: ["buyer"] });
  await assert.rejects(buyer.send(direct.conv, "hi"), { code: "conv_not_found" });
});

test("the invite link of a restricted user makes restricted accounts", async t => {
  const club = await Node.start({ args: ["--registration", "invite", "--invites", "members"] });
  t.after(() => club.remove());
  const service = await Client.open(club, { user: "shop", token: await addKey(club, "shop") });
  await service.ask("user.put", { user: "buyer" });
  await service.ask("conv.put", { conv, members: ["buyer"], open: true, rights: { invite: true } });
  const { code } = await service.ask("invite.create", { conv, as: "buyer" });
  await club.post("/api/v1/register", { user: "twin", password, invite: code });
  assert.deepEqual((await service.ask("conv.info", { conv, as: "twin" })).rights, ["send", "invite"]);
});

test("imported users get the server's defaults, and SSO users get what the operator chose", async () => {
  await enter("imported", { origin: "slack" });
  const rights = await rightsOf(tokens.imported);
  assert.deepEqual(
    ["start", "pin", "react"].map(name => rights.includes(name)),
    [true, false, false],
  );
  assert.deepEqual(await rightsOf(sign({ ...claims("visitor", 600), iss: "id" }, secret)), ["send"]);
});

test("the directory hides customers, except from services and an explicit `find`", async () => {
  const agent = await enter("agent", { restricted: false });
  const search = async client => usersIn(await client.ask("user.search", { text: "buyer" }));
  assert.deepEqual([await search(agent), await search(shop)], [[], ["buyer"]]);
  await shop.ask("user.put", { user: "agent", rights: { find: true } });
  await agent.event("its rights", ({ ev }) => ev === "rights.changed");
  assert.deepEqual(await search(agent), ["buyer"]);
});

test("an open connection is notified of its restriction, and its subscriptions end", async () => {
  const [spy, witness] = [await enter("spy", { restricted: false }), await enter("witness", { restricted: false })];
  for (const client of [spy, witness]) await client.ask("presence.watch", { users: ["buyer"] });
  await shop.ask("user.put", { user: "spy", restricted: true });
  assert.deepEqual((await spy.event("its rights", ({ ev }) => ev === "rights.changed")).rights, ["send"]);
  await buyer.ask("presence.set", { status: "busy" });
  await witness.event("the status", ({ status }) => status === "busy");
  assert.equal(await spy.rejection("group.list"), "forbidden");
  assert(!spy.events.some(({ status }) => status === "busy"));
});
