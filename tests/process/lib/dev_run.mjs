// Starts a node through the script behind `./dev run`, without its build step.
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { binary, Node, tempDir } from "./node.mjs";

const scripts = fileURLToPath(new URL("../../../scripts", import.meta.url));

/// Returns a `Node` that ends with the test `t`. To restart it as a plain caucusd, clear its `wrap`.
export async function startDevRun(t, options = {}) {
  const root = tempDir();
  mkdirSync(join(root, "build"));
  symlinkSync(resolve(dirname(binary)), join(root, "build/release"));
  const script = '. "$0/lib.sh"; root=$1 preset=release; shift 2; build_preset() { :; }; . "$0/commands/run.sh"';
  const node = await Node.start({ ...options, bare: true, wrap: ["bash", "-euc", script, scripts, root] });
  t.after(() => node.remove().finally(() => rmSync(root, { recursive: true })));
  return node;
}
