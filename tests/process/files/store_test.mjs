// Tests that uploaded files survive the growth of one node into a cluster, and a backup and restore.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Album, objectsIn, startRestored, succeeds } from "./album.mjs";

test("files stay readable while one node grows into a cluster, and after a restore", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  const first = await cluster.launch({ begins: true, files: null });
  await cluster.ready();
  const album = await Album.begin(first);
  await album.add(first);
  const restored = await startRestored(t, first);
  await album.check(restored);

  const second = await cluster.launch({ files: null });
  await cluster.ready();
  await cluster.balanced();
  for (const node of cluster.nodes) await album.untilOff(node, /--files/);
  const checks = async () => (await cluster.status()).checks.map(({ name }) => name);
  assert((await checks()).includes("files_not_shared"));
  await album.send(second, { body: { text: "messages go on" } });
  await album.check(first);

  const rejected = await adminAt(second, "files", "move", join(restored.data, "files"));
  assert.match(rejected.text, /belongs to another cluster/);
  assert.match(await succeeds(adminAt(second, "files", "move", cluster.filesDir)), /files are in/);
  await album.add(second);
  assert(!(await checks()).includes("files_not_shared"));
  for (const node of cluster.nodes) await album.check(node);
  assert.deepEqual(objectsIn(join(first.data, "files")), []);
  assert.equal(objectsIn(cluster.filesDir).length, 2);
});
