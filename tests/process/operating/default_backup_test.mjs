// Tests the backups of a node without backup options.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, renameSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Album, succeeds } from "../files/album.mjs";
import { codeOf, enroll } from "../lib/authenticator.mjs";
import { call } from "../lib/back_end.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { Node, password, run, tempDir } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const untilStatus = (node, pattern) =>
  until(`${pattern} in the status`, async () => pattern.test((await adminAt(node, "status")).text), { pause: 100 });
const untilBackup = node => until("a backup", async () => (await node.counters("backup_sent_bytes"))[0] > 0);

async function start(t, options) {
  const node = await Node.start({ defaultBackups: true, ...options });
  t.after(() => node.remove());
  return node;
}

test("a default backup restores everything on a new machine, 2FA included", async t => {
  const node = await start(t);
  await untilBackup(node);
  const album = await Album.begin(node);
  await album.add(node);
  await node.accounts("hal");
  const { secret } = await enroll(node, { user: "hal", password });
  assert.match(await succeeds(adminAt(node, "purge")), /backups keep deleted text for up to 15 days/);
  await succeeds(adminAt(node, "backup"));
  await untilStatus(node, /^OK/);
  await node.kill();
  rmSync(node.data, { recursive: true });

  const machine = tempDir();
  const [copy, data] = [join(machine, "copy"), join(machine, "data")];
  renameSync(`${node.data}-backups`, copy);
  await succeeds(caucus("admin", "restore", "--from", copy, "--data", data));
  const restored = await start(t, { data });
  t.after(() => rmSync(machine, { recursive: true }));
  await album.check(restored);
  await restored.login("ann");
  const login = await call(restored, "", "POST", "login", { user: "hal", password, otp: codeOf(secret, 1) });
  assert.equal(login.status, 200, JSON.stringify(login.body));
});

test("a node does not replace a lost signing key, and keeps one-off backups apart", async t => {
  const node = await start(t);
  await untilBackup(node);
  const oneOff = await adminAt(node, "backup", "--dir", `${node.data}-backups`);
  assert.match(oneOff.text, /holds the scheduled backups, which expire/);
  await node.accounts("ann");
  await node.stop();
  rmSync(join(node.data, "token.key"));
  const started = await run(["--data", node.data, "--listen", `127.0.0.1:${node.port}`]);
  assert.match(started.stderr, /token.key is missing. Put a copy there/);
  assert(!existsSync(join(node.data, "token.key")));
});

test("`none` turns the default backups off", async t => {
  const node = await start(t, { args: ["--backup-to", "none"] });
  assert.match((await adminAt(node, "backup")).text, /no backup destination/);
  assert(!existsSync(`${node.data}-backups`) && !existsSync("none"));
});

test("a backup that does not fit gives a warning, and leaves the space to the chat", async t => {
  const volume = tempDir();
  const isMounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=256m", "caucus-test", volume]).status === 0;
  const node = isMounted && (await Node.start({ data: volume, defaultBackups: true, args: ["--min-free", "64M"] }));
  t.after(async () => {
    if (node) await node.kill();
    spawnSync("umount", [volume]);
    rmSync(volume, { recursive: true });
  });
  if (!isMounted) return t.skip("needs the right to mount");
  const freeMib = () => (({ bavail, bsize }) => (bavail * bsize) / 2 ** 20)(statfsSync(volume));
  const objects = () => readdirSync(join(volume, "backups"), { recursive: true }).filter(path => /\/\d+-/.test(path));
  await succeeds(adminAt(node, "backup"));
  const before = objects();

  // Two thirds of the space above the reserve: the file fits, but only half of its copy does.
  const album = await Album.begin(node);
  await album.add(node, Math.floor(((freeMib() - 3 * 64) * 2 ** 20 * 2) / 3));
  assert.match((await adminAt(node, "backup")).text, /would fill the disk/);
  await untilStatus(node, /^WARNING[^]*would fill the disk/);
  assert.deepEqual(objects(), before);
  await album.add(node);

  assert.equal(spawnSync("mount", ["-o", "remount,size=512m", volume]).status, 0);
  await succeeds(adminAt(node, "backup"));
  await untilStatus(node, /^OK/);
});

test("a node that grows into a cluster goes on backing up, and warns until there is a destination", async t => {
  const single = await Node.start({ defaultBackups: true });
  const cluster = new Cluster();
  const shared = tempDir();
  t.after(() => cluster.remove().finally(() => rmSync(shared, { recursive: true })));
  await single.register("ann"); // an unused node would give up its cluster
  await succeeds(adminAt(single, "backup"));
  await single.stop();
  const first = await cluster.launch({ data: single.data, defaultBackups: true });
  await first.ready();
  const second = await cluster.launch({ defaultBackups: true });
  await second.ready();
  const warns = async () =>
    /has no backup destination/.test(
      JSON.stringify((await call(first, adminToken(first), "GET", "admin/cluster")).body),
    );
  await until("the warning", warns, { pause: 100 });
  await until("a default backup", async () => (await adminAt(first, "backup")).code === 0);
  assert(!existsSync(`${second.data}-backups`));

  await second.stop();
  second.args.push("--backup-to", shared);
  await second.up();
  await until("the warning to end", async () => !(await warns()), { pause: 100 });
});

const dayS = 86400;
/// Makes a complete backup on a node whose clock may be ahead.
const backUpLater = node =>
  until(
    "a complete backup",
    async () => (await call(node, adminToken(node, 30 * dayS), "POST", "admin/backup", {})).body.complete,
    { pause: 200 },
  );

test("default backups expire after a change of destination, also on a node that does not write to it", async t => {
  const [cluster, clocks, shared] = [new Cluster(), new WrongClocks(), tempDir()];
  t.after(async () => {
    await cluster.remove();
    clocks.remove();
    rmSync(shared, { recursive: true });
  });
  const first = await cluster.launch({ begins: true, defaultBackups: true, wrap: clocks.wrap("all") });
  await first.ready();
  await backUpLater(first);
  const second = await cluster.launch({ args: ["--backup-to", shared], wrap: clocks.wrap("all") });
  await cluster.ready();
  await cluster.settled();
  await Promise.all([first.stop(), second.stop()]);

  clocks.set("all", 9 * dayS * 1000);
  first.args.push("--backup-to", "none");
  await Promise.all([first.up(), second.up()]);
  await backUpLater(second);
  await first.prints(/msg=backup_abandoned .*-backups: cluster-/);
  assert.equal(readdirSync(`${first.data}-backups`).length, 1);

  await first.stop();
  first.args.splice(-1, 1, shared);
  await first.up();
  await first.prints(/msg=backup_expired/);
  assert.deepEqual(readdirSync(`${first.data}-backups`), []);
  assert.deepEqual(await first.counters("backup_sent_bytes"), [0]);
});

test("a restored node deletes its former cluster's backups after the retention period", async t => {
  const clocks = new WrongClocks();
  const node = await start(t, { wrap: clocks.wrap("node") });
  t.after(() => clocks.remove());
  const directory = `${node.data}-backups`;
  await node.register("ann");
  await succeeds(adminAt(node, "backup"));
  await node.stop();
  const [former] = readdirSync(directory);
  rmSync(node.data, { recursive: true });
  await succeeds(caucus("admin", "restore", "--from", directory, "--data", node.data));

  for (const [days, isKept] of [
    [8, true],
    [9, false],
  ]) {
    clocks.set("node", days * dayS * 1000);
    await node.up();
    await backUpLater(node);
    assert.equal(existsSync(join(directory, former)), isKept, `after ${days} days`);
    await node.stop();
  }
  assert.doesNotMatch(node.said, /backup_abandoned/);
  await succeeds(caucus("admin", "backup", "verify", "--from", directory));
});
