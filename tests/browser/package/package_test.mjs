// Tests the npm package caucus-chat: the output of `npm pack` works in a fresh project, and its
// types match its code.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";

const PACKAGE = fileURLToPath(new URL("../../../clients/javascript/", import.meta.url));
const TSC = fileURLToPath(new URL("../node_modules/typescript/bin/tsc", import.meta.url));

const PROGRAM = `
import { CaucusClient, CaucusError, login } from "caucus-chat";
import type { Ack } from "caucus-chat";
import { CaucusServer, verifyWebhook } from "caucus-chat/server";

const server = new CaucusServer({ url: "http://127.0.0.1:8080", key: "ck_1" });
const { token } = await server.token("ann");
const client = new CaucusClient({ url: "ws://127.0.0.1:8080/ws", token });
client.on("messages", ({ conversation, messages }) => {
  for (const { from, body } of messages)
    console.log(conversation.title, from, body?.text);
});
const ack: Ack = await client.send("a:1", { text: "hi" }, ["ben"]);
for await (const event of server.events({ types: ["message", "message.reaction"] })) {
  if (event.ev === "message")
    console.log(event.cid, event.cursor);
  if (event.ev === "message.reaction")
    console.log(event.reaction);
}
// @ts-expect-error: there is no such event
client.on("mesage", () => {});
// @ts-expect-error: a body is an object
client.send("a:1", "hi");
export { ack, CaucusError, login, verifyWebhook };
`;

describe("the package caucus-chat", () => {
  const project = mkdtempSync(join(tmpdir(), "caucus-package-"));
  const npm = (...args) =>
    execFileSync("npm", args, {
      cwd: project,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "inherit"],
      env: { ...process.env, npm_config_cache: join(project, "cache") },
    });

  before(() => {
    const [{ filename }] = JSON.parse(npm("pack", PACKAGE, "--json", "--silent"));
    writeFileSync(join(project, "package.json"), '{"type":"module"}');
    npm("install", `./${filename}`, "--offline", "--no-audit", "--no-fund", "--silent");
  });

  after(() => rmSync(project, { recursive: true }));

  it("installs, and imports in node", () => {
    const names = execFileSync(
      process.execPath,
      [
        "--input-type=module",
        "-e",
        `
      const modules = [await import("caucus-chat"), await import("caucus-chat/server"),
                       await import("caucus-chat/store"), await import("caucus-chat/element")];
      console.log(modules.flatMap(Object.keys).join(" "));`,
      ],
      { cwd: project, encoding: "utf8" },
    )
      .trim()
      .split(" ");
    for (const name of [
      "CaucusClient",
      "CaucusError",
      "CaucusServer",
      "login",
      "CaucusStore",
      "CaucusChatElement",
      "verifyWebhook",
    ])
      assert.ok(names.includes(name), name);
  });

  for (const [module, resolution] of [
    ["esnext", "bundler"],
    ["nodenext", "nodenext"],
  ])
    it(`has types for a program with the module resolution "${resolution}"`, () => {
      mkdirSync(join(project, "src"), { recursive: true });
      writeFileSync(join(project, "src/program.ts"), PROGRAM);
      const { status, stdout } = spawnSync(
        process.execPath,
        [
          TSC,
          "--strict",
          "--noEmit",
          "--target",
          "es2022",
          "--lib",
          "es2023,dom,dom.iterable",
          "--skipDefaultLibCheck",
          "--module",
          module,
          "--moduleResolution",
          resolution,
          "src/program.ts",
        ],
        { cwd: project, encoding: "utf8" },
      );
      assert.equal(status, 0, stdout);
    });
});
