// Damages the data of all three nodes. `recover` must take everything from an intact copy, in any order of its
// arguments, and must refuse if none is left. CAUCUS_TEST_ROUNDS sets the number of random rounds.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Album, objectsIn, succeeds } from "../files/album.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { damageRandomFile, flipBit, flipStoredText, scrub } from "../lib/damage.mjs";
import { makeKey } from "../lib/feed.mjs";
import { fileStates } from "../lib/files.mjs";
import { readAll } from "../lib/log.mjs";
import { Node, run, tempDir } from "../lib/node.mjs";
import { shardOf } from "../lib/shards.mjs";
import { Random } from "../lib/traffic/random.mjs";

const place = tempDir();
const data = join(place, "recovered");
const backup = join(place, "backup");
const convs = ["a:one", "a:two", "a:three"];
const texts = new Map(convs.map(conv => [conv, []]));
let token;
after(() => rmSync(place, { recursive: true }));

async function talk(client, count) {
  for (const [conv, sent] of texts)
    for (let i = 0; i < count; ++i) {
      sent.push(randomBytes(1500).toString("base64"));
      await client.send(conv, sent.at(-1));
    }
}

/// Each conversation gets 30 messages that the Raft logs no longer have, a backup, and 2 more messages.
before(async () => {
  assert.equal(new Set(convs.map(shardOf)).size, 3);
  const cluster = await Cluster.start(3);
  try {
    const [node] = cluster.nodes;
    token = await makeKey(node, "shop");
    const shop = await Client.open(node, { user: "shop", token });
    for (const conv of convs) await shop.ask("conv.put", { conv, members: ["shop"] });
    await talk(shop, 30);
    for (const conv of convs) await shop.ask("msg.delete", { conv, seq: (await shop.send(conv, "x")).seq });
    await succeeds(adminAt(node, "purge"));
    await succeeds(adminAt(node, "backup", "--dir", backup));
    await talk(shop, 2);
    shop.terminate();
    await succeeds(scrub(node)); // all replicas have applied everything
    await Promise.all(cluster.nodes.map(one => one.stop()));
    for (const [i, one] of cluster.nodes.entries()) execFileSync("cp", ["-a", one.data, join(place, `original-${i}`)]);
  } finally {
    await cluster.remove();
  }
});

/// Returns fresh copies of the nodes' data directories, as { data }.
function copyNodes() {
  return [0, 1, 2].map(i => {
    const copy = join(place, `node-${i}`);
    rmSync(copy, { recursive: true, force: true });
    execFileSync("cp", ["-a", join(place, `original-${i}`), copy]);
    return { data: copy };
  });
}

const flipMessage = (node, conv, index) => flipStoredText(node, texts.get(conv)[index].slice(100, 140));

function recover(nodes, ...args) {
  rmSync(data, { recursive: true, force: true });
  return caucus(
    "admin",
    "recover",
    "--yes",
    "--data",
    data,
    ...nodes.flatMap(one => ["--survivor", one.data]),
    ...args,
  );
}

/// Starts the recovered node, and returns the conversation of each message that it lacks.
async function findLost() {
  const node = await Node.start({ data });
  try {
    const shop = await Client.open(node, { user: "shop", token });
    const lost = [];
    for (const [conv, sent] of texts) {
      const found = (await readAll(shop, conv)).inOrder().flatMap(one => one.body?.text ?? []);
      assert.deepEqual(
        found,
        sent.filter(text => found.includes(text)),
      );
      lost.push(...Array(sent.length - found.length).fill(conv));
    }
    shop.terminate();
    return lost;
  } finally {
    await node.remove();
  }
}

test("each shard comes from an intact copy, and --repair points there", async () => {
  const nodes = copyNodes();
  nodes.forEach((node, i) => flipMessage(node, convs[i], 10));
  const states = nodes.map(node => fileStates(join(node.data, "db")));
  const refused = await run(["--repair", "--data", nodes[0].data]);
  assert.equal(refused.code, 2);
  assert.match(refused.stdout, /conversation a:one, messages/);
  assert.match(refused.stderr, /caucus admin recover --survivor [^]*--accept-loss/);
  assert(!existsSync(join(nodes[0].data, "repaired")));
  for (const order of [nodes, nodes.toReversed()]) {
    const text = await succeeds(recover(order));
    assert.match(text, /64 of 64 shards: complete/);
    assert.doesNotMatch(text, /No recovery is needed/);
    assert.deepEqual(await findLost(), []);
  }
  assert.deepEqual(
    nodes.map(node => fileStates(join(node.data, "db"))),
    states,
  );
  assert(!readdirSync(place).some(name => name.startsWith("recovered.")));
});

test("a shard that is damaged on every node is combined from all of them", async () => {
  const nodes = copyNodes();
  nodes.forEach((node, i) => flipMessage(node, convs[0], 3 + 10 * i));
  await succeeds(recover(nodes));
  assert.deepEqual(await findLost(), []);
});

test("a message that every node has lost needs the backup, or the flag", async () => {
  const nodes = copyNodes();
  for (const node of nodes) flipMessage(node, convs[1], 10);
  const refused = await recover(nodes);
  assert.equal(refused.code, 1, refused.text);
  assert.match(refused.text, /lost: shard \d+: conversation a:two, messages [^]*--from[^]*--give-up-shards/);
  await succeeds(recover(nodes, "--from", backup));
  assert.deepEqual(await findLost(), []);
  await succeeds(recover(nodes, "--give-up-shards"));
  const lost = await findLost();
  assert(lost.length > 0 && lost.length < 5 && lost.every(conv => conv === "a:two"), `${lost}`);
});

test("nodes that do not open, and a damaged signing key, are outvoted", async () => {
  const nodes = copyNodes();
  flipBit(join(nodes[0].data, "token.key"), 3);
  rmSync(join(nodes[0].data, "db", "CURRENT"));
  flipMessage(nodes[1], convs[0], 10);
  const largest = readdirSync(join(nodes[2].data, "db"))
    .filter(name => name.endsWith(".sst"))
    .map(name => join(nodes[2].data, "db", name))
    .sort((a, b) => statSync(b).size - statSync(a).size)[0];
  rmSync(largest);
  await succeeds(recover(nodes));
  assert.deepEqual(readFileSync(join(data, "token.key")), readFileSync(join(nodes[1].data, "token.key")));
  assert.deepEqual(await findLost(), []);
});

test("random damage to one node loses nothing", async () => {
  const random = new Random();
  console.log(`seed ${random.seed}`);
  for (let round = 1; round <= Number(process.env.CAUCUS_TEST_ROUNDS ?? 2); ++round) {
    const nodes = copyNodes();
    console.log(`round ${round}: ${damageRandomFile(join(random.pick(nodes).data, "db"), random).text}`);
    await succeeds(recover(nodes));
    assert.deepEqual(await findLost(), []);
  }
});

/// The paths of a node's database files whose names match `pattern`, the smallest first.
const filesOf = (node, pattern) =>
  readdirSync(join(node.data, "db"))
    .filter(name => pattern.test(name))
    .map(name => join(node.data, "db", name))
    .sort((a, b) => statSync(a).size - statSync(b).size);

test("damage to two nodes is no loss if the third is intact", async () => {
  for (const pattern of [/^MANIFEST-/, /\.sst$/]) {
    const nodes = copyNodes();
    for (const node of nodes.slice(0, 2)) rmSync(filesOf(node, pattern).at(-1));
    const text = await succeeds(recover(nodes));
    assert.doesNotMatch(text, /lost:|no messages/);
    assert.match(text, /^Users: 1, conversations: 3, messages: 96$/m);
    assert.deepEqual(await findLost(), []);
  }
});

test("the report is true after random damage to every node", async () => {
  const random = new Random();
  console.log(`seed ${random.seed}`);
  for (let round = 1; round <= Number(process.env.CAUCUS_TEST_ROUNDS ?? 2); ++round) {
    const nodes = copyNodes();
    const faults = nodes.map(node => damageRandomFile(join(node.data, "db"), random).text).join("\n");
    const text = await succeeds(recover(nodes, "--give-up-shards"));
    const lines = text.match(/lost: .*/g) ?? [];
    const context = `${faults}\n${text}`;
    // Without the account or a conversation, reading fails.
    const lost = await findLost().catch(error => (lines.length > 0 ? convs : Promise.reject(error)));
    console.log(`round ${round}: ${lost.length} messages lost, ${lines.length} losses reported`);
    if (lines.length > 0) console.log(context);
    assert.doesNotMatch(text, /no messages/, context);
    if (/64 of 64 shards: complete/.test(text) && /webhooks: complete/.test(text)) assert.deepEqual(lines, [], context);
    if (lost.length > 0) assert(lines.length > 0, context);
    else for (const line of lines) assert.match(line, /possibly/, context);
  }
});

test("a single node's damaged upload comes from the backup", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const own = join(place, "single-backup");
  const album = await Album.begin(node);
  await album.add(node);
  await succeeds(adminAt(node, "backup", "--dir", own));
  const [object] = objectsIn(join(node.data, "files"));
  await album.add(node);
  await node.stop();
  flipBit(join(node.data, "files", object), 5);
  const refused = await recover([node]);
  assert.equal(refused.code, 1, refused.text);
  assert(refused.text.includes(`at seq ${album.files[0].seq} in ${album.conv}`), refused.text);
  await succeeds(recover([node], "--from", own));
  const recovered = await Node.start({ data });
  await album.check(recovered).finally(() => recovered.remove());
});
