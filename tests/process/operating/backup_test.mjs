// Backs up a five-node cluster under load, in which no node holds all shards, and starts a new cluster from the backup.
import assert from "node:assert/strict";
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { succeeds } from "../files/album.mjs";
import { call } from "../lib/back_end.mjs";
import { adminAt, caucus, signingKeyOf } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { makeKey } from "../lib/feed.mjs";
import { readAll } from "../lib/log.mjs";
import { tempDir } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { until } from "../lib/wait.mjs";
import { askWebhooks } from "../lib/webhook.mjs";
import { followBackupGuide } from "./backup_guide.mjs";

/// Checks that `found` has every acknowledged message once, at the seq and with
/// the id of its acknowledgement. All other messages must come from these
/// writers.
function checkRestored(conv, found, acked, sends) {
  const byCid = new Map(found.map(message => [message.cid, message]));
  for (const { cid, acks } of acked) {
    const kept = byCid.get(cid);
    assert(kept, `lost: ${cid} of ${conv}, seq ${acks[0].seq}`);
    assert.deepEqual([kept.seq, kept.id], [acks[0].seq, acks[0].id]);
  }
  const sent = new Set(sends.map(one => one.cid));
  for (const { cid } of found) assert(sent.has(cid), `nobody sent ${cid}`);
}

/// Checks that `node` of the restored cluster has all acknowledged messages.
async function readRestored(node, traffic, before) {
  const client = await Client.open(node, traffic.accounts[0]);
  const of = (list, conv) => list.filter(one => one.conv === conv);
  for (const conv of traffic.convs) {
    const log = await readAll(client, conv);
    checkRestored(
      conv,
      log.check().filter(one => one.cid),
      of(before, conv),
      of(traffic.history.sends, conv),
    );
  }
  client.terminate();
}

/// Checks that users can send new messages in every conversation.
async function goOn(node, traffic) {
  const client = await Client.open(node, traffic.accounts[1]);
  for (const conv of traffic.convs) {
    const last = (await readAll(client, conv)).inOrder().at(-1);
    const ack = await client.send(conv, "after");
    assert.equal(ack.seq, last.seq + 1);
    assert(BigInt(ack.id) > BigInt(last.id));
  }
  client.terminate();
}

/// Backs the cluster up into `dir` while clients write. Returns their traffic,
/// and the messages that were acknowledged before the backup.
async function backUpUnderLoad(cluster, dir) {
  const traffic = await Traffic.begin(cluster, { users: 3 });
  try {
    // Take a first backup, so that the one below, through another node, is incremental.
    await succeeds(adminAt(cluster.nodes[0], "backup", "--dir", dir));
    await traffic.everyoneWrites();
    const before = traffic.history.sends.filter(one => one.acks.length > 0);
    const begin = Date.now();
    const made = await adminAt(cluster.nodes[1], "backup", "--dir", dir);
    console.log(
      `${made.text.trim()}\nbacked up in ${Date.now() - begin} ms, ${before.length} messages were acknowledged before`,
    );
    assert.equal(made.code, 0, made.text);
    assert.match(made.text, /complete: contains everything that was acknowledged/);
    await traffic.everyoneWrites();
    console.log(`backup: ${await traffic.end(cluster)}`);
    return { traffic, before };
  } finally {
    await traffic.close();
  }
}

test("five nodes are backed up under load and restored into one", async () => {
  const place = tempDir();
  const dir = join(place, "backup");
  const data = join(place, "restored");
  const restored = new Cluster();
  let cluster;
  try {
    cluster = await Cluster.start(5);
    const key = await makeKey(cluster.nodes[0], "crm");
    const hook = await askWebhooks(cluster.nodes[0], key, "PUT", "/crm", { url: "https://crm.example/" });
    assert.equal(hook.status, 200, JSON.stringify(hook.body));
    const { traffic, before } = await backUpUnderLoad(cluster, dir);
    copyFileSync(join(cluster.nodes[0].data, "token.key"), join(place, "token.key"));
    await cluster.remove();

    const verified = await caucus("admin", "backup", "verify", "--from", dir);
    assert.equal(verified.code, 0, verified.text);
    const back = await caucus("admin", "restore", "--from", dir, "--data", data, ...signingKeyOf({ data: place }));
    assert.equal(back.code, 0, back.text);
    const first = await restored.launch({ data });
    await first.ready();
    await readRestored(first, traffic, before);
    const hooks = await until(
      "the list of webhooks",
      async () => {
        const { status, body } = await askWebhooks(first, key, "GET");
        assert.notEqual(status, 401);
        return status === 200 && body.webhooks;
      },
      { pause: 100 },
    );
    assert.deepEqual(
      hooks.map(({ name }) => name),
      ["crm"],
    );
    const second = await restored.launch();
    await second.ready();
    const begin = Date.now();
    await restored.settled();
    console.log(`restored 1 -> 2: settled after ${Date.now() - begin} ms`);
    await readRestored(second, traffic, before);
    await goOn(second, traffic);
  } finally {
    await cluster?.remove();
    await restored.remove();
    rmSync(place, { recursive: true, force: true });
  }
});

test("a backup is complete although leaders change", async t => {
  const dir = tempDir();
  const cluster = await Cluster.start(3);
  t.after(() => cluster.remove().finally(() => rmSync(dir, { recursive: true })));
  const [dead, node] = cluster.nodes;
  await dead.kill();
  // The backup must begin during the failover. Use the REST API, because the CLI may start too slowly.
  const { body } = await call(node, adminToken(node), "POST", "admin/backup", { dir });
  assert.equal(body.complete, true, JSON.stringify(body));
});

test("a restored node replicates shards that were never written to", async () => {
  const place = tempDir();
  const dir = join(place, "backup");
  const data = join(place, "restored");
  const restored = new Cluster();
  const single = await Cluster.start(1);
  try {
    const made = await adminAt(single.nodes[0], "backup", "--dir", dir);
    assert.equal(made.code, 0, made.text);
    const back = await caucus("admin", "restore", "--from", dir, "--data", data, ...signingKeyOf(single.nodes[0]));
    assert.equal(back.code, 0, back.text);
    await (await restored.launch({ data })).ready();
    await (await restored.launch()).ready();
    await restored.settled();
  } finally {
    await single.remove();
    await restored.remove();
    rmSync(place, { recursive: true, force: true });
  }
});

test("the guide restores a dead node from a directory", async t => {
  const directory = tempDir();
  await followBackupGuide(t, directory).finally(() => t.after(() => rmSync(directory, { recursive: true })));
});

test("backups continue after a failure, the death of the backup node, and a loss of quorum", async t => {
  const place = tempDir();
  const dir = join(place, "backups");
  writeFileSync(dir, "no folder");
  const cluster = await Cluster.start(3, {
    args: ["--backup-to", dir, "--backup-interval", "1s", "--backup-keep", "2"],
  });
  t.after(() => cluster.remove().finally(() => rmSync(place, { recursive: true })));
  const untilStatus = pattern =>
    until(`${pattern} in the status`, async () => pattern.test((await adminAt(cluster.alive[0], "status")).text), {
      pause: 200,
    });
  const findWriter = () =>
    until(
      "a complete backup of a running node",
      async () => {
        const { text } = await caucus("admin", "backup", "list", "--from", dir);
        return cluster.alive.find(({ number }) => RegExp(`^cluster.*\\n.*Z-${number} .*files\\n`).test(text));
      },
      { pause: 200 },
    );
  await untilStatus(/the backup failed: .*Not a directory/);
  rmSync(dir);
  await untilStatus(/^(?![^]*backups? failed)/);
  await (await findWriter()).kill();
  await (await findWriter()).kill();
  await until("an incomplete backup", async () => (await adminAt(cluster.alive[0], "backup")).code === 3);
  await cluster.alive[0].kill();
  assert.match(await succeeds(caucus("admin", "backup", "verify", "--from", dir)), /the backup is incomplete/);
});
