// Corrupts the account of a user who is online. A shard's new leader reads those accounts before it serves.
import { randomBytes } from "node:crypto";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { statusSays } from "../files/album.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { flipStoredText } from "../lib/damage.mjs";
import { makeKey } from "../lib/feed.mjs";
import { Node } from "../lib/node.mjs";
import { idsInShard, shardOf } from "../lib/shards.mjs";
import { until } from "../lib/wait.mjs";

const conv = "a:room";

/// Whether the node has written `text` since its last flush.
const hasInWal = (node, text) =>
  readdirSync(join(node.data, "db"))
    .filter(name => name.endsWith(".log"))
    .some(name => readFileSync(join(node.data, "db", name), "latin1").includes(text));

/// Connects a user whose account fills a block of an SST file, between those of other users of the
/// conversation's shard. Returns a text in that account, and an API key.
async function connectVictim(node) {
  const key = { user: "shop", token: await makeKey(node, "shop") };
  const shop = await Client.open(node, key);
  await shop.ask("conv.put", { conv, members: ["shop"] });
  const names = idsInShard("user", shardOf(conv));
  const users = Array.from({ length: 9 }, () => names.next().value).sort();
  const [account] = await node.accounts(users[4]);
  const texts = users.map(() => randomBytes(2900).toString("base64"));
  for (const [i, user] of users.entries()) await shop.ask("user.put", { user, data: { text: texts[i] } });
  await Client.open(node, account);
  // The key of the row that marks the user as online (docs/reference/storage_format.md).
  await until("the stored status", () => hasInWal(node, `\x0a${users[4]}`));
  shop.terminate();
  return { text: texts[4].slice(100, 140), key };
}

async function damage(node, text) {
  node.launch(); // moves the rows to an SST file
  await until("the node to listen", () => node.readiness().catch(() => false));
  await node.kill();
  flipStoredText(node, text);
}

async function checkServes(node, key) {
  const shop = await Client.open(node, key);
  await until("the shard to store a message", () => shop.send(conv, "hello").catch(() => false));
  shop.terminate();
}

test("a single node reports the damage, and serves the rest of the shard", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const { text, key } = await connectVictim(node);
  await node.kill();
  await damage(node, text);
  await node.up();
  await statusSays(node, /database is corrupt/);
  await checkServes(node, key);
});

test("in a cluster, status names the node, and other replicas take over", async t => {
  const cluster = await Cluster.start(3);
  t.after(() => cluster.remove());
  const [damaged, lagging, last] = cluster.nodes;
  // Only the damaged node can win the shard's election, because the other one lacks the newest entries.
  await lagging.kill();
  await cluster.ready();
  const { text, key } = await connectVictim(damaged);
  await Promise.all([damaged.kill(), last.kill()]);
  await damage(damaged, text);
  for (const node of [damaged, lagging]) node.launch();
  await damaged.prints(/msg=(database_corrupt|damaged_store)/); // it exits once a command changes that account
  last.launch();
  await statusSays(last, new RegExp(`node ${damaged.number}\\b.*corrupt`));
  await until("the damaged node to lead no shard", async () => {
    const { nodes } = await cluster.status();
    return !nodes.find(one => one.node === damaged.number).leaders;
  });
  await checkServes(last, key);
});
