// The two releases that ./dev check upgrade runs side by side.
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { binary } from "../../lib/node.mjs";

async function loadSdk(sources) {
  const sdkModule = file => import(pathToFileURL(join(sources, "clients/javascript", file)));
  return { ...(await sdkModule("caucus.js")), ...(await sdkModule("server.js")) };
}

async function load(name, sources, binaries) {
  return { name, caucusd: join(binaries, "caucusd"), caucus: join(binaries, "caucus"), sdk: await loadSdk(sources) };
}

const release = process.env.PREVIOUS_RELEASE ?? assert.fail("run this with ./dev check upgrade");

/// Each build has the paths of `caucusd` and `caucus`, and its JavaScript SDK module in `sdk`.
export const previous = await load("previous", release, join(release, "bin"));
export const current = await load("current", fileURLToPath(new URL("../../../..", import.meta.url)), dirname(binary));
