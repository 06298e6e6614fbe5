// ./dev check upgrade: follows docs/guides/upgrade.md with two real programs,
// while clients write. The newer one has next_release.patch.
import assert from "node:assert/strict";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { fileStates } from "../lib/files.mjs";
import { binary, run, tempDir } from "../lib/node.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { longMs, parallel, until } from "../lib/wait.mjs";
import { command, replay, send } from "./exchanges.mjs";

const next = process.env.CAUCUSD_NEXT;
const work = tempDir();
let cluster, nodes, traffic, token, conv, version;

const ask = async (node, op, fields) => (await send(node, command(token, op, fields))).answer;

before(async () => {
  cluster = await Cluster.start(3);
  nodes = cluster.nodes;
  version = (await cluster.status()).cluster_version;
  [{ token }] = await nodes[0].accounts("ann");
  ({ conv } = (await ask(nodes[0], "conv.create", { kind: "group", members: [] })).ok);
  assert((await ask(nodes[0], "profile.set", { about: "Tea" })).ok);
  // A client that gave up early would hide a refusal.
  traffic = await Traffic.begin(cluster, { pause: 100, patience: longMs });
});
after(async () => {
  await traffic?.close();
  await cluster?.remove();
  rmSync(work, { recursive: true });
});

async function admin(node, ...words) {
  const { code, text } = await adminAt(node, ...words);
  assert.equal(code, 0, text);
  return text;
}

/// Exit code 3 says that all shards are there, but a leader has just moved.
async function backUp(dir) {
  const { code, text } = await adminAt(nodes[0], "backup", "--dir", dir);
  assert(code === 0 || code === 3, text);
}

async function stop(node) {
  await admin(node, "upgrade", "check", "--wait", "100");
  await node.stop();
  await traffic.everyoneWrites();
}

/// Also waits until the node leads shards, so that each program writes entries
/// that the other one applies.
async function restart(node, program) {
  await stop(node);
  node.program = program;
  await node.up();
  await cluster.balanced();
  await traffic.everyoneWrites();
}

/// What a node says to the new field and to the new command.
const tryNews = (node) => parallel([
  ["msg.send", { conv, cid: "new", body: { text: "Hej" }, language: "sv" }],
  ["profile.clear"],
], 1, async ([op, fields]) => {
  const answer = await ask(node, op, fields);
  return answer.ok ? "ok" : (answer.err ?? answer).code;
});
const pending = ["upgrade_pending", "upgrade_pending"];

test("two nodes get the newer program, and what it adds must wait", async () => {
  await restart(nodes[0], next);
  await restart(nodes[1], next);
  assert.deepEqual(await tryNews(nodes[0]), pending);
  assert.deepEqual(await tryNews(nodes[2]), ["bad_request", "unknown_op"]);
  const { code, text } = await adminAt(nodes[0], "upgrade", "finish");
  assert.notEqual(code, 0, text);
});

test("a node goes back after all were upgraded, and reads what they wrote", async () => {
  await restart(nodes[2], next);
  assert.deepEqual(await tryNews(nodes[2]), pending);
  const sent = await ask(nodes[1], "msg.send", { conv, cid: "plain", body: { text: "Hi" } });
  await restart(nodes[1], binary);
  const { ok } = await ask(nodes[1], "msg.get", { conv, seqs: [sent.ok.seq] });
  assert.deepEqual(ok.messages[0].body, { text: "Hi" });
  await restart(nodes[1], next);
});

test("until the upgrade is finished, the older program restores new backups", async () => {
  await backUp(join(work, "before"));
  const { code, text } = await caucus("admin", "backup", "verify", "--from", join(work, "before"));
  assert.equal(code, 0, text);
});

test("after `upgrade finish`, every node has the field and the command", async () => {
  assert.match(await admin(nodes[0], "upgrade", "finish"),
    RegExp(`from version ${version} to ${version + 1}`));
  for (const node of nodes) {
    await until("the node to hear of it", async () => `${await tryNews(node)}` === "ok,ok");
    await replay(node, { ...command(token, "msg.history", { conv, limit: 1 }),
      status: 200, answer: { ok: { messages: [{ language: "sv" }] } } });
    await replay(node, { ...command(token, "profile.get", { users: ["ann"] }),
      status: 200, answer: { ok: { profiles: [{ about: "" }] } } });
  }
});

test("then the older programs refuse the folder and the backup, and change no file", async () => {
  const [backup, restored] = [join(work, "after"), join(work, "restored")];
  const node = nodes[2];
  await backUp(backup);
  await stop(node);
  const states = [node.data, backup].map(fileStates);
  for (const { code, stderr, text } of [
    await run(["--data", node.data, ...node.args]),
    await run(["--data", node.data, "--repair"]),
    await caucus("admin", "restore", "--from", backup, "--data", restored),
    await caucus("admin", "backup", "verify", "--from", backup),
  ]) {
    assert.notEqual(code, 0);
    assert.match(stderr ?? text, /run a newer Caucus/);
  }
  assert.deepEqual([node.data, backup].map(fileStates), states);
  assert(!existsSync(restored));
  await node.up();
});

test("no command was refused, and no message was lost", async () => {
  await traffic.everyoneWrites();
  console.log(`upgrade: ${await traffic.end(cluster)}`);
  assert.deepEqual(traffic.roamers.flatMap(({ refusals }) => refusals), []);
  for (const node of nodes) assert.doesNotMatch(node.said, /link_item_unknown|malformed/);
});
