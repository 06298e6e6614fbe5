// Reads and writes the archives in tests/releases/.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as rc1 from "./rc1.mjs";

/// Unpacks an archive into a new directory in `work`. Returns its session.json, and a function `path` that locates
/// its files.
export function unpack(archive, work) {
  const dir = mkdtempSync(join(work, "release-"));
  execFileSync("tar", ["-C", dir, "-xf", archive]);
  const path = name => join(dir, name);
  const parse = archive.includes(`releases/${rc1.version}/`) ? rc1.parseSession : JSON.parse;
  return { ...parse(readFileSync(path("session.json"))), path };
}

/// Archives `session` as session.json, and the subdirectories `names` of `dir`.
export function pack(archive, dir, names, session) {
  writeFileSync(join(dir, "session.json"), JSON.stringify(session, null, 1));
  const options = ["--owner=0", "--group=0", "--sort=name", "--hard-dereference"];
  execFileSync("tar", ["-C", dir, ...options, "-cJf", archive, "session.json", ...names]);
}
