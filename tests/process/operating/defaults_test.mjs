// Tests what a node exposes if its operator sets as few options as possible.
import assert from "node:assert/strict";
import { test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { named } from "../lib/contract/contract.mjs";
import { openapi, readText } from "../lib/contract/contract_files.mjs";
import { Node, password, run } from "../lib/node.mjs";

async function startBare(t, options) {
  const node = await Node.start({ ...options, bare: true });
  t.after(() => node.remove());
  return node;
}

async function restartAt(node, host) {
  await node.stop();
  node.host = host;
  await node.up();
}

const register = async (node, user) => (await node.post("/api/v1/register", { user, password })).status;

test("a new node on all interfaces gives an anonymous client only public information", async t => {
  const node = await startBare(t, { host: "0.0.0.0" });
  const served = [];
  for (const [path, methods] of Object.entries(openapi.doc.paths))
    for (const method of Object.keys(methods).filter(name => methods[name].responses)) {
      const response = await fetch(node.http + path.replace(/{.*?}/g, "1"), {
        method: method.toUpperCase(),
        headers: { "content-type": "application/json", "tus-resumable": "1.0.0", connection: "close" },
        body: method.startsWith("p") ? JSON.stringify({ user: "eve", password }) : undefined,
      });
      await response.arrayBuffer();
      if (response.ok) served.push(`${method} ${path}`);
    }
  assert.deepEqual(served.sort(), [
    "get /api/v1/nodes",
    "get /api/v1/push/key",
    "get /api/v1/register",
    "get /healthz",
    "get /readyz",
    "options /api/v1/uploads",
  ]);

  const examples = JSON.parse(readText("tests/vectors/commands.json"))
    .filter(({ json, means }) => json && means?.[0]?.op)
    .flatMap(({ json }) => JSON.parse(json));
  for (const name of named("command").filter(op => !["hello", "ping"].includes(op))) {
    const { op, rid, ...fields } = examples.find(({ op }) => op === name) ?? assert.fail(`no example of ${name}`);
    const client = await Client.connect(node);
    assert.equal(await client.rejection(op, fields), "hello_required", op);
    client.terminate();
  }

  await restartAt(node, "127.0.0.1");
  assert.equal(await register(node, "eve"), 403);
  assert.equal((await adminAt(node, "settings", "registration", "open")).code, 0);
  assert.equal(await register(node, "eve"), 201);
});

test("a new node behind a reverse proxy requires invitations", async t => {
  for (const option of ["--trusted-proxy=127.0.0.1", "--client-url=https://chat.example"])
    assert.equal(await register(await startBare(t, { args: [option] }), "eve"), 403, option);
});

test("a node that is exposed later stays open, and warns until the operator chooses", async t => {
  const node = await startBare(t, { args: ["--client-url=http://localhost:8080"] });
  const status = async () => (await adminAt(node, "status", "--allow-remote")).text;
  assert.equal(await register(node, "ann"), 201);
  assert.doesNotMatch(await status(), /registration/);
  await restartAt(node, "0.0.0.0");
  assert.equal(await register(node, "bob"), 201);
  assert.match(await status(), /registration is open by default/);
  await adminAt(node, "settings", "registration", "open", "--allow-remote");
  assert.doesNotMatch(await status(), /registration/);
});

test("every file option warns about an empty path", async () => {
  const options = (await run(["--help"])).stdout.match(/--(?!config)[a-z-]+(?= FILE$)/gm);
  assert(options.includes("--backup-key-file"));
  const { stderr } = await run(["--check-config", ...options.flatMap(option => [option, ""])]);
  for (const option of options) assert(stderr.includes(`ignoring ${option},`), option);
});
