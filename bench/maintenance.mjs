// Measures what purges and backups cost after a small change, while one node's history grows.
// scripts/bench/maintenance.sh runs it.
//
// Usage: node maintenance.mjs RESULTS MESSAGES...
import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "../tests/process/lib/client.mjs";
import { Node, tempDir } from "../tests/process/lib/node.mjs";
import { LongHistory, sentence } from "../tests/process/lib/traffic/long_history.mjs";
import { parallel } from "../tests/process/lib/wait.mjs";
import { UNLIMITED } from "./generator.mjs";
import { admin, atRest, bytesWritten, directoryBytes, megabytes } from "./node_usage.mjs";
import { sized } from "./smoke.mjs";

const [results, ...sizes] = process.argv.slice(2);
const [GROUPS, SENDS, EDITS] = sized([10_000, 2000, 200], [100, 20, 2]);

const PURGE = "the next purge writes, MB";
const PURGE_AFTER_RESTART = "the purge writes after a restart, MB";
const PURGE_AFTER_KILL = "the purge writes after kill -9, MB";
const BACKUP = "the backup after a purge uploads, MB";
const LIMITS = { [PURGE]: 300, [PURGE_AFTER_RESTART]: 300, [PURGE_AFTER_KILL]: 300, [BACKUP]: 10 };

const backups = tempDir();
const node = await Node.start({ args: [...UNLIMITED, "--backup-to", backups, "--backup-interval", "1d"] });
const purge = () => admin("purge", "--data", node.data);

/// Returns the megabytes that the node writes for `work`, including the compactions that follow.
async function writtenBy(work, before = bytesWritten(node)) {
  await work();
  await atRest(node);
  return megabytes(bytesWritten(node) - before);
}

/// Runs `work`, takes a backup, and returns the megabytes uploaded. A purge may start a backup by itself,
/// so uploads during `work` count too.
async function uploadedAfter(work, ...options) {
  const [before] = await node.counters("backup_sent_bytes");
  await work();
  await admin("backup", "--data", node.data, ...options);
  return megabytes((await node.counters("backup_sent_bytes"))[0] - before);
}

async function askForEach(history, items, command) {
  const client = await Client.open(node, history.service);
  const inFlight = 4; // a connection's limit for history requests
  return parallel(items, inFlight, item => command(client, item)).finally(() => client.terminate());
}

/// Returns `count` evenly spaced items.
function sample(items, count) {
  const step = items.length / count;
  const first = randomInt(step);
  return items.filter((_, i) => i % step === first);
}

/// Sends SENDS messages to different groups, and returns EDITS of them.
async function sendNew(history) {
  const sent = await askForEach(history, sample(history.groups, SENDS), async (client, { conv, author }) => {
    const { seq } = await client.send(conv, sentence(), { as: author });
    return { conv, seq, as: author };
  });
  return sample(sent, EDITS);
}

/// Returns EDITS messages of any age.
const findOld = (history, size) =>
  askForEach(history, sample(history.groups, EDITS), async (client, { conv, author }) => {
    const { messages } = await client.ask("msg.history", { conv, before: 2 + randomInt(size / GROUPS) });
    return { conv, seq: messages.findLast(({ body }) => body?.text).seq, as: author };
  });

const edit = (history, messages) =>
  askForEach(history, messages, (client, message) =>
    client.ask("msg.edit", { ...message, body: { text: sentence() } }),
  );

async function measure(history, size) {
  const found = {};
  const uploads = [];
  const rowsRead = [];
  const editNew = async () => edit(history, await sendNew(history));
  const measurePurge = async (row, before) => {
    const [rows] = await node.counters("rows_read");
    uploads.push(await uploadedAfter(async () => (found[row] = await writtenBy(purge, before))));
    rowsRead.push((await node.counters("rows_read"))[0] - rows);
    console.log(`  ${row}: ${found[row]}; backup: ${uploads.at(-1)} MB; rows read: ${rowsRead.at(-1)}`);
  };

  found["growing the history wrote, MB"] = await writtenBy(() => history.growTo(node, size));
  await editNew();
  await uploadedAfter(async () => (found["the first purge after that wrote, MB"] = await writtenBy(purge)));
  found["data directory, MB"] = megabytes(directoryBytes(node.data));

  found["the sends and edits write, MB"] = await writtenBy(editNew);
  await measurePurge(PURGE);
  for (const [row, stop] of [
    [PURGE_AFTER_RESTART, () => node.stop()],
    [PURGE_AFTER_KILL, () => node.kill()],
  ]) {
    await editNew();
    await stop();
    await node.up();
    await measurePurge(row, 0); // also counts the start
  }
  found[BACKUP] = Math.max(...uploads);
  found["that purge and backup read, rows"] = Math.max(...rowsRead);

  await askForEach(history, await sendNew(history), (client, message) => client.ask("msg.delete", message));
  await measurePurge("the purge writes after deletions instead of edits, MB");
  await edit(history, await findOld(history, size));
  await measurePurge("the purge writes after edits of old messages, MB");

  const empty = tempDir();
  found["a full backup uploads, MB"] = await uploadedAfter(() => {}, "--dir", empty);
  rmSync(empty, { recursive: true });
  return found;
}

const report = {}; // row -> stored messages -> value
try {
  const history = await LongHistory.create(node, GROUPS);
  for (const size of sizes) {
    console.log(`Growing ${GROUPS} groups to ${size} messages, then sending ${SENDS} and editing ${EDITS} of those`);
    for (const [row, value] of Object.entries(await measure(history, size)))
      report[row] = { ...report[row], [size]: value };
    console.table(report);
    writeFileSync(join(results, "maintenance.json"), JSON.stringify(report));
  }
} finally {
  await node.remove();
  rmSync(backups, { recursive: true });
}
for (const [row, limit] of Object.entries(LIMITS))
  assert(Math.max(...Object.values(report[row])) <= limit, `${row}: more than ${limit}`);
