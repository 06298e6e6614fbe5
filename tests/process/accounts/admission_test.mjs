// Tests that nobody gets an account, a powerful key or a fetched link unless the operator chose that.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { startDevRun } from "../lib/dev_run.mjs";
import { Node, password } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { logInWithSso, startProvider } from "./provider.mjs";

async function startBare(t, args = []) {
  const node = await Node.start({ args, bare: true });
  t.after(() => node.remove());
  return node;
}

const register = async (node, user, more) => (await node.post("/api/v1/register", { user, password, ...more })).status;
const getJson = async (node, path, headers) => (await fetch(`${node.http}/api/v1/${path}`, { headers })).json();
const set = async (node, name, value) => assert.equal((await adminAt(node, "settings", name, value)).code, 0);

/// Registers `user` with full control over the request, and returns the status.
async function registerRaw(port, user, { version = "1.1", ...headers } = {}) {
  const body = JSON.stringify({ user, password });
  const all = { Host: `127.0.0.1:${port}`, Connection: "close", "Content-Length": body.length, ...headers };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  const socket = connect(port, "127.0.0.1");
  socket.write(`POST /api/v1/register HTTP/${version}\r\n${lines.join("")}\r\n${body}`);
  const [response] = await once(socket, "data");
  socket.destroy();
  return Number(String(response).split(" ")[1]);
}

test("a server that first ran on loopback requires invitations, also later behind a proxy", async t => {
  const node = await startBare(t);
  assert.equal(await register(node, "eve"), 403);
  await node.stop();
  node.args = ["--trusted-proxy=127.0.0.1", "--client-url=https://chat.example"];
  await node.up();
  assert.equal((await getJson(node, "register")).registration, "invite");
  assert.equal(await register(node, "eve"), 403);
  await set(node, "registration", "open");
  assert.equal(await register(node, "eve"), 201);
});

test("./dev run lets only direct requests register, and only during its run", async t => {
  const node = await startDevRun(t);
  assert.equal((await getJson(node, "register")).registration, "open");
  assert.equal(await register(node, "ann"), 201);
  assert.equal(await registerRaw(node.port, "bob", { Host: `localhost:${node.port}` }), 201);

  const proxied = { "X-Forwarded-For": "127.0.0.1" };
  assert.equal((await getJson(node, "register", proxied)).registration, "invite");
  for (const trace of [
    proxied,
    { Forwarded: "for=192.0.2.7" },
    { "X-Real-IP": "192.0.2.7" },
    { Via: "1.1 proxy" },
    { Host: "chat.example" },
    { Host: `chat.example:${node.port}` },
    { Origin: "https://evil.example" },
    { version: "1.0" }, // nginx with nothing but `proxy_pass`
  ])
    assert.equal(await registerRaw(node.port, "eve", trace), 403, JSON.stringify(trace));
  const forwarder = createServer(socket =>
    socket
      .on("error", () => {})
      .pipe(connect(node.port, "127.0.0.1"))
      .pipe(socket),
  );
  await once(forwarder.listen(0, "127.0.0.1").unref(), "listening");
  assert.equal(await registerRaw(forwarder.address().port, "eve"), 403);

  // A member's link to a group allows registration only where registration is open.
  const ann = await Client.open(node, await node.login("ann"));
  const { conv } = await ann.ask("conv.create", { kind: "group", title: "Tea", members: [] });
  const { code: invite } = await ann.ask("invite.create", { conv });
  assert.equal((await getJson(node, `invites/${invite}`)).may_register, true);
  assert.equal((await getJson(node, `invites/${invite}`, proxied)).may_register, false);
  assert.equal(await register(node, "cyd", { invite }), 201);

  await node.stop();
  node.wrap = [];
  await node.up();
  assert.equal(await register(node, "eve"), 403);
  assert.equal(await register(node, "eve", { invite }), 403);
  await node.login("ann");
});

test("./dev run obeys the operator's choice, and admits nobody if its options name a proxy", async t => {
  const node = await startDevRun(t, { args: ["--client-url=https://chat.example"] });
  assert.equal(await register(node, "eve"), 403);
  for (const [args, status] of [
    [["--trusted-proxy=127.0.0.1"], 403],
    [[], 201],
  ]) {
    await node.stop();
    node.args = args;
    await node.up();
    assert.equal(await register(node, "ann"), status, args.join());
  }
  for (const mode of ["invite", "closed"]) {
    await set(node, "registration", mode);
    assert.equal(await register(node, "eve"), 403, mode);
  }
});

test("an SSO provider admits only the users whom the operator has named", async t => {
  const provider = await startProvider("");
  const node = await startBare(t, ["--initial-registration=invite"]);
  const shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  async function logIn(name, fields) {
    const claims = { sub: name, name, groups: ["staff"], email: `${name}@acme.example`, email_verified: true };
    const { user, detail } = await logInWithSso(node, claims, fields);
    return user ?? detail;
  }
  for (const [name, rule] of Object.entries({ ann: "group=staff", bob: "domain=acme.example", cyd: "invite=false" })) {
    await set(node, "oidc", `${provider},${rule}`);
    assert.equal(await logIn(name), name, rule);
  }
  for (const rules of [",admin=staff", ",trust_user=true,user=name", ""]) {
    await set(node, "oidc", provider + rules);
    assert.match(await logIn("eve"), /no account here yet/, rules);
  }
  for (const mode of ["open", "closed"]) {
    await set(node, "registration", mode);
    assert.match(await logIn("eve"), /no account here yet/, mode);
  }
  assert.equal(await logIn("cyd"), "cyd");
  const { code: invite } = await shop.ask("invite.create");
  assert.equal(await register(node, "eve", { invite }), 403, "closed stays closed to passwords");
  assert.equal(await logIn("dan", { invite }), "dan");
});

test("a new API key needs a role", async t => {
  const node = await startBare(t);
  const { code, text } = await adminAt(node, "key", "add", "agent");
  assert.equal(code, 2);
  assert.match(text, /--role is required.*member.*service.*admin/s);
  const { status, body } = await call(node, adminToken(node), "POST", "admin/keys", { name: "agent" });
  assert.equal(status, 400);
  assert.match(body.detail, /role/);
  assert.deepEqual((await call(node, adminToken(node), "GET", "admin/keys")).body.keys, []);
});
