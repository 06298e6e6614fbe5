// `caucus admin convert`, on the data that two builds before 1.0.0-rc.1 wrote (tests/early_builds/).
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { binary, Node, run, tempDir } from "../lib/node.mjs";
import { adminToken, aged } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";
import { unpack } from "../releases/archives.mjs";
import { observeAccounts, observeUser, passwords } from "./observe.mjs";

const work = tempDir();
after(() => rmSync(work, { recursive: true, force: true }));

function unpackEarly(name) {
  const old = unpack(fileURLToPath(new URL(`../../early_builds/schema_${name}.tar.xz`, import.meta.url)), work);
  for (const user of Object.values(old.users))
    for (const { row, entries } of Object.values(user.conversations)) {
      if (name.startsWith("4")) separateChanges(entries);
      // Today the history does not show overwritten titles.
      for (const entry of entries) if (entry.title && entry.title !== row.title) entry.title = "";
    }
  const nodes = readdirSync(old.path(".")).filter(entry => entry.startsWith("data-"));
  // In reverse, so that a cluster's outdated node comes first.
  return { ...old, nodes: nodes.sort().reverse().map(old.path), target: old.path("new") };
}

const argumentsFor = (from, to) => ["admin", "convert", ...from.flatMap(dir => ["--from", dir]), "--data", to];
const convert = (from, to, ...flags) => caucus(...argumentsFor(from, to), ...flags);
const countIn = (report, label) => Number(new RegExp(`${label}: (\\d+)`).exec(report)?.[1]);

/// The names, times and content of all files.
const fingerprint = dirs =>
  execFileSync("find", [...dirs, "-printf", "%p %T@\n", "-type", "f", "-exec", "sha256sum", "{}", "+"]).toString();

async function assertRefused(from, to, reason) {
  const { code, text } = await convert(from, to);
  assert.notEqual(code, 0, text);
  assert.match(text, reason);
  assert(!existsSync(to) && !existsSync(`${to}.converting`));
}

async function startConverted(t, old) {
  const node = await Node.start({ data: old.target });
  t.after(() => node.remove());
  return node;
}

async function logIn(t, node, user, password) {
  const { status, body } = await node.post("/api/v1/login", { user, password });
  assert.equal(status, 200, `${user}: ${JSON.stringify(body)}`);
  const client = await Client.open(node, body);
  t.after(() => client.terminate());
  return client;
}

async function get(node, path, token = adminToken(node)) {
  const response = await fetch(node.http + path, { headers: { authorization: `Bearer ${token}` } });
  return { status: response.status, body: await response.json() };
}

/// Drops the fields that no object in `expected` has, because the protocol has grown since.
function assertSame(actual, expected, what) {
  const known = new Set();
  JSON.stringify(expected, (field, value) => known.add(field) && value);
  assert.deepEqual(JSON.parse(JSON.stringify(actual, [...known])), expected, what);
}

/// Schema 4 could date two changes of a message alike. Today each is at least 1 ms after the previous one.
function separateChanges(entries) {
  const latest = new Map(); // by the message's seq
  for (const change of entries.filter(entry => ["message.edited", "message.deleted"].includes(entry.ev))) {
    change.ts = Math.max(change.ts, (latest.get(change.target) ?? 0) + 1);
    latest.set(change.target, change.ts);
    const message = entries.find(entry => entry.seq === change.target);
    message[message.deleted ? "deleted" : "edited"] = change.ts;
  }
}

async function assertUsersSeeTheSame(t, node, old) {
  for (const [user, { password, status, ...expected }] of Object.entries(old.users)) {
    const client = await logIn(t, node, user, password);
    if (status) assert.equal(client.session.status, status);
    const seen = await observeUser(client);
    assert.deepEqual(Object.keys(seen.conversations), Object.keys(expected.conversations), user);
    assertSame(seen, expected, user);
  }
}

async function assertBackendSeesTheSame(node, old) {
  const backend = await Client.open(node, { user: "backend", token: old.key });
  assertSame(await observeAccounts(backend), old.accounts);
  await backend.close();
  const names = async (path, field) => (await get(node, path)).body[field].map(row => row.name);
  assert.deepEqual(await names("/api/v1/admin/keys", "keys"), old.keys);
  assert.deepEqual(await names("/api/v1/webhooks", "webhooks"), ["audit"]);
}

/// Old messages are searchable, a retry stores nothing, a new message gets the next seq and survives a crash.
async function assertChatContinues(t, node, old) {
  const { row, entries } = old.users.ann.conversations[old.team];
  const ann = await logIn(t, node, "ann", passwords[0]);
  const finish = await adminAt(node, "upgrade", "finish");
  assert.equal(finish.code, 0, finish.text);
  const search = async () => (await ann.ask("msg.search", { text: "former member" })).messages.length === 1;
  await until("an old message to be found", search);
  const retried = entries.find(entry => entry.cid === "line 1");
  assert.equal((await ann.send(old.team, retried.body.text, { cid: retried.cid })).seq, retried.seq);
  const sent = await ann.send(old.team, "after the conversion");
  assert.equal(sent.seq, row.head + 1);
  assert(BigInt(sent.id) > BigInt(entries.at(-1).id));
  await node.kill();
  await node.up();
  const again = await logIn(t, node, "ann", passwords[0]);
  assert.equal((await again.ask("conv.info", { conv: old.team })).head, sent.seq);
}

for (const schema of [4, 6]) {
  for (const kind of ["clean", "killed", "cluster"])
    test(`schema ${schema}, ${kind}: users see what the old build showed them`, async t => {
      const old = unpackEarly(`${schema}_${kind}`);
      const before = fingerprint(old.nodes);
      const { code, text } = await convert(old.nodes, old.target, "--keep-groups-open");
      assert.equal(code, 0, text);
      assert.equal(fingerprint(old.nodes), before);
      assert.match(text, /64 of 64 shards/);
      assert.equal(countIn(text, "accounts"), (old.accounts ?? Object.keys(old.users)).length);
      if (kind !== "clean") assert(countIn(text, "not yet applied") >= 10, text);
      if (schema === 6) assert(countIn(text, "events in the event feed") > 100, text);
      const node = await startConverted(t, old);
      await assertUsersSeeTheSame(t, node, old);
      if (schema === 6) await assertBackendSeesTheSame(node, old);
      await assertChatContinues(t, node, old);
    });

  test(`schema ${schema}: open groups become private, and only valid sessions continue`, async t => {
    const old = unpackEarly(`${schema}_killed`);
    const { text } = await convert(old.nodes, old.target);
    assert.equal(countIn(text, "open groups that are now private"), 2, text);
    const node = await startConverted(t, old);
    const outsider = await logIn(t, node, "late", passwords[0]);
    assert.deepEqual((await outsider.ask("group.list")).groups, []);
    assert.equal(await outsider.rejection("conv.join", { conv: old.groups[0] }), "conv_not_found");
    const ann = await logIn(t, node, "ann", passwords[0]);
    await ann.ask("conv.update", { conv: old.groups[0], open: true });
    await until("the group to be listed", async () => (await outsider.ask("group.list")).groups.length === 1);
    // The recorded tokens may have expired, so sign their claims again with today's date.
    const statusWith = async token => {
      const { iat } = JSON.parse(Buffer.from(token.split(".")[1], "base64url"));
      return (await get(node, "/api/v1/sync", aged(node, token, iat - Math.floor(Date.now() / 1000)))).status;
    };
    assert.equal(await statusWith(old.tokens.cyd), 200);
    assert.equal(await statusWith(old.tokens.bob), 401, "the password was changed");
    assert.equal((await get(node, "/api/v1/sync", old.tokens.revoked)).status, 401);
    const eve = await logIn(t, node, "eve", passwords[0]);
    // The node sends nothing to a private address, so a registered device gives `refused`.
    for (const device of ["laptop", "phone"]) assert.equal(await eve.rejection("push.test", { device }), "refused");
    assert.notEqual(await eve.rejection("push.test", { device: "tablet" }), "refused");
  });

  test(`schema ${schema}: a backup converts too`, async t => {
    const old = unpackEarly(`${schema}_clean`);
    const { code, text } = await convert([old.path("backup")], old.target, "--keep-groups-open");
    assert.equal(code, 0, text);
    assert.match(text, /token\.key.*log in again/);
    await assertUsersSeeTheSame(t, await startConverted(t, old), old);
  });

  test(`schema ${schema}: caucusd names the command, and changes nothing`, async () => {
    const { nodes } = unpackEarly(`${schema}_killed`);
    const before = fingerprint(nodes);
    const { code, stderr } = await run(["--data", nodes[0], "--listen", "127.0.0.1:0"]);
    assert.equal(code, 2);
    assert.match(stderr, new RegExp(`schema ${schema}.*caucus admin convert --from`));
    assert.equal(fingerprint(nodes), before);
  });
}

test("a cluster converts without one node, and without a quorum only on request", async t => {
  const old = unpackEarly("6_cluster");
  await assertRefused(old.nodes.slice(0, 1), old.target, /no directory contains shard \d+/);
  await assertRefused(old.nodes.slice(0, 2), old.target, /missing.*: 0, 1\..*--allow-missing-nodes/);
  const partial = await convert(old.nodes.slice(0, 2), old.path("partial"), "--allow-missing-nodes");
  assert.equal(partial.code, 0, partial.text);
  assert.match(partial.text, /only these missing nodes have: 0, 1/);
  const { code, text } = await convert(old.nodes.slice(1), old.target, "--keep-groups-open");
  assert.equal(code, 0, text);
  await assertUsersSeeTheSame(t, await startConverted(t, old), old);
});

test("wrong directories are refused", async t => {
  const old = unpackEarly("4_clean");
  const [source] = old.nodes;
  await assertRefused([old.path("nothing")], old.target, /is not a Caucus data directory/);
  await assertRefused([source, ...unpackEarly("4_killed").nodes], old.target, /different clusters/);
  await assertRefused([source], join(source, "new"), /overlaps/);
  assert.match((await convert([source], old.path("backup"))).text, /already exists/);
  // The old builds hold this lock while they run.
  const holder = spawn("flock", ["--no-fork", join(source, "caucus.lock"), "sh", "-c", "echo locked; exec cat"]);
  t.after(() => holder.kill());
  await once(holder.stdout, "data");
  await assertRefused([source], old.target, /is in use by a node.*stop all nodes/);
  const current = await Node.start();
  t.after(() => current.remove());
  await current.stop();
  await assertRefused([current.data], old.target, /needs no conversion/);
});

test("a damaged database is refused, and never converted in part", async () => {
  const flip = file => {
    const bytes = readFileSync(file);
    bytes[bytes.length >> 1] ^= 1;
    writeFileSync(file, bytes);
  };
  const cut = file => truncateSync(file, statSync(file).size >> 1);
  for (const name of ["4_killed", "6_killed", "4_clean", "6_clean"])
    for (const damage of [flip, cut, rmSync]) {
      const old = unpackEarly(name);
      const db = join(old.nodes[0], "db");
      const files = readdirSync(db).filter(file => /\.(log|sst)$/.test(file));
      damage(files.map(file => join(db, file)).sort((a, b) => statSync(b).size - statSync(a).size)[0]);
      await assertRefused(old.nodes, old.target, /cannot be read/);
    }
});

test("a killed conversion leaves no data directory, and can be repeated", async t => {
  const old = unpackEarly("6_killed");
  const child = spawn(join(dirname(binary), "caucus"), argumentsFor(old.nodes, old.target));
  const onProgress = bytes => `${bytes}`.includes("of 64 shards") && child.kill("SIGKILL");
  for (const stream of [child.stdout, child.stderr]) stream.on("data", onProgress);
  await once(child, "close");
  // A busy machine may deliver the signal only after the end.
  if (!existsSync(old.target)) {
    assert(existsSync(`${old.target}.converting`));
    const { code, text } = await convert(old.nodes, old.target);
    assert.equal(code, 0, text);
  }
  assert(!existsSync(`${old.target}.converting`));
  const ann = await logIn(t, await startConverted(t, old), "ann", passwords[0]);
  assertSame((await observeUser(ann)).conversations[old.team], old.users.ann.conversations[old.team]);
});
