// Tests what a node exposes if its operator sets as few options as possible.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../lib/client.mjs";
import { named } from "../lib/contract/contract.mjs";
import { openapi, readText } from "../lib/contract/contract_files.mjs";
import { Node, password, run } from "../lib/node.mjs";

test("a new node on all interfaces gives an anonymous client only public information", async t => {
  const node = await Node.start({ host: "0.0.0.0", bare: true });
  t.after(() => node.remove());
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
});

test("every file option warns about an empty path", async () => {
  const options = (await run(["--help"])).stdout.match(/--(?!config)[a-z-]+(?= FILE$)/gm);
  assert(options.includes("--backup-key-file"));
  const { stderr } = await run(["--check-config", ...options.flatMap(option => [option, ""])]);
  for (const option of options) assert(stderr.includes(`ignoring ${option},`), option);
});
