// Tests that this build opens the data directory and the backup of every release, and gives the
// same responses to that release's recorded requests. Also tests that the build reads and writes
// each release's export format.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { Importer } from "../lib/importer.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { replay } from "./exchanges.mjs";
import { expectExport, exportKinds, readExport, writeExports } from "./exports.mjs";
import * as rc1 from "./rc1.mjs";
import { releases } from "./releases.mjs";
import { dropTables, isTransient, missingRows } from "./rows.mjs";
import { signOn, startProvider } from "./sign_on.mjs";

const withProvider = await startProvider();
const work = tempDir();
const clocks = new WrongClocks();
after(() => {
  clocks.remove();
  rmSync(work, { recursive: true });
});

/// Unpacks an archive. Returns its session.json, and a function `path` that locates its files.
function unpack({ version, dir }, archive) {
  const folder = mkdtempSync(join(work, "release-"));
  execFileSync("tar", ["-C", folder, "-xf", join(dir, archive)]);
  const path = name => join(folder, name);
  const parse = version === rc1.version ? rc1.parseSession : JSON.parse;
  return { ...parse(readFileSync(path("session.json"))), version, path };
}

/// Sets the node's clock to the time at which the archive was written, so that nothing has expired.
const wrapOf = ({ nowMs }) => [...clocks.wrap("release", nowMs - Date.now()), ...withProvider];

async function start(t, session, folder) {
  const node = await Node.start({ data: session.path(folder), args: session.args, wrap: wrapOf(session) });
  t.after(() => node.remove());
  return node;
}

async function expectAnswers(node, { version, nowMs, operator, exchanges }, more = []) {
  const operate = (method, route, answer) => ({
    token: operator,
    method,
    path: `/api/v1/admin/${route}`,
    status: 200,
    answer,
  });
  for (const exchange of [...exchanges, ...more]) await replay(node, exchange);
  assert.equal((await signOn(node, nowMs)).user, "sam");
  await replay(node, operate("POST", "upgrade/finish", {}));
  await replay(node, operate("GET", "cluster", { jobs: [] }));
  if (version === rc1.version) await rc1.expectEarlierLogins(node, exchanges);
}

for (const release of releases) {
  const { version, dir } = release;
  const session = unpack(release, "data.tar.xz");
  const { path } = session;
  const crashes = Object.keys(session.crashes);
  const formats = readFileSync(join(dir, "formats.txt"), "utf8");
  const releasedVersion = Number([...formats.matchAll(/^\[version (\d+)\]/gm)].at(-1)[1]);

  test(`the data of ${version} has every kind of row`, () => {
    const missing = crashes.map(name => missingRows(path(name), formats));
    assert.deepEqual(
      missing[0].filter(kind => missing.every(kinds => kinds.includes(kind))),
      [],
    );
  });

  test(`the backup of ${version} is restored, with every kind of persistent row`, async t => {
    for (const words of [
      ["backup", "verify"],
      ["restore", "--data", path("restored")],
    ]) {
      const { code, text } = await caucus("admin", ...words, "--from", path("backup"));
      assert.equal(code, 0, text);
    }
    // Node and shard placement records may be missing, because a restore creates a new cluster.
    assert.deepEqual(
      missingRows(path("restored"), formats).filter(
        kind => !isTransient(kind) && !/^node_table|^data_table (control|node|placement)$/.test(kind),
      ),
      [],
    );
    copyFileSync(path(`${crashes[0]}/token.key`), path("restored/token.key"));
    const startNode = () => start(t, session, "restored");
    // A restore must not raise the cluster version. That is left to `caucus admin upgrade finish`.
    await expectAnswers(
      await (version === rc1.version ? rc1.hideSecrets(path("restored"), session, startNode) : startNode()),
      session,
      [
        {
          token: session.operator,
          method: "GET",
          path: "/api/v1/admin/cluster",
          status: 200,
          answer: { cluster_version: Math.max(releasedVersion, rc1.restoredClusterVersion) },
        },
      ],
    );
  });

  for (const name of crashes)
    test(`the folder ${name} of ${version} opens, and its interrupted work is finished`, async t =>
      expectAnswers(await start(t, session, name), session, session.crashes[name]));

  test(`the log entries of ${version} are applied with the same result`, async t => {
    const logs = unpack(release, "logs.tar.xz");
    dropTables(logs.path("data"));
    await expectAnswers(await start(t, logs, "data"), logs);
  });

  if (version === rc1.version) continue; // rc.1's archives have no export

  test(`exports of the data of ${version} contain everything that the release exported`, async t => {
    const logs = unpack(release, "logs.tar.xz");
    const folder = mkdtempSync(join(work, "exports-"));
    await writeExports(await start(t, logs, "data"), logs.key, folder);
    for (const name in exportKinds) expectExport(join(folder, name), readExport(logs.path(name)));
  });

  test(`an import of the export of ${version} brings all of it`, async t => {
    const logs = unpack(release, "logs.tar.xz");
    const target = await Importer.start({ wrap: wrapOf(logs) });
    t.after(() => target.remove());
    const { code, text } = await target.run("caucus", logs.path("export"));
    assert.equal(code, 0, text);
    const folder = mkdtempSync(join(work, "exports-"));
    await writeExports(target.node, target.key, folder);
    const released = readExport(logs.path("export"));
    for (const row of Object.values(released).flat()) if (row.stream === "open") row.stream = "failed"; // an import marks unfinished streams as failed
    expectExport(join(folder, "export"), released);
  });
}
