// Damages one file of a backup in each round. The damage must be harmless or reported, a lossy restore
// must lose only what it reports, and the printed advice must give an intact backup.
// CAUCUS_TEST_ROUNDS sets the number of random rounds.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, readdirSync, rmSync, truncateSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { succeeds } from "../files/album.mjs";
import { adminAt, caucus, runCli, signingKeyOf } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { FailingRead, damageRandomFile } from "../lib/damage.mjs";
import { makeKey } from "../lib/feed.mjs";
import { Node, binary, tempDir } from "../lib/node.mjs";
import { removalEnds } from "../lib/removals.mjs";
import { shardOf } from "../lib/shards.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { addressOf, upload } from "../lib/uploads.mjs";
import { parallel } from "../lib/wait.mjs";

const controlGroup = 64;
const lastBackup = 3;
const place = tempDir();
const original = join(place, "original");
const convs = Array.from({ length: 40 }, (_, i) => `a:room-${i}`);
/// Ann's messages: { conv, seq, text, ackedMs, backup, file? }. `backup` is the first that has it.
const sent = [];
let live;

async function connectBackEnd(node, name) {
  return Client.open(node, { user: name, token: await makeKey(node, name) });
}

/// Takes three backups. Each has new messages and files. Bob's account is erased before the last one.
before(async () => {
  live = await Node.start();
  const [ann] = await live.accounts("ann", "bob");
  const shop = await connectBackEnd(live, "shop");
  await parallel(convs, 8, async conv => {
    await shop.ask("conv.put", { conv, members: ["ann", "bob"] });
    await shop.send(conv, "erased text", { as: "bob" });
  });
  for (let backup = 1; backup <= lastBackup; ++backup) {
    await parallel(convs, 8, async (conv, i) => {
      const [text, bytes] = [`text ${backup} of ${conv}`, randomBytes(100)];
      const file = i < 8 && { bytes, id: await upload(live, ann.token, bytes, { conv }) };
      const { seq } = await shop.send(conv, text, { as: "ann", ...(file && { files: [{ id: file.id }] }) });
      sent.push({ conv, seq, text, ackedMs: Date.now(), backup, file });
    });
    if (backup === lastBackup) {
      await shop.ask("user.remove", { user: "bob", messages: "erase" });
      await removalEnds(shop, "bob");
    }
    await succeeds(adminAt(live, "backup", "--dir", original));
  }
  shop.terminate();
});
after(() => live.remove().finally(() => rmSync(place, { recursive: true })));

/// Parses the losses that a restore has printed, into { shard, what }.
const readLosses = text =>
  [...text.matchAll(/(?:shard (\d+)|the control group .*) loses (.*)/g)].map(([, shard = controlGroup, what]) => ({
    shard: Number(shard),
    what,
  }));

/// Whether the reported loss covers the message.
function coversMessage({ shard, what }, { conv, ackedMs }) {
  if (what.startsWith(`conversation ${conv}`)) return shard === shardOf(conv);
  const time = /^the changes after (.*) UTC$/.exec(what)?.[1];
  return shard === shardOf(conv) && (what.startsWith("all its data") || ackedMs >= Date.parse(`${time}Z`));
}

const coversFile = ({ shard, what }, { conv, seq }) =>
  shard === shardOf(conv) && what.endsWith(`at seq ${seq} in ${conv}`);

/// Starts a node on `data`, and compares its data with `sent`. It must have the messages of the backups
/// up to `newest`. Only `losses` may take any away, and none of the backups below `intactBelow`.
async function checkRestored(data, { newest = lastBackup, losses = [], intactBelow }) {
  const node = await Node.start({ data });
  try {
    const token = await makeKey(node, "reader");
    const reader = await Client.open(node, { user: "reader", token });
    await parallel(convs, 2, async conv => {
      const { messages } = await reader
        .ask("msg.history", { conv })
        .catch(error => (error.code === "conv_not_found" ? { messages: [] } : Promise.reject(error)));
      const found = new Map(messages.filter(one => one.body?.text).map(one => [one.seq, one.body.text]));
      for (const message of sent.filter(one => one.conv === conv && one.backup <= newest)) {
        // If a conversation's latest seq is lost, and no later command shows it, later messages get other seqs.
        const seq = losses.some(({ what }) => what.startsWith(`conversation ${conv} (possibly the original seqs`))
          ? [...found].find(([, text]) => text === message.text)?.[0]
          : message.seq;
        if (!found.has(seq)) {
          const isReported = losses.some(loss => coversMessage(loss, message));
          assert(isReported && message.backup >= intactBelow, `lost: ${message.text}`);
          continue;
        }
        assert.equal(found.get(seq), message.text);
        found.delete(seq);
        if (!message.file) continue;
        const reply = await fetch(await addressOf(node, token, message.file.id));
        const bytes = Buffer.from(await reply.arrayBuffer());
        if (reply.ok) assert.deepEqual(bytes, message.file.bytes);
        assert(reply.ok || losses.some(loss => coversFile(loss, message)), `lost: the file of ${message.text}`);
      }
      assert.deepEqual([...found.values()], [], `wrong or erased messages in ${conv}`);
    });
    reader.terminate();
    if (!losses.some(({ shard }) => shard === controlGroup))
      assert.match(await succeeds(adminAt(node, "key", "list")), /shop/);
  } finally {
    await node.remove();
  }
}

/// Runs a round on a copy of the backups. `damage` receives the cluster's directory, and returns the
/// file that it has damaged. Returns the losses that were reported.
async function runRound(damage) {
  const [dir, data] = [join(place, "copy"), join(place, "restored")];
  const verify = () => caucus("admin", "backup", "verify", "--from", dir);
  const restore = (...args) =>
    caucus("admin", "restore", "--from", dir, "--data", data, ...signingKeyOf(live), ...args);
  for (const old of [dir, data]) rmSync(old, { recursive: true, force: true });
  execFileSync("cp", ["-r", original, dir]);
  const file = damage(join(dir, readdirSync(dir)[0]));
  const verified = await verify();
  const refused = await restore();
  // `verify` also fails if other objects make up for the damage.
  assert.equal(
    refused.code,
    /can still be restored/.test(verified.text) ? 0 : verified.code,
    verified.text + refused.text,
  );
  if (refused.code === 0) return checkRestored(data, {}).then(() => []);

  assert.match(refused.text, /is (damaged|missing)[^]*run `caucus admin backup`/);
  assert(!existsSync(data));
  const older = /with --backup (\S+)/.exec(refused.text)?.[1];
  const losses = readLosses(await succeeds(older ? restore("--backup", older) : restore("--give-up-shards")));
  const [, shard, intactBelow] = (/shard-(\d+)\/(\d+)-/.exec(file) ?? []).map(Number);
  for (const loss of losses) assert.equal(loss.shard, shard);
  await checkRestored(data, { newest: older && lastBackup - 1, losses, intactBelow });

  assert.match((await adminAt(live, "backup", "--dir", dir)).text, /^complete:/m);
  await succeeds(restore());
  await checkRestored(data, {});
  return losses;
}

/// Returns the paths of the objects in `directory` that backup `number` has uploaded.
const objectsOf = (cluster, directory, number) =>
  readdirSync(join(cluster, directory))
    .filter(name => Number.parseInt(name, 10) === number)
    .map(name => join(cluster, directory, name));

test("a truncated log segment loses only its own and later changes", async () => {
  const losses = await runRound(cluster => {
    // A shard without uploads gets a segment and an index. The manifest has the hash of the index.
    const objects = convs.map(conv => objectsOf(cluster, `shard-${shardOf(conv)}`, 2)).find(all => all.length === 2);
    const manifest = readFileSync(objectsOf(cluster, "backups", 2)[0]);
    const segment = objects.find(file => !manifest.includes(file.slice(-64), "hex"));
    truncateSync(segment, 40);
    return segment;
  });
  assert.match(losses[0].what, /^the changes after .* UTC$/);
});

test("a second location makes up for a damaged one, in either order", async () => {
  const [one, two, data] = ["one", "two", "restored"].map(name => join(place, name));
  for (const [i, dir] of [one, two].entries()) {
    execFileSync("cp", ["-r", original, dir]);
    rmSync(join(dir, readdirSync(dir)[0], `shard-${shardOf(convs[i])}`), { recursive: true });
  }
  truncateSync(objectsOf(join(one, readdirSync(one)[0]), "backups", lastBackup)[0], 10);
  for (const [first, second] of [
    [one, two],
    [two, one],
  ]) {
    rmSync(data, { recursive: true, force: true });
    await succeeds(
      caucus("admin", "restore", "--from", first, "--from", second, "--data", data, ...signingKeyOf(live)),
    );
    await checkRestored(data, {});
  }
});

test("a bad sector in one location counts as damage, and another location makes up for it", async () => {
  const [dir, data] = ["one", "restored"].map(name => join(place, name));
  for (const old of [dir, data]) rmSync(old, { recursive: true, force: true });
  execFileSync("cp", ["-r", original, dir]);
  const disk = new FailingRead(join(place, "knob"));
  const [object] = objectsOf(join(dir, readdirSync(dir)[0]), `shard-${shardOf(convs[0])}`, lastBackup);
  disk.arm(object, 0);
  const args = ["admin", "restore", "--from", dir, "--from", original, "--data", data, ...signingKeyOf(live)];
  const [wrapper, ...rest] = disk.wrap;
  const text = await succeeds(runCli(wrapper, ...rest, join(dirname(binary), "caucus"), ...args));
  assert(disk.disarm());
  assert(text.includes(`${basename(object)} is damaged`), text);
  await checkRestored(data, {});
});

test("the uploaded files survive the loss of the control group", async () => {
  const losses = await runRound(cluster => {
    const directory = join(cluster, `shard-${controlGroup}`);
    rmSync(directory, { recursive: true });
    return join(directory, "1-");
  });
  assert.deepEqual(losses, [{ shard: controlGroup, what: "all its data" }]);
});

test("random damage is harmless or reported", async () => {
  const random = new Random();
  console.log(`seed ${random.seed}`);
  for (let round = 1; round <= Number(process.env.CAUCUS_TEST_ROUNDS ?? 2); ++round) {
    const losses = await runRound(cluster => {
      // The few files outside the shards would otherwise hardly ever be chosen.
      const directory = random.chance(0.25) ? random.pick(["backups", "erasures", `shard-${controlGroup}`]) : "";
      const { file, text } = damageRandomFile(join(cluster, directory), random);
      console.log(`round ${round}: ${text}`);
      return file;
    });
    console.log(`  reported: ${JSON.stringify(losses)}`);
  }
});
