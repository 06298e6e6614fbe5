// Puts an older copy of a node's data directory back, as the restore of a VM snapshot does, and
// follows the advice of docs/guides/recover.md.
import assert from "node:assert/strict";
import { cpSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Album, succeeds } from "../files/album.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

/// Starts three nodes, and copies the data directory of node C, whose node id is `number`. The
/// number determines whether C dials its peers or accepts their connections.
async function startWithSnapshot(t, number) {
  const place = tempDir();
  const cluster = new Cluster();
  t.after(() => cluster.remove().finally(() => rmSync(place, { recursive: true })));
  for (let i = 0; i < 3; ++i) await cluster.launch({ expect: 3 });
  await cluster.ready();
  const c = cluster.nodes.find(node => node.number === number);
  const [a, b] = cluster.others(c);
  const album = await Album.begin(a);
  const snapshot = join(place, "snapshot");
  await c.stop();
  cpSync(c.data, snapshot, { recursive: true });
  const rollBack = () => {
    rmSync(c.data, { recursive: true });
    renameSync(snapshot, c.data);
  };
  const moveAside = node => {
    const aside = join(place, `node-${node.number}`);
    renameSync(node.data, aside);
    return aside;
  };
  return { cluster, a, b, c, album, rollBack, moveAside };
}

async function untilMatches(read, pattern) {
  let text;
  await until(
    () => `${pattern} in:\n${text}`,
    async () => pattern.test((text = await read())),
    { pause: 200 },
  );
}

const logShows = (node, pattern) => untilMatches(() => node.said, pattern);
const statusShows = (node, pattern) => untilMatches(async () => (await adminAt(node, "status")).text, pattern);
const readinessShows = (node, pattern) =>
  untilMatches(
    () => fetch(`${node.http}/readyz`).then(async reply => `${reply.status} ${await reply.text()}`, String),
    pattern,
  );

test("a rolled-back node stays quarantined, and rejoins with an empty data directory", async t => {
  const { cluster, a, b, c, album, rollBack, moveAside } = await startWithSnapshot(t, 2);
  await c.up();
  await album.send(c);
  await c.stop();
  rollBack();
  c.launch();
  const advice = /node 2 was rolled back[^]*keep the data directory of node 2, and follow the steps/;
  await logShows(c, advice);
  await statusShows(c, advice);
  await statusShows(a, /node 2 was rolled back[^]*replace node 2: stop it, move its data directory aside/);
  assert.equal((await adminAt(a, "upgrade", "check")).code, 1);
  const last = await album.send(a);

  await Promise.all([a, b, c].map(node => node.kill()));
  c.launch(); // even with all peers down, the node must remember that it was rolled back
  await readinessShows(c, /^503 .*was rolled back/);
  a.launch();
  await statusShows(a, /CRITICAL[^]*was rolled back/);

  await b.up();
  await c.stop();
  moveAside(c);
  await c.up();
  await cluster.settled();
  await statusShows(a, /^OK/m);
  assert.equal((await album.send(c)).seq, last.seq + 1);
});

test("the only node with committed messages keeps them, and recover brings them back", async t => {
  const { a, b, c, album, rollBack, moveAside } = await startWithSnapshot(t, 0);
  await b.kill();
  await c.up();
  await a.ready();
  await album.send(a, { body: { text: "only on A" } });
  await Promise.all([a.kill(), c.kill()]);
  rollBack();
  await Promise.all([b.up(), c.up()]);
  for (let i = 0; i < 3; ++i) await album.send(b, { body: { text: "after the rollback" } });

  a.launch();
  const advice = /have diverged[^]*caucus admin recover/;
  await logShows(a, advice);
  await logShows(c, /msg=quarantined/);
  for (const node of [a, b]) await statusShows(node, advice);
  await readinessShows(a, /^503/);

  await Promise.all([a, b, c].map(node => node.stop()));
  const recover = ["admin", "recover", "--yes", "--data", a.data, "--survivor", moveAside(a)];
  assert.match((await caucus(...recover, "--survivor", b.data)).text, /cannot be merged/);
  assert.match(await succeeds(caucus(...recover)), /works again: disabled users, revoked API keys/);
  await a.up();
  assert.match(JSON.stringify(await album.ask(a, "msg.history", { conv: album.conv })), /only on A/);
});
