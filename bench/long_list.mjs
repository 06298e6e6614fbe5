// Measures the lists of an account with very many conversations. scripts/bench/long_list.sh runs it.
//
// Usage: node long_list.mjs RESULTS CONVERSATIONS
import { randomInt, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { addKey } from "../tests/process/lib/back_end.mjs";
import { Client } from "../tests/process/lib/client.mjs";
import { Node } from "../tests/process/lib/node.mjs";
import { sentence } from "../tests/process/lib/traffic/long_history.mjs";
import { parallel, until } from "../tests/process/lib/wait.mjs";
import { UNLIMITED } from "./generator.mjs";
import { SLOW } from "./node_usage.mjs";

/** The messages between two requests. */
const NEWS = 10;

const [results, count] = process.argv.slice(2);
// The search indexer would read rows meanwhile.
const node = await Node.start({ args: [...UNLIMITED, "--search", "off"] });
const shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });

/** @type {(op: string, fields: object) => Promise<any>} */
const ask = (op, fields) => shop.ask(op, { as: "agent", ...fields });

/** @type {(conv: number, fields: object) => Promise<unknown>} */
const send = (conv, fields) =>
  ask("msg.send", { conv: `a:${conv}`, cid: randomUUID(), body: { text: sentence() }, ...fields });

/** @param {number} conv */
const reply = conv => send(conv, { as: "customer", reply_to: 1, thread_only: true, mentions: ["agent"] });

/**
 * @param {string} op
 * @param {object} fields
 */
async function measure(op, fields) {
  const readRows = async () => {
    const [read, cached] = await node.counters("rows_read", "row_cache_hits");
    return read + cached;
  };
  const [before, began] = [await readRows(), performance.now()];
  await ask(op, fields);
  const ms = Math.round(performance.now() - began);
  return `${(await readRows()) - before} rows, ${ms} ms`;
}

/** @type {Record<string, Record<string, string>>} */
const report = {};
try {
  console.log(`Creating ${count} conversations, each with a thread and a mention`);
  for (const user of ["agent", "customer"]) await shop.ask("user.put", { user, restricted: false });
  await parallel([...Array(Number(count)).keys()], 64, async (/** @type {number} */ conv) => {
    await shop.ask("conv.put", { conv: `a:${conv}`, members: ["agent", "customer"] });
    await send(conv, {});
    await reply(conv);
  });
  await until(
    "the lists",
    async () => /^caucus_backlog_age_seconds\{\w+="outbox"\} 0/m.test(await node.metrics()),
    SLOW,
  );
  for (const [op, fields] of Object.entries({
    "conv.list": { order: "recent" },
    "thread.list": {},
    "mention.list": {},
  })) {
    const first = await measure(op, { ...fields, limit: 20 });
    for (let i = 0; i < NEWS; ++i) await reply(randomInt(Number(count)));
    report[op] = { first, later: await measure(op, { ...fields, limit: 20 }) };
  }
  const { cursor } = await ask("conv.list", { order: "recent", limit: 20 });
  report["sync without news"] = { later: await measure("sync", { cursor }) };
} finally {
  shop.terminate();
  await node.remove();
}
console.table(report);
writeFileSync(join(results, "long_list.json"), JSON.stringify(report));
