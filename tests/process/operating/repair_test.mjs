// Corrupts the database of a single node. The node must log recovery instructions, and `--repair`
// must keep all intact data.
import assert from "node:assert/strict";
import { closeSync, openSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Album, succeeds } from "../files/album.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { fileStates } from "../lib/files.mjs";
import { readAll } from "../lib/log.mjs";
import { Node, password, run, tempDir } from "../lib/node.mjs";
import { setupCode } from "../lib/setup.mjs";
import { download, upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";

const count = 500;

/// The path of RocksDB's newest write-ahead log.
function walOf(node) {
  const db = join(node.data, "db");
  return join(
    db,
    readdirSync(db)
      .filter(name => name.endsWith(".log"))
      .toSorted()
      .at(-1),
  );
}

const walSize = node => statSync(walOf(node)).size;

function damage(node, bytes, offset = Math.floor(walSize(node) / 2)) {
  const file = openSync(walOf(node), "r+");
  writeSync(file, Buffer.alloc(bytes, 0x5a), 0, bytes, offset);
  closeSync(file);
}

async function withMessages(work) {
  const node = await Node.start();
  try {
    const [ann] = await node.accounts("ann");
    const client = await Client.open(node, ann);
    const { conv } = await client.ask("conv.create", { kind: "group", title: "t", members: [] });
    const file = await upload(node, ann.token, "a file", { conv });
    const sent = [];
    for (let i = 0; i < count; ++i) sent.push(await client.send(conv, `message ${i} ${"x".repeat(100)}`));
    const { cursor } = await client.ask("sync");
    client.terminate();
    await node.kill();
    await work(node, ann, conv, sent, { cursor, file });
  } finally {
    await node.remove();
  }
}

async function repair(node) {
  const rejected = await run(["--data", node.data, "--listen", "127.0.0.1:0"]);
  assert.equal(rejected.code, 2, rejected.stderr);
  assert.match(rejected.stderr, /caucusd --repair/);
  const files = () => [readdirSync(node.data), fileStates(join(node.data, "db"))];
  const before = files();
  let done = await run(["--repair", "--data", node.data]);
  if (done.code === 0) assert.doesNotMatch(done.stdout, /Lost:/);
  else {
    assert.match(done.stdout, /would lose:/);
    assert.match(done.stderr, /caucus admin recover .* --from [^]*--accept-loss/);
    assert.deepEqual(files(), before);
    done = await run(["--repair", "--accept-loss", "--data", node.data]);
  }
  assert.equal(done.code, 0, done.stderr);
  assert.match(done.stdout, /Repaired\. Start the node as usual/);
  assert(readdirSync(node.data).includes("db.damaged-1"));
  await node.up();
  return done.stdout;
}

async function history(node, account, conv) {
  const client = await Client.open(node, account);
  const found = (await readAll(client, conv)).inOrder();
  client.terminate();
  return found;
}

test("an intact store stays unchanged, after a kill and after a stop", () =>
  withMessages(async (node, ann, conv, sent, { cursor }) => {
    const files = () => [readdirSync(node.data), fileStates(join(node.data, "db"))];
    for (let round = 0; round < 2; ++round) {
      const before = files();
      const done = await run(["--repair", "--data", node.data]);
      assert.equal(done.code, 0, done.stderr);
      assert.match(done.stdout, /intact\. Nothing was changed/);
      assert.deepEqual(files(), before);
      await node.up();
      const client = await Client.open(node, ann);
      await client.ask("sync", { cursor }); // would fail if the repair had created a new cluster
      await client.ask("msg.delete", { conv, seq: sent[round].seq });
      client.terminate();
      await node.stop();
    }
  }));

test("a repair ends the alarm about a read error that has passed", () =>
  withMessages(async node => {
    writeFileSync(join(node.data, "db", "caucus.corrupt"), "IO error: Input/output error");
    const done = await run(["--repair", "--data", node.data]);
    assert.equal(done.code, 0, done.stderr);
    assert.match(done.stdout, /intact.*alarm is cleared/);
    await node.up();
    assert.doesNotMatch((await adminAt(node, "status")).text, /corrupt/);
  }));

test("a backup beside a damaged node does not make a recovery report losses", async t => {
  const place = tempDir();
  const node = await Node.start();
  t.after(() => node.remove().finally(() => rmSync(place, { recursive: true })));
  const album = await Album.begin(node);
  await succeeds(adminAt(node, "backup", "--dir", join(place, "backup")));
  await album.add(node);
  await node.kill();
  writeFileSync(join(node.data, "db", "caucus.corrupt"), "a read failed");
  const sources = ["--survivor", node.data, "--from", join(place, "backup")];
  const text = await succeeds(caucus("admin", "recover", ...sources, "--data", join(place, "new"), "--yes"));
  assert.match(text, /^64 of 64 shards: complete/m);
});

test("the advised recovery takes from the backup what a repair would lose", async t => {
  const place = tempDir();
  const node = await Node.start();
  t.after(() => node.remove().finally(() => rmSync(place, { recursive: true })));
  const album = await Album.begin(node);
  const backUp = () => succeeds(adminAt(node, "backup", "--dir", join(place, "backup")));
  const begin = walSize(node);
  for (let i = 0; i < 5; ++i) await album.add(node);
  const end = walSize(node);
  await backUp();
  await album.add(node);
  await node.kill();
  damage(node, end - begin, begin);

  const refused = await run(["--repair", "--data", node.data, "--backup-to", join(place, "backup")]);
  assert.equal(refused.code, 2, refused.stdout);
  const advice = /^ +caucus (admin recover .*)$/m.exec(refused.stderr)[1].split(" ");
  await succeeds(caucus(...advice, "--yes"));
  const recovered = await Node.start({ data: `${node.data}.recovered` });
  await album.check(recovered).finally(() => recovered.remove());
});

test("a refused repair names the default backups", async t => {
  const node = await Node.start({ defaultBackups: true });
  t.after(() => node.remove());
  const album = await Album.begin(node);
  const begin = walSize(node);
  for (let i = 0; i < 5; ++i) await album.add(node);
  const end = walSize(node);
  await until("a backup", async () => (await adminAt(node, "backup")).code === 0);
  await album.add(node);
  await node.kill();
  damage(node, end - begin, begin);

  const refused = await run(["--repair", "--data", node.data]);
  assert.equal(refused.code, 2, refused.stdout);
  assert(refused.stderr.includes(` --from ${node.data}-backups\n`), refused.stderr);
});

test("a few damaged bytes lose no message", () =>
  withMessages(async (node, ann, conv, sent) => {
    // The write-ahead log has two copies of each message. Corrupt the middle of one copy, because
    // damage at its end could extend into the other.
    damage(node, 4, readFileSync(walOf(node)).indexOf("x".repeat(50), walSize(node) >> 1));
    assert.match(await repair(node), /No loss was found|log cannot be read/);
    const found = await history(node, ann, conv);
    assert.deepEqual(
      found.map(({ seq, id, ts }) => [seq, id, ts]),
      sent.map(({ seq, id, ts }) => [seq, id, ts]),
    );
    assert(found.every((one, i) => one.body.text.startsWith(`message ${i} `)));
  }));

test("a large gap loses the messages in it and keeps the others", () =>
  withMessages(async (node, ann, conv, sent, { cursor, file }) => {
    damage(node, 30000);
    const said = await repair(node);
    assert.match(said, /Lost:/);
    assert(said.includes(`conversation ${conv}, messages `), said);
    const found = await history(node, ann, conv);
    assert.equal(found.length, count);
    const kept = found.filter((one, i) => one.body && one.id === sent[i].id);
    assert(kept.length > count * 0.7, `${kept.length} of ${count}`);
    assert(found.every(one => one.body || one.deleted));
    const client = await Client.open(node, ann); // the conversation can continue
    assert.equal((await client.send(conv, "after")).seq, count + 1);
    // The Raft log has grown past the sync cursor's position again. The cursor must stay expired, because the client
    // may have cached messages that the node has lost.
    await assert.rejects(client.ask("sync", { cursor }), { code: "cursor_expired" });
    assert.equal(`${await download(node, ann.token, file)}`, "a file");
    await upload(node, ann.token, "another file", { conv });
    client.terminate();
  }));

test("after a loss, a member's name stays taken, and a shared folder can be taken over", async t => {
  const directory = tempDir();
  const node = await Node.start({ args: ["--files", directory] });
  t.after(() => node.remove().finally(() => rmSync(directory, { recursive: true })));
  const album = await Album.begin(node);
  await album.add(node);
  const begin = walSize(node);
  await node.register("bob");
  const end = walSize(node);
  await album.ask(node, "conv.create", { kind: "group", title: "t", members: ["bob"] });
  await node.kill();
  damage(node, end - begin, begin);
  writeFileSync(join(directory, `${"f".repeat(64)}-${"0".repeat(32)}`), "an upload whose row is lost");

  assert.match(await repair(node), /--take-over/);
  assert.equal((await node.post("/api/v1/login", { user: "bob", password })).status, 401);
  assert.equal((await node.post("/api/v1/register", { user: "bob", password })).status, 409);
  const activation = (await succeeds(caucus("admin", "invite", "bob", "--data", node.data))).trim();
  assert.equal((await node.post("/api/v1/register", { user: "bob", password, activation })).status, 201);
  await album.untilOff(node, /another cluster/);
  await until("the warning", async () => /belongs to another cluster/.test((await adminAt(node, "status")).text), {
    pause: 200,
  });
  await succeeds(adminAt(node, "files", "move", "--take-over", directory));
  await album.add(node);
  await until("the scan for orphans", () => /orphaned_files.*\b1 uploads/.test(node.said));
  await album.check(node);
});

test("an undetectable loss expires old cursors, and the used setup link stays used", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const album = await Album.begin(node);
  const setup = await setupCode(node);
  const begin = walSize(node);
  assert.equal((await node.post("/api/v1/register", { user: "root", password, setup })).status, 201);
  const end = walSize(node);
  await album.send(node);
  const { cursor } = await album.ask(node, "sync");
  await node.kill();
  damage(node, end - begin, begin);

  assert.match(await repair(node), /cannot always be detected/);
  await assert.rejects(album.ask(node, "sync", { cursor }), { code: "cursor_expired" });
  assert.equal((await node.post("/api/v1/register", { user: "eve", password, setup })).status, 403);
});

test("a setup link is invalidated if only its reservation has survived", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const request = { user: "root", password, setup: await setupCode(node) };
  assert.equal((await node.post("/api/v1/register", request)).status, 201);
  await node.kill();
  const account = readFileSync(walOf(node)).indexOf("$argon2");
  damage(node, walSize(node) - account, account);

  await repair(node);
  assert.equal((await node.post("/api/v1/login", { user: "root", password })).status, 401);
  assert.equal((await node.post("/api/v1/register", request)).status, 403);
});

test("a node that has lost its identity is still recognised as a single node", () =>
  withMessages(async (node, ann, conv) => {
    // Corrupt the start of the write-ahead log. Stop at Ann's password hash, because the test still needs her account.
    damage(node, readFileSync(walOf(node)).indexOf("$argon2"), 0);
    await repair(node);
    assert.equal((await history(node, ann, conv)).filter(one => one.body).length, count);
  }));

test("a repaired node replicates shards that were never written to", async () => {
  const repaired = new Cluster();
  const single = await Cluster.start(1);
  try {
    const [node] = single.nodes;
    await node.stop();
    rmSync(join(node.data, "db/CURRENT"));
    const done = await run(["--repair", "--data", node.data]);
    assert.equal(done.code, 0, done.stderr);
    await (await repaired.launch({ data: node.data })).ready();
    await (await repaired.launch()).ready();
    await repaired.settled();
  } finally {
    await repaired.remove();
    await single.remove();
  }
});
