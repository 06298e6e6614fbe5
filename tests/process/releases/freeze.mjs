// ./dev freeze: writes the archives of a release (tests/releases/README.md).
// Usage: freeze.mjs DIRECTORY
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { adminAt } from "../lib/caucus.mjs";
import { readText } from "../lib/contract/contract_files.mjs";
import { SlowDisks } from "../lib/faults/slow_disk.mjs";
import { Node, run, tempDir } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { rest, until } from "../lib/wait.mjs";
import { WebSites, article } from "../lib/web_sites.mjs";
import { pack } from "./archives.mjs";
import { checkFields, checkUserFields, exportKinds, readExport, writeExports } from "./exports.mjs";
import { isTransient, kindsOfRows, missingRows } from "./rows.mjs";
import { startProvider } from "./sso.mjs";
import { Story, storyOptions } from "./story.mjs";

const release = process.argv[2];
const formats = readText("tests/formats.txt");

/// Repeatedly pauses the node and inspects its database, until `isDone(missing)` is true. `missing` lists the row types
/// that the database lacks. Between pauses, the node runs for much less time than one slowed fsync, so no short-lived
/// row is missed.
function watchRows(node, what, isDone) {
  return until(
    what,
    () => {
      process.kill(node.pid, "SIGSTOP");
      const done = isDone(missingRows(node.data, formats));
      process.kill(node.pid, "SIGCONT");
      return done;
    },
    { pause: 300 },
  );
}

/// Enables the event feed once the database has a `feed_bounds` row, which records the range of
/// retained events. The node writes that row only after days, or while the feed is disabled.
async function switchFeedOn(node) {
  await watchRows(node, "the feed's bounds", missing => !missing.includes("data_table feed_bounds"));
  await node.kill();
  node.args = [...storyOptions.args, "--feed-days", "7"]; // enables the feed by overriding the stored setting of 0 days
  await node.up();
}

/// Takes a crash-consistent copy of the data directory whenever it contains a type of database row that no earlier copy
/// has. Returns requests and expected responses for each copy. They verify that a node started from the copy finishes
/// the interrupted work.
async function catchWork(node, story) {
  await watchRows(node, "an empty outbox", missing => missing.includes("data_table outbox"));
  let wanted = kindsOfRows(formats)
    .map(({ kind }) => kind)
    .filter(isTransient);
  // Send a message before slowing the disk. This reserves a range of message ids, so that the following
  // commands get ids without waiting for a slow fsync.
  await story.sendMessage();
  disks.slow("disk", 2000);
  const afterWork = story.startWork();
  await rest(1000);
  const crashes = {};
  await watchRows(
    node,
    () => `story.mjs to write these rows: ${wanted}`,
    missing => {
      if (wanted.some(kind => !missing.includes(kind))) {
        const name = `crash-${Object.keys(crashes).length + 1}`;
        execFileSync("cp", ["-a", node.data, join(node.data, "..", name)]);
        crashes[name] = [...afterWork];
        wanted = wanted.filter(kind => missing.includes(kind));
      }
      return wanted.length === 0;
    },
  );
  return crashes;
}

/// Kills the node, and archives `directories`, which are siblings of its data directory.
async function writeArchive(name, node, directories, session) {
  await node.kill();
  pack(join(release, name), dirname(node.data), directories, {
    nowMs: Date.now(),
    args: storyOptions.args,
    operator: adminToken(node),
    ...session,
  });
}

/// Writes a full backup, and enough incremental ones to exceed `limits::backup_inline_segments_max`. Returns requests
/// and expected responses that depend on each backup.
async function writeBackups(node, story) {
  const exchanges = [];
  for (let i = 0; i < 66; ++i) {
    exchanges.push(await story.addNote(`backup-${i}`));
    const { code, text } = await adminAt(node, "backup", "--dir", join(node.data, "../backup"));
    assert.equal(code, 0, text);
  }
  return exchanges;
}

async function freezeRows(node) {
  await switchFeedOn(node);
  const story = new Story(node);
  const exchanges = await story.tell({ purges: true });
  let lacking;
  await watchRows(
    node,
    () => `story.mjs to write these rows: ${lacking}`,
    missing => (lacking = missing.filter(kind => !isTransient(kind))).length === 0,
  );
  exchanges.push(...(await writeBackups(node, story)));
  await story.prepareWork();
  const crashes = await catchWork(node, story);
  await writeArchive("data.tar.xz", node, ["backup", ...Object.keys(crashes)], { exchanges, crashes });
}

/// Writes the test data, but skips the purge of deleted data, which would empty the Raft logs.
async function freezeLogs(node) {
  const story = new Story(node);
  const exchanges = await story.tell({ purges: false });
  const directory = dirname(node.data);
  await writeExports(node, story.key, directory);
  checkFields(readExport(join(directory, "export")));
  checkUserFields(readExport(join(directory, "export_of_ann")));
  await writeArchive("logs.tar.xz", node, ["data", ...Object.keys(exportKinds)], { exchanges, key: story.key });
}

async function withNode(options, freeze) {
  const work = tempDir();
  const node = await Node.start({ data: join(work, "data"), ...options });
  try {
    await freeze(node);
  } finally {
    await node.kill();
    rmSync(work, { recursive: true });
  }
}

assert.equal((await run(["--version"])).stdout, `caucusd ${basename(release)}\n`);
const sites = await WebSites.start();
sites.pages["/"] = article({ title: "News", description: "Of today" });
const withServers = [...(await startProvider()), ...sites.wrap];
const disks = new SlowDisks();
try {
  await withNode({ wrap: withServers, ...storyOptions }, freezeLogs);
  await withNode({ wrap: [...disks.wrap("disk"), ...withServers], args: ["--feed-days", "0"] }, freezeRows);
} finally {
  disks.remove();
}
