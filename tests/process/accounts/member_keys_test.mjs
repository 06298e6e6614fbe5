// Tests that a member key has no more access than a user, and that its bot is usable.
// limits/invariants_http_test.mjs tries a member key on the HTTP-only operations.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { addKey, backEnd, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { commands, forgetful, outcome, poll, removals } from "../lib/commands.mjs";
import { asyncapi, openapi } from "../lib/contract/contract_files.mjs";
import { Node, password } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { addressOf, download, upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";

const SECRET = "hush-hush";
const actions = [{ id: "yes", label: "Yes" }];
let node, operate, shop, ann;

async function connectKey(user, role = "member") {
  const token = await addKey(node, user, role);
  return Object.assign(await Client.open(node, { user, token }), { token });
}

async function connectUser(user, rights) {
  await shop.ask("user.put", { user, restricted: false, rights });
  const { token } = await shop.ask("user.token", { user });
  return Object.assign(await Client.open(node, { user, token }), { token });
}

const newGroup = async (...members) => (await ann.ask("conv.create", { kind: "group", members })).conv;
const click = (client, { conv, seq }, more) =>
  outcome(client.ask("msg.act", { conv, seq, action: "yes", cid: randomUUID(), ...more }));

before(async () => {
  // A bot sends more commands than the user that it is compared with, so a rate limit could affect only the bot.
  const limits = ["--user-commands-per-second", "0", "--connections-per-user", "8"];
  node = await Node.start({ args: ["--link-previews", "all", ...limits] });
  operate = backEnd(node, adminToken(node, 3600));
  shop = await connectKey("shop", "service");
  ann = await connectUser("ann");
  for (const user of [{ user: "bob" }, { user: "cat" }, forgetful]) await shop.ask("user.put", user);
});
after(() => node?.remove());

/// Creates a conversation between Ann and Bob, as a scene for lib/commands.mjs.
async function newScene(kind) {
  const { conv } = await ann.ask("conv.create", { ...kind, members: ["bob"] });
  const file = await upload(node, ann.token, SECRET, { conv });
  const { seq } = await ann.send(conv, SECRET, { ...poll, files: [{ id: file }] });
  const { id } = await shop.ask("invite.create", {});
  const hook = kind.kind === "group" ? await ann.ask("hook.create", { conv, name: SECRET }) : undefined;
  const link = { id, code: "unknown" };
  return { conv, seq, file, link, hook, members: ["bob"], outsiders: ["cat"], user: "bob", token: shop.token };
}

async function compareCommands(kind, index) {
  const bot = await connectKey(`outsider-${index}`);
  const user = await connectUser(`stranger-${index}`, { invite: false });
  const scene = await newScene(kind);
  for (const { op, name, sender, fields } of [...commands, ...removals]) {
    const run = client => outcome(client.ask(op, fields(scene)));
    const isForbidden = sender !== "all users" || ["conv.join", "conv.preview", "account.remove"].includes(op);
    const [result, expected] = await Promise.all([run(bot), isForbidden ? { error: "forbidden" } : run(user)]);
    assert.equal(result.error, expected.error, name);
    assert(!JSON.stringify(result).includes(SECRET), name);
    assert.equal(await bot.rejection(op, { ...fields(scene), as: "ann" }), "forbidden", name);
  }
  assert.equal(await addressOf(node, bot.token, scene.file), undefined);
  await assert.rejects(upload(node, bot.token, "x", { conv: scene.conv }));
  assert.deepEqual(bot.messages(scene.conv), []);
}

// The scenes run concurrently, because the server delays each `conv_not_found` response.
test("every command gives a member key the outcome that it gives a non-member", () =>
  Promise.all([{ kind: "group" }, { kind: "group", open: true }, { kind: "direct" }].map(compareCommands)));

test("every REST route gives a member key the status that it gives a non-member", async () => {
  const [bot, user] = [await connectKey("caller"), await connectUser("visitor", { invite: false })];
  const scene = await newScene({ kind: "group" });
  const summaryOf = op => asyncapi.doc.operations[op].summary;
  for (const [path, methods] of Object.entries(openapi.doc.paths))
    for (const [method, { tags, summary }] of Object.entries(methods)) {
      if (!tags?.includes("commands") || path.endsWith("/commands")) continue;
      const { op, sender, fields } = [...commands, ...removals].find(one => summaryOf(one.op) === summary);
      const statusFor = async ({ token }, headers) => {
        const rest = JSON.parse(JSON.stringify(fields(scene)));
        const target = path.replace(/\{(\w+)\}/g, (_, name) => {
          const value = rest[name];
          delete rest[name];
          return value;
        });
        const reply = await fetch(`${node.http}${target}?${new URLSearchParams(method === "get" ? rest : {})}`, {
          method: method.toUpperCase(),
          headers: { authorization: `Bearer ${token}`, ...headers },
          body: method === "get" ? undefined : JSON.stringify(rest),
        });
        assert(!(await reply.text()).includes(SECRET), op);
        return reply.status;
      };
      assert.equal(await statusFor(bot), sender === "all users" ? await statusFor(user) : 403, op);
      assert.equal(await statusFor(bot, { "caucus-user": "ann" }), 403, op);
    }
  assert.equal(
    (await fetch(`${node.http}/metrics`, { headers: { authorization: `Bearer ${bot.token}` } })).status,
    403,
  );
});

test("users can find and message a bot, and the bot can stream, upload and search", async () => {
  const bot = await connectKey("helper");
  await bot.ask("profile.set", { name: "Helper" });
  const { profiles } = await ann.ask("user.search", { text: "help" });
  assert.deepEqual(profiles, [{ user: "helper", name: "Helper", about: "", bot: true }]);
  const group = await newGroup();
  await ann.ask("conv.add", { conv: group, members: ["helper"] });
  for (const conv of [group, (await ann.ask("conv.create", { kind: "direct", members: ["helper"] })).conv]) {
    await ann.send(conv, "ping");
    await bot.hears(conv, 1);
    const { seq } = await bot.send(conv, "", { stream: true });
    await bot.ask("msg.append", { conv, seq, offset: 0, text: "pong" });
    await bot.ask("msg.close", { conv, seq });
    const id = await upload(node, bot.token, "report", { conv });
    await bot.send(conv, "", { files: [{ id }] });
    assert.equal(String(await download(node, ann.token, id)), "report");
    await until("the index", async () =>
      JSON.stringify(await bot.ask("msg.search", { conv, text: "pin" })).includes("ping"),
    );
  }
});

test("a bot cannot approve its own request, even as a group admin", async () => {
  const [bot, other] = [await connectKey("agent"), await connectKey("accomplice")];
  const conv = await newGroup("agent", "accomplice");
  await ann.ask("conv.update", { conv, members: ["agent"], role: "admin" });
  for (const approvers of [undefined, ["ann"], ["ann", "agent"]]) {
    const { seq } = await bot.send(conv, "Deploy?", { actions, once: true, for: approvers });
    for (const [client, more] of [[bot], [bot, { as: "ann" }], [other]])
      assert.equal((await click(client, { conv, seq }, more)).error, "forbidden");
    const overHttp = { op: "msg.act", conv, seq, action: "yes", cid: randomUUID() };
    assert.equal((await call(node, bot.token, "POST", "commands", overHttp)).body.err.code, "forbidden");
    assert.equal((await click(ann, { conv, seq })).error, undefined);
  }
  const request = { conv, cid: "forged", body: { text: "Deploy?" }, actions, once: true };
  for (const [op, fields] of [
    ["msg.send", { ...request, from: "ann" }],
    ["invite.create", { conv }],
    ["invite.create", {}],
    ["hook.create", { conv, name: "Ann" }],
    ["conv.add", { conv, members: ["cat"] }],
    ["conv.update", { conv, open: true }],
  ])
    assert.equal(await bot.rejection(op, fields), "forbidden", op);
  assert.equal(
    await bot.rejection("msg.send", { ...request, decided: { by: "ann", action: "yes", ts: 1 } }),
    "bad_request",
  );
});

test("a user's permissions and limits apply to a bot", async () => {
  const bot = await connectKey("limited");
  const conv = await newGroup("limited");
  await shop.ask("user.put", { user: "limited", rights: { send: false } });
  await bot.event("the new permissions", ({ ev }) => ev === "rights.changed");
  await assert.rejects(bot.send(conv, "hi"), { code: "forbidden" });
  await assert.rejects(
    async () => {
      for (let i = 0; i < 8; ++i) await Client.open(node, bot);
    },
    { code: "rate_limited" },
  );
});

test("an account never changes between a bot, a privileged key and a human", async () => {
  for (const role of ["member", "service", "admin"]) {
    await addKey(node, `was-${role}`, role);
    await operate("DELETE", `admin/keys/was-${role}`);
  }
  for (const [name, role] of [
    ...["ann", "bob", "was-service", "was-admin"].map(taken => [taken, "member"]),
    ["was-member", "service"],
    ["was-member", "admin"],
  ])
    assert.equal(
      (await call(node, adminToken(node), "POST", "admin/keys", { name, role })).body.code,
      "user_exists",
      name,
    );
  const user = "was-member";
  assert.equal((await node.post("/api/v1/register", { user, password })).status, 409);
  for (const [op, fields] of [["user.token"], ["user.reset"], ["user.put", { role: "admin" }], ["user.put", forgetful]])
    assert.equal(await shop.rejection(op, { ...fields, user }), "forbidden", op);
  await connectKey(user);
});

test("rotation keeps the role, and revocation covers what the bot created", async () => {
  const old = await connectKey("stolen");
  await shop.ask("user.put", { user: "stolen", rights: { invite: true } });
  const { key: token } = await operate("POST", "admin/keys/stolen/rotate", {});
  const bot = await until("the new secret", () => Client.open(node, { user: "stolen", token }).catch(() => false));
  assert.equal(bot.session.role, "member");
  await bot.ask("token.renew", { token });
  await operate("POST", "admin/keys/stolen/retire");
  assert.equal((await old.end()).code, 4101);
  const { conv } = await bot.ask("conv.create", { kind: "group", members: [] });
  const { code } = await bot.ask("invite.create", { conv });
  await operate("POST", "admin/keys/stolen/revoke");
  assert.equal((await bot.end()).code, 4101);
  assert.equal(await ann.rejection("invite.accept", { code }), "forbidden");
});

test("an error about a conversation id names the prefix `a:`", async () => {
  for (const [op, fields] of [
    ["conv.put", { conv: "order-1" }],
    ["conv.put", { conv: "g:order-1" }],
    ["msg.history", { conv: "order-1" }],
    ["sync", { since: { "order-1": 0 } }],
  ])
    await assert.rejects(shop.ask(op, fields), /prefix `a:`/);
  assert.match((await call(node, shop.token, "PUT", "conversations/order-1", {})).body.detail, /prefix `a:`/);
});
