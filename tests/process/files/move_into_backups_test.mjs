// Tests that uploads cannot be moved to where backups expire.
import assert from "node:assert/strict";
import { readdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { succeeds } from "./album.mjs";

test("`files move` rejects a directory inside a cluster's backups", async t => {
  const place = tempDir();
  const node = await Node.start({ data: join(place, "data"), defaultBackups: true });
  t.after(() => node.remove().finally(() => rmSync(place, { recursive: true })));
  await succeeds(adminAt(node, "backup"));
  const backups = `${node.data}-backups`;
  const name = readdirSync(backups).find(entry => entry.startsWith("cluster-"));
  const own = join(backups, name);
  symlinkSync(own, join(place, "link"));
  for (const target of [own, `${own}/`, join(own, "a/b"), join(own, "backups"), join(place, "link/files")]) {
    const { code, text } = await adminAt(node, "files", "move", target);
    assert.equal(code, 1, text);
    assert.match(text, /would be deleted with a cluster's expired backups/);
  }
  await succeeds(adminAt(node, "files", "move", join(place, "cluster-1")));
});
