// Tests that a purge forces no full backup, and that a hanging backup does not block a purge.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { succeeds } from "../files/album.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { makeKey } from "../lib/feed.mjs";
import { wordsIn } from "../lib/files.mjs";
import { tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const conv = "a:history";
const noise = bytes => randomBytes(bytes).toString("hex");

/// Starts a cluster, and backs up 120 kB of incompressible history.
async function startWithBackup(t, size, isScheduled) {
  const place = tempDir();
  const dir = join(place, "backups");
  const args = isScheduled ? ["--backup-to", dir, "--backup-interval", "1d"] : [];
  const cluster = await Cluster.start(size, { args });
  t.after(() => cluster.remove().finally(() => rmSync(place, { recursive: true })));
  const [node] = cluster.nodes;
  const token = await makeKey(node, "shop");
  const connect = () => Client.open(node, { user: "shop", token });
  const backUp = via => succeeds(adminAt(via, "backup", ...(isScheduled ? [] : ["--dir", dir])));
  const objects = shard => {
    const root = join(dir, readdirSync(dir)[0]);
    return readdirSync(root)
      .filter(name => shard.test(name))
      .flatMap(folder => readdirSync(join(root, folder)).map(name => join(root, folder, name)))
      .filter(path => /\/\d+-\w{64}$/.test(path));
  };
  const largeObjects = () => objects(/^shard-/).filter(path => statSync(path).size > 20_000);

  /// Returns the old and the new text of the edited message.
  async function editAndPurge() {
    const words = [noise(12), noise(12)];
    const client = await connect();
    const { seq } = await client.send(conv, words[0]);
    await client.ask("msg.edit", { conv, seq, body: { text: words[1] } });
    client.terminate();
    await succeeds(adminAt(node, "purge"));
    assert.deepEqual(await wordsIn(node.data, words), [words[1]]);
    return words;
  }

  const client = await connect();
  await client.ask("conv.put", { conv });
  for (let i = 0; i < 30; ++i) await client.send(conv, noise(4000));
  client.terminate();
  for (const one of cluster.nodes) await backUp(one); // also waits for each node's first scheduled backup
  const history = largeObjects();

  async function checkIncrementalBackup(words) {
    await backUp(node);
    assert.deepEqual(largeObjects(), history);
    const data = join(place, "restored");
    await succeeds(caucus("admin", "restore", "--from", dir, "--data", data));
    assert.deepEqual(await wordsIn(data, words), [words[1]]);
  }
  return { cluster, node, objects, editAndPurge, checkIncrementalBackup };
}

test("a manual backup stays incremental after a crash and a purge", async t => {
  const { node, editAndPurge, checkIncrementalBackup } = await startWithBackup(t, 1, false);
  await node.kill();
  await node.up();
  await checkIncrementalBackup(await editAndPurge());
});

test("scheduled backups stay incremental after a purge and a crash of all nodes", async t => {
  const { cluster, editAndPurge, checkIncrementalBackup } = await startWithBackup(t, 3, true);
  const sent = async () => (await cluster.nodes[2].counters("backup_sent_bytes"))[0];
  const before = await sent();
  const words = await editAndPurge();
  await until("an early backup by the last writer", async () => (await sent()) > before);
  await Promise.all(cluster.nodes.map(node => node.kill()));
  await Promise.all(cluster.nodes.map(node => node.up()));
  await checkIncrementalBackup(words);
});

test("a purge finishes while a backup hangs", async t => {
  const { node, objects, editAndPurge } = await startWithBackup(t, 1, true);
  await editAndPurge(); // creates table files, which the backup's snapshot keeps on disk
  await succeeds(adminAt(node, "backup"));
  for (const path of objects(/^shard-0$/)) {
    rmSync(path);
    execFileSync("mkfifo", [path]); // opening a pipe without a writer blocks
  }
  const counters = () => node.counters("backup_sent_bytes", "backup_failures");
  const before = await counters();
  await editAndPurge();
  assert.deepEqual(await counters(), before);
  await node.kill();
});
