// Tests that this build rejects the data directories and backups of releases before the previous
// one, names the steps to upgrade them, and changes no file.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { freePort, run, tempDir } from "../lib/node.mjs";
import { unpack } from "./archives.mjs";
import { isCandidate, previousVersion, releases } from "./releases.mjs";

const work = tempDir();
after(() => rmSync(work, { recursive: true }));

/// Returns every path under `dir`, with the hash of each file.
const contentsOf = dir =>
  readdirSync(dir, { recursive: true })
    .sort()
    .map(name => join(dir, name))
    .map(path => [path, statSync(path).isFile() && createHash("sha256").update(readFileSync(path)).digest("hex")]);

for (const { version, dir, clusterVersion } of releases.filter(one => one.clusterVersion < previousVersion)) {
  const data = unpack(join(dir, "data.tar.xz"), work);
  const logs = unpack(join(dir, "logs.tar.xz"), work);

  function expectRejection({ code, stderr, text = stderr }) {
    assert.notEqual(code, 0, text);
    for (const words of [`cluster version ${clusterVersion}`, "Caucus 1.1", "caucus admin upgrade finish"])
      assert(text.includes(words), text);
  }

  test(`the data directories of ${version} are rejected, and stay unchanged`, async () => {
    const recovered = data.path("recovered");
    for (const path of [...Object.keys(data.crashes).map(data.path), logs.path("data")]) {
      const before = contentsOf(path);
      expectRejection(await run(["--data", path, "--listen", `127.0.0.1:${await freePort()}`]));
      expectRejection(await run(["--data", path, "--repair"]));
      expectRejection(await run(["--data", path, "--check-config"]));
      expectRejection(await caucus("admin", "recover", "--yes", "--survivor", path, "--data", recovered));
      assert.deepEqual(contentsOf(path), before);
    }
    assert(!existsSync(recovered));
  });

  test(`the backup of ${version} is rejected, and stays unchanged`, async () => {
    const [backup, restored] = ["backup", "restored"].map(data.path);
    const before = contentsOf(backup);
    expectRejection(await caucus("admin", "backup", "verify", "--from", backup));
    expectRejection(await caucus("admin", "restore", "--from", backup, "--data", restored));
    assert.deepEqual(contentsOf(backup), before);
    assert(!existsSync(restored));
  });

  // rc.1 wrote plain database copies, which have no list.
  if (!isCandidate(version))
    test(`the backup list says which release restores the backup of ${version}`, async () => {
      const { text } = await caucus("admin", "backup", "list", "--from", data.path("backup"));
      assert.match(text, /, needs Caucus 1\.1$/m);
    });
}
