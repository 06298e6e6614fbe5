// Tests that third-party code generators accept docs/reference/openapi.yaml, and their clients
// work. `./dev check openapi` runs this file.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { addKey, backEnd } from "../lib/back_end.mjs";
import { Node, tempDir } from "../lib/node.mjs";

const commands = {
  go: `mkdir caucus
    go tool oapi-codegen -generate types,client -package caucus -o caucus/caucus.go openapi.yaml
    go run .`,
  java: "mvn --batch-mode --quiet compile exec:java",
};

for (const [language, command] of Object.entries(commands))
  test(`a generated ${language} client sends a message, and reads it back`, async t => {
    const cwd = tempDir();
    t.after(() => rmSync(cwd, { recursive: true }));
    cpSync(new URL(language, import.meta.url), cwd, { recursive: true });
    cpSync(new URL("../../../docs/reference/openapi.yaml", import.meta.url), join(cwd, "openapi.yaml"));
    const node = await Node.start();
    t.after(() => node.remove());
    const key = await addKey(node, "shop");
    await backEnd(node, key)("PUT", "conversations/a:order", {});
    const { stdout } = await promisify(execFile)("sh", ["-ec", command], {
      cwd,
      env: { ...process.env, CAUCUS_URL: node.http, CAUCUS_KEY: key },
    });
    assert.match(stdout, new RegExp(`1 shop: Hello from ${language}`, "i"));
  });
