// Tests that a copy of the database contains no usable credential.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { wordsIn } from "../lib/files.mjs";
import { Node, password } from "../lib/node.mjs";
import { setupCode } from "../lib/setup.mjs";
import { adminToken } from "../lib/token.mjs";
import { addressOf, upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";
import { askWebhooks } from "../lib/webhook.mjs";

let node, setup, login, root, key, conv, hook, invite;

const url = "https://receiver.invalid/";
const lastPart = path => path.split("/").at(-1);
const post = async path => (await node.post(path, { text: "Green" })).status;
const register = async (user, fields) => (await node.post("/api/v1/register", { user, password, ...fields })).status;

before(async () => {
  node = await Node.start({ args: ["--registration", "invite"] });
  setup = await setupCode(node);
  await register("root", { setup });
  login = await node.login("root");
  root = await Client.open(node, login);
  ({ conv } = await root.ask("conv.create", { kind: "group", members: [] }));
  hook = await root.ask("hook.create", { conv, name: "CI" });
  invite = await root.ask("invite.create", { conv });
  key = await addKey(node, "shop");
});
after(() => node?.remove());

test("no file has a credential, after each kind was made and used", async () => {
  const operator = adminToken(node);
  assert.equal((await call(node, operator, "GET", "admin/keys")).status, 200);
  await Client.open(node, { user: "shop", token: key });
  const activation = (await caucus("admin", "invite", "ann", "--data", node.data)).text.trim();
  assert.equal(await register("ann", { activation }), 201);
  assert.equal(await register("bob", { invite: invite.code }), 201);
  const ann = await Client.open(node, await node.login("ann"));
  await ann.ask("invite.accept", { code: invite.code });
  assert.equal(await post(hook.path), 200);
  const reset = await root.ask("user.reset", { user: "bob" });
  assert.equal((await node.post(`/api/v1/resets/${reset.code}`, { password })).status, 200);
  const file = await upload(node, login.token, "Soup", { conv, filename: "menu.txt" });
  const address = await addressOf(node, login.token, file);
  const {
    body: {
      webhooks: [webhook],
    },
  } = await askWebhooks(node, key, "PUT", "/crm", { url });
  const device = { device: "phone", kind: "webhook", url, secret: randomBytes(16).toString("hex") };
  await ann.ask("push.register", device);

  const secrets = [
    password,
    login.token,
    operator,
    activation,
    setup,
    reset.code,
    lastPart(address),
    key,
    invite.code.slice(-12),
    hook.path.slice(-12),
    webhook.secret,
    device.secret,
  ];
  const ids = [hook.id, invite.id];
  assert.deepEqual(await wordsIn(node.data, [...ids, ...secrets]), ids);
});

test("the ids in the database do not work as credentials", async () => {
  for (const length of [0, 32]) assert.equal(await post(`/hooks/${hook.id.padEnd(length, "a")}`), 404);
  for (const code of [invite.id, invite.id.padEnd(20, "a")]) {
    assert.equal(await register("eve", { invite: code }), 403);
    assert.equal(await root.rejection("invite.accept", { code }), "forbidden");
  }
});

test("with a new token.key, incoming webhooks and invites work but are hidden, and moderation webhooks fail", async () => {
  const shown = async client => [
    (await client.ask("hook.list", { conv })).hooks[0].path,
    (await client.ask("invite.list", { conv })).invites[0].code,
  ];
  assert.deepEqual(await shown(root), [hook.path, invite.code]);
  await askWebhooks(node, key, "PUT", "/filter", { url, check: { on_failure: "refuse" } });
  await node.stop();
  writeFileSync(join(node.data, "token.key"), randomBytes(32));
  rmSync(join(node.data, "token.key.check"));
  await node.up();
  assert.deepEqual(await shown(await Client.open(node, await node.login("root"))), [undefined, undefined]);
  assert.equal(await post(hook.path), 200);
  assert.equal(await register("cat", { invite: invite.code }), 201);
  const shop = await Client.open(node, { user: "shop", token: key });
  await shop.ask("conv.put", { conv: "a:checked", members: ["cat"], check: "filter" });
  const cat = await Client.open(node, await node.login("cat"));
  await assert.rejects(cat.ask("msg.send", { conv: "a:checked", cid: "1", body: { text: "Hi" } }));
  await until("the reason in the log", () => /check_failed.*a different token\.key/.test(node.said));
});
