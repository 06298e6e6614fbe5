// Follows docs/guides/recover.md: two of three nodes are lost, and return later.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Album, succeeds } from "../files/album.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { makeKey, readEvents } from "../lib/feed.mjs";
import { fileStates } from "../lib/files.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const guide = readFileSync(new URL("../../../docs/guides/recover.md", import.meta.url), "utf8");

/// Returns the arguments of a command in the guide, with this test's paths substituted.
const argumentsOf = (verb, paths) =>
  new RegExp(`^sudo .*caucus admin (${verb} .*)$`, "m")
    .exec(guide)[1]
    .split(" ")
    .map(word => (word.startsWith("/") ? paths.shift() : word));

test("the surviving node has all acknowledged messages, rejects the old nodes, and grows into a cluster", async t => {
  const place = tempDir();
  const [aside, backup] = [join(place, "survivor"), join(place, "backup")];
  const cluster = new Cluster();
  t.after(() => cluster.remove().finally(() => rmSync(place, { recursive: true })));
  for (let i = 0; i < 3; ++i) await cluster.launch({ expect: 3 });
  await cluster.ready();
  const [survivor, ...lost] = cluster.nodes;
  const key = await makeKey(survivor, "crm");
  const album = await Album.begin(survivor);
  await album.untilOff(survivor, /^$/);
  await album.add(survivor);
  await succeeds(adminAt(survivor, "backup", "--dir", backup));
  await album.add(survivor);
  const feed = await readEvents(survivor, key);
  const { cursor } = await album.ask(survivor, "sync", {});
  const running = await caucus("admin", ...argumentsOf("recover", [survivor.data, aside]));
  assert.match(running.text, /in use by another node/);

  await lost[0].kill(); // every quorum now includes the surviving node
  const last = await album.send(lost[1], {});
  await Promise.all([survivor.kill(), lost[1].kill()]);
  renameSync(survivor.data, aside);
  const before = fileStates(join(aside, "db"));
  const recover = ["admin", ...argumentsOf("recover", [aside, survivor.data])];
  const asked = await caucus(...recover);
  assert.equal(asked.code, 1, asked.text);
  assert(asked.text.includes(/^64 of 64 shards[^]*?data\.$/m.exec(guide)[0]), asked.text);
  assert(!existsSync(survivor.data));
  await succeeds(caucus(...recover, "--from", backup, "--yes"));
  assert.deepEqual(fileStates(join(aside, "db")), before);

  lost.forEach(node => node.launch());
  await cluster.ready();
  await survivor.up();
  await album.send(lost[0], {});
  const [[oldBob], [newBob]] = await Promise.all([lost[0], survivor].map(node => node.accounts("bob")));
  await assert.rejects(Client.open(survivor, oldBob), /bad_token/);
  (await Client.open(survivor, newBob)).terminate();
  const next = await album.send(survivor, {});
  assert.equal(next.seq, last.seq + 1);
  assert(BigInt(next.id) > BigInt(last.id));
  await assert.rejects(album.ask(survivor, "sync", { cursor }), /cursor_expired/);
  assert.equal((await readEvents(survivor, key, { after: feed.body.next })).status, 410);
  await until("a critical status", async () => /another cluster/i.test((await adminAt(survivor, "status")).text), {
    pause: 200,
  });
  assert.equal((await cluster.status(survivor)).nodes.length, 1);

  for (const node of lost) {
    await node.kill();
    rmSync(node.data, { recursive: true });
  }
  await Promise.all(lost.map(node => node.up()));
  await succeeds(adminAt(survivor, ...argumentsOf("files move", [cluster.filesDir])));
  await cluster.settled();
  await album.untilOff(lost[0], /^$/);
  await survivor.kill();
  await album.add(lost[0]);
  await album.check(lost[1]);
});

test("a symbolic link or a pipe in a surviving node's directory is neither read nor written to", async t => {
  const node = await Node.start();
  const work = tempDir();
  t.after(() => node.remove().finally(() => rmSync(work, { recursive: true })));
  await node.stop();
  mkdirSync(join(node.data, "files"));
  const outside = join(work, "outside");
  writeFileSync(outside, "secret");
  for (const path of ["caucus.lock", "db/LOG", "files/upload"].map(name => join(node.data, name)))
    for (const [tool, ...args] of [["ln", "-s", outside], ["mkfifo"]]) {
      rmSync(path, { force: true });
      execFileSync(tool, [...args, path]);
      const { code, text } = await caucus("admin", "recover", "--survivor", node.data, "--data", join(work, "data"));
      assert.equal(code, 1, text);
      assert(text.includes(`${path} is not a regular file`), text);
      rmSync(path);
    }
  assert.equal(readFileSync(outside, "utf8"), "secret");
});
