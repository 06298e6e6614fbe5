// Times an operator's tasks on three loaded nodes with a long history, and verifies that nothing is lost.
// scripts/bench/operations.sh runs it.
//
// Usage: node operations.mjs RESULTS MESSAGES
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "../tests/process/lib/client.mjs";
import { Cluster } from "../tests/process/lib/cluster.mjs";
import { preload } from "../tests/process/lib/faults/preload.mjs";
import { tempDir } from "../tests/process/lib/node.mjs";
import { LongHistory, sentence } from "../tests/process/lib/traffic/long_history.mjs";
import { Traffic } from "../tests/process/lib/traffic/traffic.mjs";
import { parallel, until } from "../tests/process/lib/wait.mjs";
import { UNLIMITED } from "./generator.mjs";
import {
  SLOW,
  admin,
  adminPeakMemory,
  bytesWritten,
  directoryBytes,
  isIndexed,
  megabytes,
  peakMemory,
} from "./node_usage.mjs";
import { sized } from "./smoke.mjs";

const [results, messages] = process.argv.slice(2);
const MEMORY_LIMIT = 2 ** 31;
const ERASED_USER = "leaver";

const cluster = new Cluster();
const restored = new Cluster();
const backups = tempDir();
const report = {};

// Each node sizes its caches as in a container with this memory limit.
const wrap = ["env", `TEST_MEMORY_MIB=${MEMORY_LIMIT / 2 ** 20}`, `LD_PRELOAD=${preload("small_memory")}`];
const launch = (into, options) => into.launch({ args: UNLIMITED, wrap, ...options });
const indexed = nodes => Promise.all(nodes.map(node => until("the search index", () => isIndexed(node), SLOW)));

/// Runs one step. Fails if a node has died, or has ever exceeded the memory limit.
async function step(name, work) {
  const began = Date.now();
  const details = await work();
  const nodes = [...cluster.nodes, ...restored.nodes];
  for (const node of nodes) assert(node.alive, `a node died during "${name}":\n${node.said.slice(-2000)}`);
  const memory = Math.max(...nodes.map(peakMemory));
  report[name] = {
    seconds: Math.round((Date.now() - began) / 1000),
    "peak memory so far, MB": megabytes(memory),
    ...details,
  };
  console.log(name, report[name]);
  assert(memory < MEMORY_LIMIT, "a node exceeded the memory limit");
}

/// Lets the user who is erased later write 1,000 messages in 20 groups. Returns [{ conv, seq }].
async function writeAsErasedUser(history) {
  const client = await Client.open(cluster.nodes[0], history.service);
  await client.ask("user.put", { user: ERASED_USER });
  const sent = await parallel(history.groups.slice(0, 20), 20, async ({ conv }) => {
    await client.ask("conv.put", { conv, members: [ERASED_USER] });
    return parallel(Array(50).fill(), 1, async () => ({
      conv,
      ...(await client.send(conv, sentence(), { as: ERASED_USER })),
    }));
  });
  client.terminate();
  return sent.flat();
}

async function eraseUser(history, sent) {
  const rowsRead = async () =>
    (await Promise.all(cluster.nodes.map(node => node.counters("rows_read")))).reduce((sum, [rows]) => sum + rows, 0);
  const before = await rowsRead();
  const client = await Client.open(cluster.nodes[0], history.service);
  await client.ask("user.remove", { user: ERASED_USER, messages: "erase" });
  await until(
    "the erasure",
    async () => {
      const { removal } = await client.ask("user.info", { user: ERASED_USER });
      return removal.done === removal.total;
    },
    SLOW,
  );
  const rows = (await rowsRead()) - before;
  for (const { conv, seq } of sent) {
    const page = await client.ask("msg.history", { conv, before: seq + 1, limit: 1, linearizable: true });
    assert(!page.messages.some(message => message.seq === seq && message.body?.text), `${conv} ${seq} was not erased`);
  }
  client.terminate();
  return { "rows read by all nodes": rows };
}

async function replaceNode(dead) {
  await dead.kill();
  cluster.forget(dead);
  const node = await launch(cluster);
  await node.ready(SLOW.ms);
  await cluster.operate(dead.number, "remove");
  await cluster.settled(SLOW);
}

let traffic;
try {
  const first = await launch(cluster, { begins: true });
  await first.ready();
  const history = await LongHistory.create(first, sized(10_000, 100));
  const erased = await writeAsErasedUser(history);
  await step(`send ${messages} messages to one node`, () => history.growTo(first, messages));

  traffic = await Traffic.begin(cluster, { users: 3, pause: 250, patience: 10_000 });
  await step("grow to three nodes", async () => {
    await launch(cluster);
    await launch(cluster);
    await cluster.ready(SLOW.ms);
    await cluster.settled(SLOW);
  });
  await step("replace a node after kill -9", () => replaceNode(cluster.nodes[1]));
  const replacement = cluster.nodes.at(-1);
  await step("finish the new nodes' search indexes", async () => {
    await indexed(cluster.nodes);
    return {
      "the new node wrote, MB": megabytes(bytesWritten(replacement)),
      "its data directory, MB": megabytes(directoryBytes(replacement.data)),
    };
  });
  await step("take a full backup", async () => {
    await admin("backup", "--data", replacement.data, "--dir", backups);
    return { "uploaded, MB": megabytes(directoryBytes(backups)) };
  });
  await step("restore it to a new node", async () => {
    const data = join(tempDir(), "restored");
    const key = join(cluster.nodes.find(node => node.alive).data, "token.key");
    const memory = await adminPeakMemory("restore", "--from", backups, "--data", data, "--signing-key-file", key);
    assert(memory < MEMORY_LIMIT, "the restore exceeded the memory limit");
    await (await launch(restored, { data })).ready(SLOW.ms);
    return { "the command's peak memory, MB": megabytes(memory) };
  });
  await step("read every message from the restored node", () => history.verify(restored.nodes[0]));
  await restored.nodes.pop().remove();
  const purge = async () => void (await admin("purge", "--data", first.data));
  await step("purge", purge);
  await step("erase a user", () => eraseUser(history, erased));
  await step("purge after the erasure", purge);
  console.log(`Load during these steps: ${await traffic.end(cluster)}`);
  await step("read every message from the replacement node", () => history.verify(replacement));
  writeFileSync(join(results, "operations.json"), JSON.stringify(report));
} finally {
  await traffic?.close();
  await Promise.all([cluster.remove(), restored.remove()]);
}
