// Measures what a purge writes after one day of a year's history has expired. scripts/bench/expiry.sh runs it.
//
// Usage: node expiry.mjs RESULTS MESSAGES GROUPS...
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { addKey } from "../tests/process/lib/back_end.mjs";
import { Client } from "../tests/process/lib/client.mjs";
import { Node } from "../tests/process/lib/node.mjs";
import { sentence } from "../tests/process/lib/traffic/long_history.mjs";
import { parallel, until } from "../tests/process/lib/wait.mjs";
import { UNLIMITED } from "./generator.mjs";
import { SLOW, admin, atRest, bytesWritten, directoryBytes, megabytes } from "./node_usage.mjs";

const DAYS = 365;
const DAY_MS = 86_400_000;
const IMPORT_MAX = 64;

const [results, messages, ...groupCounts] = process.argv.slice(2);

/**
 * Gives each group the same number of messages, at random times of the past year.
 * @param {Client} client
 * @param {number} groups
 * @returns {Promise<{ conv: string, times: number[] }[]>}
 */
async function importYear(client, groups) {
  const now = Date.now();
  const history = Array.from({ length: groups }, (_, i) => ({
    conv: `a:group-${i}`,
    times: Array.from({ length: Number(messages) / groups }, () =>
      Math.floor(now - Math.random() * DAYS * DAY_MS),
    ).sort((a, b) => a - b),
  }));
  await client.ask("user.put", { user: "author" });
  await parallel(history, 4, async (/** @type {(typeof history)[0]} */ { conv, times }) => {
    await client.ask("conv.put", { conv });
    for (let i = 0; i < times.length; i += IMPORT_MAX) {
      const batch = times
        .slice(i, i + IMPORT_MAX)
        .map((ts, j) => ({ from: "author", ts, cid: `m${i + j}`, body: { text: sentence() } }));
      await client.ask("msg.import", { conv, messages: batch });
    }
  });
  return history;
}

/** @param {number} groups */
async function measure(groups) {
  // An old history has left the event feed.
  const node = /** @type {Node & { data: string }} */ (
    await Node.start({ args: [...UNLIMITED, "--feed-days", "0", "--trust-clock"] })
  );
  try {
    const client = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
    const history = await importYear(client, groups);
    await admin("purge", "--data", node.data);
    await atRest(node);
    const [stored, before] = [directoryBytes(node.data), bytesWritten(node)];
    const cutoff = Date.now() - (DAYS - 1) * DAY_MS;
    await admin("settings", "keep-messages", `${DAYS - 1}d`, "--yes", "--data", node.data);
    let expired = 0;
    for (const { conv, times } of history) {
      const count = times.filter(ts => ts < cutoff).length;
      expired += count;
      if (count > 0) await until(conv, async () => (await client.ask("conv.info", { conv })).first_seq > count, SLOW);
    }
    client.terminate();
    await admin("purge", "--data", node.data);
    await atRest(node);
    const [written, expiredBytes] = [bytesWritten(node) - before, (stored * expired) / Number(messages)];
    return {
      groups,
      "stored, MB": megabytes(stored),
      "expired, MB": megabytes(expiredBytes),
      "written, MB": megabytes(written),
      "written / expired": Math.round(written / expiredBytes),
    };
  } finally {
    await node.remove();
  }
}

const report = [];
for (const groups of groupCounts) {
  console.log(`Importing ${messages} messages into ${groups} groups`);
  report.push(await measure(Number(groups)));
}
console.table(report);
writeFileSync(join(results, "expiry.json"), JSON.stringify(report));
