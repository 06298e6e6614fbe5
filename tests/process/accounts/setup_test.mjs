// Tests that the setup link of a new server creates exactly one operator.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addKey, backEnd, call } from "../lib/back_end.mjs";
import { adminAt, caucus, signingKeyOf } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node, password } from "../lib/node.mjs";
import { setupCode, setupCodes } from "../lib/setup.mjs";
import { until } from "../lib/wait.mjs";

const register = (node, user, setup, more) => node.post("/api/v1/register", { user, password, setup, ...more });
const awaitsSetup = async node => (await call(node, "", "GET", "register")).body.setup;

test("the link survives mistakes and restarts, and stays used after a crash or a restore", async t => {
  const node = await Node.start({ args: ["--registration", "closed", "--log-level", "error"] });
  t.after(() => node.remove());
  const code = await setupCode(node);
  assert(node.said.includes(`link=${node.http}/#setup=`));
  assert.equal((await register(node, "ann", code, { password: "short" })).status, 400);
  assert.match((await register(node, "ann", code.slice(1))).body.detail, /not valid/);
  await node.stop();
  await node.up();
  await until("a second link", () => setupCodes(node).length === 2);
  assert.equal(await awaitsSetup(node), true);

  assert.equal((await register(node, "ann", code)).status, 201);
  assert.equal(await awaitsSetup(node), undefined);
  await node.kill();
  await node.up();
  for (const used of setupCodes(node)) assert.match((await register(node, "bob", used)).body.detail, /has been used/);

  const [copy, data] = [`${node.data}/copy`, `${node.data}/restored`];
  assert.equal((await adminAt(node, "backup", "--dir", copy)).code, 0);
  assert.equal(setupCodes(node).length, 2);
  assert.equal((await caucus("admin", "restore", "--from", copy, "--data", data, ...signingKeyOf(node))).code, 0);
  const restored = await Node.start({ data });
  try {
    const { token } = await restored.login("ann");
    await until("the operator's keys", async () => (await call(restored, token, "GET", "admin/keys")).status === 200);
    assert.equal(await awaitsSetup(restored), undefined);
  } finally {
    await restored.remove();
  }
  assert.deepEqual(setupCodes(restored), []);
});

test("the first API key permanently invalidates the logged links, and a command creates a new link", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const logged = await setupCode(node);
  await addKey(node, "shop");
  assert.match((await register(node, "eve", logged)).body.detail, /admin setup-link/);
  assert.equal((await adminAt(node, "key", "remove", "shop")).code, 0);
  await node.stop();
  await node.up();
  const { text } = await caucus("admin", "setup-link", "--data", node.data);
  const [, page, code] = /(\S+)\/#setup=(\S+)/.exec(text);
  assert.equal(page, node.http);
  assert.equal((await register(node, "eve", logged)).status, 403);
  assert.equal((await register(node, "shop", code)).status, 409);
  assert.equal((await register(node, "ann", code)).status, 201);
  assert.equal((await register(node, "bob", code)).status, 403);
  assert.match((await adminAt(node, "setup-link")).text, /already has an operator/);
  assert.deepEqual(setupCodes(node), [logged]);
});

test("the link claims an imported account, but none that is in use, disabled or restricted", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const importer = backEnd(node, await addKey(node, "importer"));
  const put = (user, fields) => importer("PUT", `users/${user}`, { origin: `slack:${user}`, ...fields });
  await node.accounts("active");
  await put("gone", { disabled: true });
  await put("guest", { guest: true });
  const imported = ["ann", "bob", "cat"];
  for (const user of imported) await put(user);
  const [, code] = /#setup=(\S+)/.exec((await adminAt(node, "setup-link")).text);
  for (const user of ["active", "gone", "guest"]) assert.equal((await register(node, user, code)).status, 409, user);
  const responses = await Promise.all(imported.map(user => register(node, user, code)));
  assert.deepEqual(responses.map(({ status }) => status).toSorted(), [201, 403, 403]);
  const { user, token } = await node.login(responses.find(({ body }) => body.user).body.user);
  const { users } = (await call(node, token, "GET", "users")).body;
  assert.deepEqual(
    users.filter(row => row.operator).map(row => [row.user, row.origin]),
    [[user, `slack:${user}`]],
  );
});

test("only one of many concurrent setups on two nodes gets an account", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  await cluster.launch({ begins: true });
  await cluster.ready();
  await cluster.launch();
  await cluster.ready();
  await cluster.balanced();
  const { nodes } = cluster;
  const codes = await Promise.all(nodes.map(setupCode));
  const responses = await Promise.all(
    ["ann", "ann", "bob", "bob", "cat", "dan"].map((user, i) => register(nodes[i % 2], user, codes[i % 2])),
  );
  assert.deepEqual(responses.map(({ status }) => status).toSorted(), [201, 403, 403, 403, 403, 403]);
  const { user, token } = await nodes[1].login(responses.find(({ body }) => body.user).body.user);
  const { users } = (await call(nodes[1], token, "GET", "users")).body;
  assert.deepEqual(
    users.map(row => [row.user, row.operator]),
    [[user, true]],
  );
});

test("`admin setup-link` uses --client-url, unless --url is given", async t => {
  const node = await Node.start({ args: ["--client-url", "https://chat.example/team"] });
  t.after(() => node.remove());
  const { text } = await caucus("admin", "setup-link", "--data", node.data);
  assert(text.startsWith("https://chat.example/team/#setup="), text);
  assert((await adminAt(node, "setup-link")).text.startsWith(`${node.http}/#setup=`));
});
