// The releases in tests/releases/.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";

const folder = fileURLToPath(new URL("../../releases/", import.meta.url));

/// [{ version, dir }]
export const releases = readdirSync(folder)
  .filter(name => /^\d/.test(name))
  .map(version => ({ version, dir: folder + version }));
assert(releases.length > 0);

/// For a release candidate, later versions must stay compatible only with its stored data.
export const isCandidate = version => version.includes("-rc.");
