// Rolls a single node back, as the restore of a VM snapshot does.
import { cpSync, renameSync, rmSync } from "node:fs";

/// Copies the node's data directory, and returns a function that restores the copy. Both steps
/// restart the node.
export async function snapshot(node) {
  const { data } = node;
  await node.kill();
  cpSync(data, `${data}.copy`, { recursive: true });
  await node.up();
  return async () => {
    await node.kill();
    rmSync(data, { recursive: true });
    renameSync(`${data}.copy`, data);
    await node.up();
  };
}
