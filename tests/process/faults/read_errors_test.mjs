// Flips a bit in, or fails one read of, the first or last block of a table file, in a store with several files
// per level. Whatever succeeds must have all messages, and the node must report the error.
// CAUCUS_TEST_DAMAGE_ROUNDS sets the number of generated cases; 30 covers them all.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { cpSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { FailingRead, flipBit } from "../lib/damage.mjs";
import { makeKey } from "../lib/feed.mjs";
import { readAll } from "../lib/log.mjs";
import { Node, freePort, run, tempDir } from "../lib/node.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { parallel, until } from "../lib/wait.mjs";

const conv = "a:room";
const perStart = 500;
const place = tempDir();
const original = join(place, "original");
const reads = new FailingRead(join(place, "knob"));
const keyArgs = ["--backup-key-file", join(place, "backup.key")]; // so that backups have the signing key
const args = ["--search", "off", ...keyArgs]; // indexing would take longer than all the rest
const sent = []; // the texts, by seq
let token, files;

const connect = node => Client.open(node, { user: "shop", token });

/// Returns the files that hold the conversation's messages, in order. Only they have a Bloom filter.
function listMessageFiles() {
  const directory = join(original, "db");
  return readdirSync(directory)
    .flatMap(name => {
      const bytes = name.endsWith(".sst") ? readFileSync(join(directory, name), "latin1") : "";
      const marks = bytes.includes("BloomFilter") ? [...bytes.matchAll(/<(\d{4})>[\w+/]{100}/g)] : [];
      return marks.length > 0 ? [{ name, marks, first: 100, last: marks.at(-1).index }] : [];
    })
    .sort((a, b) => a.marks[0][1] - b.marks[0][1]);
}

/// Each start turns the write-ahead log into a file, and RocksDB compacts four such files into one level.
before(async () => {
  writeFileSync(keyArgs[1], (await caucus("admin", "secret")).text, { mode: 0o600 });
  const node = await Node.start({ data: original, args });
  try {
    await node.accounts("ann");
    token = await makeKey(node, "shop");
    for (let start = 0; start < 4; ++start) {
      const shop = await connect(node);
      await shop.ask("conv.put", { conv, members: ["ann"] });
      const numbers = Array.from({ length: perStart }, (_, i) => 1000 + start * perStart + i);
      await parallel(numbers, 16, async number => {
        const text = `<${number}>${randomBytes(7500).toString("base64")}`;
        sent[(await shop.send(conv, text, { as: "ann" })).seq] = text;
      });
      shop.terminate();
      await node.stop();
      await node.up();
    }
    const isCompacted = () => listMessageFiles().length === 3;
    await until(
      "the compaction",
      async () =>
        Promise.resolve()
          .then(isCompacted)
          .catch(() => false),
      { pause: 200 },
    );
  } finally {
    await node.stop();
  }
  files = listMessageFiles();
});
after(() => rmSync(place, { recursive: true }));

function assertComplete(texts) {
  const expected = sent.filter(Boolean);
  const found = texts.filter(Boolean);
  assert.equal(found.length, expected.length);
  assert(found.every((text, i) => text === expected[i]));
}

/// Returns false if the node reports an error.
async function readHistory(node) {
  const shop = await connect(node);
  const log = await readAll(shop, conv).catch(error => assert.equal(error.code, "internal", error));
  shop.terminate();
  if (log) assertComplete(log.inOrder().map(message => message.body?.text));
  return Boolean(log);
}

function clearedPath(name) {
  rmSync(join(place, name), { recursive: true, force: true });
  return join(place, name);
}

/// Each reads all messages, and returns whether it has reported success.
const readers = {
  history: readHistory,

  async backup(node) {
    const [directory, data] = [clearedPath("backup"), clearedPath("restored")];
    if ((await adminAt(node, "backup", "--dir", directory)).code !== 0) return false;
    const restored = await caucus("admin", "restore", "--from", directory, "--data", data, ...keyArgs);
    assert.equal(restored.code, 0, restored.text);
    const copy = await Node.start({ data, args });
    assert(await readHistory(copy).finally(() => copy.remove()));
    return true;
  },

  async export(node) {
    const directory = clearedPath("export");
    if ((await caucus("export", "--all", directory, "--url", node.http, "--key", token)).code !== 0) return false;
    const lines = readdirSync(join(directory, "messages")).flatMap(name =>
      readFileSync(join(directory, "messages", name), "utf8")
        .split("\n")
        .filter(Boolean),
    );
    assertComplete(lines.map(line => JSON.parse(line).body?.text));
    return true;
  },
};

function copyStore() {
  const data = tempDir();
  cpSync(original, data, { recursive: true });
  return data;
}

const reportsCorruption = node =>
  until("the alarm", async () => {
    const { code, text } = await adminAt(node, "status");
    return code !== 0 && /corrupt/.test(text) && text;
  });

/// Runs `reader` on a copy of the store with one fault, and then calls `then` with the running node.
async function runCase({ file, block, fault, reader }, then = () => {}) {
  const data = copyStore();
  const byte = [join(data, "db", file.name), file[block]];
  if (fault === "flip") flipBit(...byte);
  const node = new Node({ data, port: await freePort(), args, wrap: reads.wrap });
  try {
    // The first block also has rows that a start reads.
    if (fault === "flip" && file === files[0] && block === "first")
      return await assert.rejects(node.up(), /is damaged/);
    await node.up();
    if (fault === "EIO") reads.arm(...byte);
    const hasSucceeded = await readers[reader](node);
    const isHit = reads.disarm() || fault === "flip"; // a cached block is not read
    assert(!hasSucceeded || fault === "EIO");
    await then(node, isHit && (await reportsCorruption(node)));
  } finally {
    await node.remove();
  }
}

test("a flipped bit at the start of a level's second file fails the backup", () =>
  runCase({ file: files[1], block: "first", fault: "flip", reader: "backup" }));

test("one failed read at the start of a level's second file is reported", () =>
  runCase({ file: files[1], block: "first", fault: "EIO", reader: "backup" }, (_, alarm) => assert(alarm)));

test("after one failed read, the advised repair ends the alarm", () =>
  runCase({ file: files[1], block: "last", fault: "EIO", reader: "backup" }, async (node, alarm) => {
    assert.match(alarm, /caucusd --repair/);
    await node.stop();
    const repair = await run(["--repair", "--data", node.data]);
    assert.match(repair.stdout, /intact/, repair.stderr);
    await node.up();
    assert(await readers.backup(node));
    let last;
    await until(
      () => `an OK status: ${last.text}`,
      async () => (last = await adminAt(node, "status")).code === 0,
    );
  }));

test("a joining node gets no incomplete snapshot", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  const data = copyStore();
  flipBit(join(data, "db", files[1].name), files[1].first);
  const damaged = await cluster.launch({ begins: true, data, args });
  await damaged.ready();
  const joiner = await cluster.launch({ args });
  await damaged.prints(/msg=database_corrupt/);
  await joiner.ready();
  await readHistory(joiner);
});

test("generated faults are harmless or reported", async t => {
  const random = new Random();
  t.diagnostic(`CAUCUS_TEST_SEED=${random.seed}`);
  const all = files.flatMap(file =>
    ["first", "last"].flatMap(block =>
      ["flip", "EIO"].flatMap(fault => Object.keys(readers).map(reader => ({ file, block, fault, reader }))),
    ),
  );
  // An export reads the history, but retries a lasting error for two minutes.
  const cases = all.filter(({ fault, reader }) => fault === "EIO" || reader !== "export");
  for (let round = 0; round < Number(process.env.CAUCUS_TEST_DAMAGE_ROUNDS ?? 2) && cases.length > 0; ++round) {
    const [next] = cases.splice(random.below(cases.length), 1);
    await t.test(`${next.reader}, ${next.fault} in the ${next.block} block of ${next.file.name}`, () => runCase(next));
  }
});
