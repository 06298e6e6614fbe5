// Counts what a user of `caucus load --scenario day` costs per minute.
import assert from "node:assert/strict";
import { rest } from "../wait.mjs";
import { Usage, totalOf } from "./usage.mjs";

/// The limits per user and minute hold for one node with this many users. Fewer users share fewer log syncs.
export const DAY_USERS = 900;
export const DAY_LIMITS = { "client commands": 28, "rows read": 200, "actor messages": 320, "log syncs": 2 };

/// Runs the scenario for `seconds` of simulated time. Returns the generator's `report`, the nodes' `usage`, and the
/// `counts` and `commands` per user and simulated minute. Uses only options that the generator of 1.0.0 has.
export async function countDay(generator, { users, seconds, speed = 1 }) {
  // The load continues for another second, so that the counts exclude the disconnects.
  const load = generator.start(
    "--scenario",
    "day",
    "--users",
    users,
    "--speed",
    speed,
    "--seconds",
    seconds / speed + 1,
  );
  await load.begun;
  await rest(1000 / speed); // until the first users have finished typing
  const before = await Usage.of(generator.nodes);
  await rest((1000 * seconds) / speed);
  const usage = (await Usage.of(generator.nodes)).since(before);
  const report = (await load.report) ?? assert.fail("the users failed to connect");
  const minutes = (users * usage.seconds * speed) / 60;
  const commands = usage.series("caucus_command_duration_seconds_count").map(([op, count]) => [op, count / minutes]);
  const counts = {
    "client commands": totalOf(commands),
    "rows read": usage.get("caucus_rows_read_total") / minutes,
    "row cache hits": (usage.get("caucus_row_cache_hits_total") || 0) / minutes,
    "actor messages": usage.get("caf_system_processed_messages_total") / minutes,
    "log syncs": usage.get("caucus_log_writer_entries_per_batch_count") / minutes,
    "Raft entries": usage.get("caucus_log_writer_entries_per_batch_sum") / minutes,
    "node CPU, ms": (1000 * usage.cpuSeconds) / minutes,
  };
  return { report, usage, counts, commands };
}
