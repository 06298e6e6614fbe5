// Measures the resources of a node's process, and runs long admin commands. Linux only.
import { execFile, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { binary } from "../tests/process/lib/node.mjs";
import { rest, until } from "../tests/process/lib/wait.mjs";
import { sized } from "./smoke.mjs";

/// Options for `until`, for steps that take minutes on a large store.
export const SLOW = { ms: 3600e3, pause: 500 };

export const megabytes = bytes => Math.round(bytes / 1e5) / 10;
export const directoryBytes = dir => parseInt(spawnSync("du", ["-sb", dir]).stdout, 10);
/// The bytes that the process has written to files since it started.
export const bytesWritten = ({ pid }) => Number(/wchar: (\d+)/.exec(readFileSync(`/proc/${pid}/io`))[1]);
/// The highest resident memory since the process started, in bytes.
export const peakMemory = ({ pid }) => 1024 * /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`))[1];

export const isIndexed = async node => /^caucus_search_shards_behind 0$/m.test(await node.metrics());

/// Waits until compactions and indexing have stopped writing.
export const atRest = node =>
  until(
    "the node to stop writing",
    async () => {
      const before = bytesWritten(node);
      await rest(sized(6000, 200));
      return bytesWritten(node) - before < 100e3 && isIndexed(node);
    },
    SLOW,
  );

/// Runs `caucus admin` without a time limit, and rejects if it fails.
export const admin = (...args) => promisify(execFile)(join(dirname(binary), "caucus"), ["admin", ...args]);

/// Like `admin`, but returns the command's peak resident memory in bytes. May miss a peak in the last 20 ms.
export async function adminPeakMemory(...args) {
  const command = admin(...args);
  let peak = 0;
  const timer = setInterval(() => {
    try {
      peak = peakMemory(command.child);
    } catch {
      // The command has just exited.
    }
  }, 20);
  await command.finally(() => clearInterval(timer));
  return peak;
}
