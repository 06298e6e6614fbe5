// Tests invite links on two nodes with invite-only registration.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { outcome } from "../lib/commands.mjs";
import { Node, password } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const args = ["--registration", "invite", "--logins-per-minute", "0"];
const cluster = new Cluster();
let node, other, shop, root, ann, bob;
const codes = [];

async function member(user, fields = {}, at = other) {
  await shop.ask("user.put", { user, restricted: false, ...fields });
  return Client.open(at, await shop.ask("user.token", { user }));
}

before(async () => {
  node = await cluster.launch({ begins: true, args });
  await cluster.ready();
  other = await cluster.launch({ args });
  await cluster.ready();
  await cluster.balanced();
  // Wait for stable shard leaders, because revoking an API key writes to every shard.
  await cluster.leadersPlaced();
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  root = await member("root", { role: "admin", name: "Ruth Root" });
  [ann, bob] = await Promise.all([member("ann"), member("bob")]);
});
after(() => cluster.remove());

const group = async (owner, members = []) =>
  (await owner.ask("conv.create", { kind: "group", title: "Tea", members })).conv;
async function link(by, fields) {
  codes.push((await by.ask("invite.create", fields)).code);
  return codes.at(-1);
}
const preview = async (code, at = other) => (await call(at, "", "GET", `invites/${code}`)).body;
const register = (user, invite, at = other) => at.post("/api/v1/register", { user, password, invite });

async function assertDead(code, state) {
  const { state: seen, title, may_register } = await preview(code);
  assert.deepEqual([seen, title, may_register], [state, undefined, false]);
  const { status, body } = await register("late", code);
  assert.equal(status, 403);
  assert.match(body.detail, new RegExp(state));
  assert.equal(await bob.rejection("invite.accept", { code }), "forbidden");
}

test("a link shows the inviter, and adds a new user to a private group", async () => {
  const conv = await group(root);
  const code = await link(root, { conv, max_uses: 1, cid: "c" });
  assert.equal(await link(root, { conv, max_uses: 1, cid: "c" }), code);
  assert.deepEqual(await preview(code), {
    state: "active",
    creator: "root",
    creator_name: "Ruth Root",
    title: "Tea",
    members: 1,
    may_register: true,
  });
  await shop.ask("user.put", { user: "unclaimed" });
  for (const taken of ["ann", "unclaimed"]) assert.equal((await register(taken, code)).status, 409);
  assert.deepEqual((await register("cyd", code)).body, { user: "cyd", conv });
  await root.event("the new member", ({ ev, from }) => ev === "conv.member_added" && from === "cyd");
  const cyd = await Client.open(other, await other.login("cyd"));
  assert.equal((await cyd.ask("conv.list")).conversations[0].conv, conv);
  assert.deepEqual(await cyd.ask("invite.accept", { code }), { conv });
  await assertDead(code, "used");
  await root.ask("conv.remove", { conv, members: ["cyd"] });
  assert.equal(await cyd.rejection("invite.accept", { code }), "forbidden");
});

test("neither a wrong code nor a prefix of a valid code finds a link", async () => {
  for (const code of ["0".repeat(16), (await link(root)).slice(0, 15)]) {
    assert.equal((await preview(code)).status, 404);
    assert.equal((await register("late", code)).status, 403);
    assert.equal(await bob.rejection("invite.accept", { code }), "forbidden");
  }
});

test("max_uses holds when users race on two nodes", async () => {
  const count = async tries => (await Promise.all(tries)).filter(Boolean).length;
  const race = (names, code) =>
    count(names.map(async (name, i) => (await register(name, code, cluster.nodes[i % 2])).status === 201));
  const toServer = await link(root, { max_uses: 3 });
  assert.equal(await race(["twin", "twin"], toServer), 1);
  assert.equal(await race(["r1", "r2", "r3", "r4", "r5", "r6"], toServer), 2);
  const code = await link(ann, { conv: await group(ann), max_uses: 2 });
  const users = await Promise.all([0, 1, 2, 3, 4, 5].map(i => member(`p${i}`, {}, cluster.nodes[i % 2])));
  assert.equal(await count(users.map(async one => (await outcome(one.ask("invite.accept", { code }))).conv)), 2);
});

test("a member's link is only for users who have an account", async () => {
  assert.deepEqual([root.session.may_invite, ann.session.may_invite], [true, false]);
  assert.equal(await ann.rejection("invite.create"), "forbidden");
  const conv = await group(ann);
  const code = await link(ann, { conv });
  assert.equal((await preview(code)).may_register, false);
  assert.equal((await register("late", code)).status, 403);
  assert.deepEqual(await bob.ask("invite.accept", { code }), { conv });
});

test("with --invites members, a member's link creates accounts", async t => {
  const club = await Node.start({ args: [...args, "--invites", "members"] });
  t.after(() => club.remove());
  const key = await Client.open(club, { user: "shop", token: await addKey(club, "shop") });
  await key.ask("user.put", { user: "ann", restricted: false });
  assert.equal((await register("bob", await link(key, { as: "ann" }), club)).status, 201);
});

test("a link stops working when it expires, its group is deleted, or its creator loses permission", async () => {
  const brief = await link(root, { expires_s: 1 });
  for (const [i, end] of [
    ({ id }) => root.ask("invite.revoke", { id }),
    ({ conv, user }) => shop.ask("conv.remove", { conv, members: [user] }),
    ({ conv, user }) => shop.ask("conv.update", { conv, members: [user], role: "member" }),
    ({ user }) => shop.ask("user.put", { user, disabled: true }),
    ({ user }) => shop.ask("user.put", { user, restricted: true }),
    ({ conv }) => shop.ask("conv.delete", { conv }),
  ].entries()) {
    const host = await member(`host${i}`);
    const conv = await group(ann, [host.user]);
    await ann.ask("conv.update", { conv, members: [host.user], role: "admin" });
    const code = await link(host, { conv });
    const [{ id }] = (await host.ask("invite.list")).invites;
    await end({ id, conv, user: host.user });
    await assertDead(code, "revoked");
    assert.equal((await root.ask("invite.list", { conv })).invites[0].state, "revoked");
  }
  const former = await member("former", { role: "admin" });
  const links = [await link(former), await link(former, { conv: await group(ann) })];
  await shop.ask("user.put", { user: "former", role: "member" });
  for (const code of links) await assertDead(code, "revoked");
  await until("the end", async () => (await preview(brief)).state !== "active", { pause: 100 });
  await assertDead(brief, "expired");
});

test("admins list the links of others without their codes, and members only their own", async () => {
  const eve = await member("eve");
  const conv = await group(ann, ["eve"]);
  await ann.ask("conv.update", { conv, open: true });
  const own = await eve.ask("invite.create", { conv });
  const all = [own.id, (await shop.ask("invite.create", { conv })).id].sort();
  for (const fields of [{}, { conv }]) assert.deepEqual((await eve.ask("invite.list", fields)).invites, [own]);
  assert.deepEqual(await bob.ask("invite.list", { conv }), { invites: [] });
  for (const admin of [root, ann]) {
    const first = await admin.ask("invite.list", { conv, limit: 1 });
    const rest = await admin.ask("invite.list", { conv, after: first.next });
    assert.deepEqual(
      [...first.invites, ...rest.invites].map(({ id, code }) => code ?? id),
      all,
    );
    assert.equal(Buffer.from(first.next, "base64url").toString(), all[0]);
  }
  assert((await root.ask("invite.list")).invites.some(({ id, code }) => id === own.id && !code));
  for (const code of [own.id, own.id.padEnd(own.code.length, "0")]) {
    assert.equal(await bob.rejection("invite.accept", { code }), "forbidden");
    assert.equal((await register("guesser", code)).status, 403);
  }
  await ann.ask("invite.revoke", { id: own.id });
  await assertDead(own.code, "revoked");
});

test("commands about a group need not wait for the response to invite.accept", async () => {
  const conv = await group(ann, ["bob"]);
  const code = await link(ann, { conv });
  const [left, , sent] = await Promise.all([
    bob.ask("conv.leave", { conv }),
    bob.ask("invite.accept", { code }),
    bob.send(conv, "back again"),
  ]);
  assert.equal(sent.seq, left.seq + 2);
});

test("a restricted user's link works while the group or the user has an explicit `invite`", async () => {
  const host = await member("customer");
  const conv = await group(host);
  const code = await link(host, { conv });
  for (const [op, fields, state] of [
    ["user.put", { user: host.user, restricted: true }, "revoked"],
    ["conv.put", { conv, rights: { invite: true } }, "active"],
    ["conv.put", { conv, rights: { invite: null } }, "revoked"],
    ["user.put", { user: host.user, rights: { invite: true } }, "active"],
  ]) {
    await shop.ask(op, fields);
    assert.equal((await preview(code)).state, state, JSON.stringify(fields));
  }
});

test("revoking an API key revokes its links, and the logins that came from them", async () => {
  const thief = await Client.open(node, { user: "crm", token: await addKey(node, "crm") });
  await thief.ask("user.put", { user: "puppet", restricted: false });
  const puppet = await Client.open(node, await thief.ask("user.token", { user: "puppet" }));
  const links = [await link(thief), await link(puppet, { conv: await group(puppet) })];
  assert.equal((await register("mallory", links[0])).status, 201);
  await puppet.ask("hook.create", { conv: await group(puppet), name: "CI" });
  await ann.ask("hook.create", { conv: await group(ann), name: "CI" });
  await link(thief);
  await thief.ask("invite.revoke", { id: codes.at(-1).slice(0, 8) });
  const countLinks = async () => {
    const { invites, hooks, uncounted } = (await call(node, adminToken(node), "GET", "admin/keys/crm/trace")).body;
    return [invites, hooks, uncounted];
  };
  assert.deepEqual(await countLinks(), [2, 1, undefined]);
  assert.equal((await call(node, adminToken(node), "POST", "admin/keys/crm/revoke")).status, 200);
  assert.deepEqual(await countLinks(), [undefined, undefined, undefined]);
  for (const code of links) await assertDead(code, "revoked");
  assert.equal((await node.post("/api/v1/login", { user: "mallory", password })).status, 401);
});

test("invite codes are not logged", () => {
  assert.match(other.said, /by=root role=admin op=invite.revoke conv=\S+ user=host0/);
  for (const code of codes) assert(!(node.said + other.said).includes(code));
});

test("a guest accepts a link, but another restricted user does not", async () => {
  const owner = await member("host");
  const conv = await group(owner);
  const code = await link(owner, { conv });
  const guest = await member("visitor", { restricted: true, guest: true });
  for (let i = 0; i < 2; ++i) assert.deepEqual(await guest.ask("invite.accept", { code }), { conv });
  for (const [user, fields] of [
    ["customer", { restricted: true }],
    ["barred", { restricted: true, guest: true, rights: { start: false } }],
  ])
    await assert.rejects((await member(user, fields)).ask("invite.accept", { code }), /forbidden.*`start`/);
});
