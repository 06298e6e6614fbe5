// ./dev freeze: writes cluster.tar.xz (tests/releases/README.md). CAUCUSD is the release's binary.
// Usage: freeze_cluster.mjs DIRECTORY
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { adminAt } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { password, run, tempDir } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { parallel, until } from "../lib/wait.mjs";
import { pack } from "./archives.mjs";
import { command, send } from "./exchanges.mjs";

const release = process.argv[2];
const work = tempDir();
const names = ["node-0", "node-1", "node-2"];
const users = ["ann", "bob", "cyd"];
const args = ["--commands-per-second=0", "--user-commands-per-second=0"];
const cluster = new Cluster("released");

async function call(node, token, op, fields) {
  const { answer } = await send(node, command(token, op, fields));
  return answer.ok ?? assert.fail(JSON.stringify(answer));
}

/// Sends a message. Returns the request that reads it, with the expected response.
async function sendMessage(node, token, conv, text) {
  const { seq, id } = await call(node, token, "msg.send", { conv, cid: text, body: { text } });
  const answer = { ok: { messages: [{ id, seq, body: { text } }] } };
  return { ...command(token, "msg.get", { conv, seqs: [seq] }), status: 200, answer };
}

async function freeze() {
  writeFileSync(join(work, "backup.key"), randomBytes(32).toString("hex"), { mode: 0o600 });
  const keyOption = ["--backup-key-file", join(work, "backup.key")];
  for (const name of names)
    await cluster.launch({
      begins: name === names[0],
      data: join(work, name),
      args: [...args, ...keyOption],
      files: null,
      realHashes: true,
    });
  await cluster.ready();
  await cluster.balanced();
  const [first, second, third] = cluster.nodes;
  const tokens = [];
  for (const user of users) {
    await send(first, { method: "POST", path: "/api/v1/register", body: { user, password } });
    tokens.push((await send(first, { method: "POST", path: "/api/v1/login", body: { user, password } })).answer.token);
  }
  const convs = await parallel([...Array(16).keys()], 1, async () => {
    const { conv } = await call(first, tokens[0], "conv.create", { kind: "group", members: users.slice(1) });
    return conv;
  });
  const sendToAll = (node, token, text) => parallel(convs, 4, conv => sendMessage(node, token, conv, text));

  const backedUp = await sendToAll(first, tokens[0], "In the backup");
  await until(
    "a complete backup",
    async () => (await adminAt(first, "backup", "--dir", join(work, "backup"))).code === 0,
  );
  // The replicas must stop at different log indexes.
  await third.kill();
  await until("the failover", () => first.isReady().then(ready => ready && second.isReady()));
  const later = await sendToAll(second, tokens[1], "On two nodes");
  const operator = adminToken(first);
  await Promise.all([first.kill(), second.kill()]);
  const session = {
    nowMs: Date.now(),
    clusterName: cluster.name,
    nodes: names,
    args,
    users,
    operator,
    backedUp,
    later,
  };
  pack(join(release, "cluster.tar.xz"), work, ["backup", "backup.key", ...names], session);
}

assert.equal((await run(["--version"])).stdout, `caucusd ${basename(release)}\n`);
try {
  await freeze();
} finally {
  await cluster.remove();
  rmSync(work, { recursive: true });
}
