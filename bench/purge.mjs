// Measures the bytes that a node writes to purge one edit, with MESSAGES stored messages
// and with ten times as many. scripts/bench/purge.sh runs it.
//
// Usage: node purge.mjs RESULTS MESSAGES
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { adminAt } from "../tests/process/lib/caucus.mjs";
import { Client } from "../tests/process/lib/client.mjs";
import { makeKey } from "../tests/process/lib/feed.mjs";
import { Node } from "../tests/process/lib/node.mjs";
import { parallel, rest, until } from "../tests/process/lib/wait.mjs";

const [results, smallest] = process.argv.slice(2);
const conv = "a:history";
const range = (length, make) => Array.from({ length }, (_, i) => make(i));
const wordAt = rank => ((rank * 2654435761) % 36 ** 5).toString(36);
/// Returns ten random words from a vocabulary of 22,000, with Zipf-distributed frequencies.
const sentence = () => range(10, () => wordAt(Math.floor(Math.exp(10 * Math.random())))).join(" ");
const written = ({ pid }) => Number(/wchar: (\d+)/.exec(readFileSync(`/proc/${pid}/io`))[1]);

/// Returns the megabytes written by each of four purges of deleted text. The first one also moves the new history out
/// of RocksDB's memtables and level 0.
async function measure(node, count) {
  const client = await Client.open(node, { user: "shop", token: await makeKey(node, "shop") });
  await client.ask("conv.put", { conv });
  const targets = [];
  for (let quarter = 0; quarter < 4; ++quarter) {
    targets.push(await client.send(conv, sentence()));
    await parallel(
      range(count / 200, i => i),
      8,
      batch =>
        client.ask("msg.import", {
          conv,
          messages: range(50, i => ({
            from: "ann",
            ts: Date.now(),
            cid: `${quarter}-${batch}-${i}`,
            body: { text: sentence() },
          })),
        }),
    );
  }
  await rest(1100); // wait for the search indexer's next pass
  await until("the index", async () => /^caucus_search_shards_behind 0$/m.test(await node.metrics()), {
    ms: 3600e3,
    pause: 500,
  });
  return parallel(targets, 1, async ({ seq }) => {
    const before = written(node);
    await client.ask("msg.edit", { conv, seq, body: { text: sentence() } });
    const { code, text } = await adminAt(node, "purge");
    assert.equal(code, 0, text);
    return Math.round((written(node) - before) / 1e5) / 10;
  });
}

const report = {};
for (const count of [Number(smallest), 10 * smallest]) {
  const node = await Node.start();
  report[count] = await measure(node, count).finally(() => node.remove());
  console.log(`${count} messages, MB for each purge:`, ...report[count]);
}
writeFileSync(join(results, "purge.json"), JSON.stringify(report));
