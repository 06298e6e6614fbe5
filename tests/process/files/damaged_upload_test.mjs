// Tests that damaged bytes of an upload are never served, moved or backed up as good.
import assert from "node:assert/strict";
import { appendFileSync, existsSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { flipBit } from "../lib/damage.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { addressOf } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";
import { Album, objectsIn, statusSays, succeeds } from "./album.mjs";

const large = 1_500_000; // three chunks of a download

const nameOf = (directory, { id }) => objectsIn(directory).find(name => name.endsWith(id));

async function assertRefused(address, options) {
  const response = await fetch(address, options);
  assert.equal(response.status, 409);
  assert.equal(response.headers.get("retry-after"), null);
  const { code, detail } = await response.json();
  assert.deepEqual([code, detail], ["conflict", "the stored file is damaged"]);
}

test("a download of a damaged file fails, and status names the file until it is replaced", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const album = await Album.begin(node);
  const directory = join(node.data, "files");
  async function add(size) {
    await album.add(node, size);
    const file = album.files.at(-1);
    const name = nameOf(directory, file);
    const address = await addressOf(node, album.account.token, file.id);
    return Object.assign(file, {
      name,
      address,
      path: join(directory, name),
      sums: join(directory, `checksums-${name}`),
    });
  }

  const damages = [
    path => flipBit(path, 7),
    path => truncateSync(path, 0),
    (path, size) => truncateSync(path, size - 1),
    path => appendFileSync(path, "x"),
  ];
  for (const size of [1000, large])
    for (const damage of damages) {
      const { path, address } = await add(size);
      damage(path, size);
      await assertRefused(address);
      await assertRefused(`${address}?image`);
      await assertRefused(address, { headers: { range: "bytes=900-" } });
    }

  const late = await add(large);
  flipBit(late.path, large - 1);
  const range = await fetch(late.address, { headers: { range: "bytes=70000-70009" } });
  assert.deepEqual(Buffer.from(await range.arrayBuffer()), late.bytes.subarray(70000, 70010));
  await assert.rejects(fetch(late.address).then(response => response.arrayBuffer()));
  await assertRefused(late.address);

  const old = await add(large); // as an earlier release has stored it
  rmSync(old.sums);
  flipBit(old.path, large - 1);
  await assertRefused(old.address, { headers: { range: "bytes=0-9" } });

  const { text } = await statusSays(node, new RegExp(old.name));
  for (const { name } of album.files) assert(text.includes(name), text);
  const backup = await adminAt(node, "backup", "--dir", join(node.data, "backup"));
  assert.equal(backup.code, 3, backup.text);
  assert.match(backup.text, /lost or damaged/);

  for (const { path, bytes } of album.files) writeFileSync(path, bytes);
  await until("a download to verify the file again", async () => (await fetch(late.address, { method: "HEAD" })).ok);
  await succeeds(adminAt(node, "scrub"));
  assert(existsSync(old.sums));
  await until("the warning to end", async () => !/damaged/.test((await adminAt(node, "status")).text));
  await album.check(node);
});

test("a scrub verifies a shared directory, and a migration reports a damaged file", async t => {
  const cluster = await Cluster.start(3);
  t.after(() => cluster.remove());
  const [first, second] = cluster.nodes;
  const album = await Album.begin(first);
  for (const size of [large, 1000, 1000]) await album.add(first, size);
  const [flipped, missing, moved] = album.files.map(file => nameOf(cluster.filesDir, file));
  await succeeds(adminAt(second, "scrub"));

  flipBit(join(cluster.filesDir, flipped), large - 1);
  rmSync(join(cluster.filesDir, missing));
  const scrub = await adminAt(second, "scrub");
  assert.equal(scrub.code, 1, scrub.text);
  for (const name of [flipped, missing]) assert.equal(scrub.text.split(name).length, 2, scrub.text);

  flipBit(join(cluster.filesDir, moved), 0);
  const target = tempDir();
  t.after(() => rmSync(target, { recursive: true }));
  await succeeds(adminAt(second, "files", "move", target));
  await statusSays(second, new RegExp(moved));
  for (const node of cluster.nodes)
    for (const { id } of [album.files[0], album.files[2]])
      await assertRefused(await addressOf(node, album.account.token, id));

  for (const { seq } of album.files) await album.ask(first, "msg.delete", { conv: album.conv, seq });
  await until("the purge", async () => (await adminAt(second, "purge")).code === 0);
  await succeeds(adminAt(second, "scrub"));
  await until("the warning to end", async () => !/damaged/.test((await adminAt(second, "status")).text));
});
