// Damages a random file in the database of one of three nodes. The damage must be harmless or reported,
// no node may serve wrong data, and replacing the node as advised must lose nothing.
// CAUCUS_TEST_DAMAGE_ROUNDS sets the number of damaged files.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster, moveMs } from "../lib/cluster.mjs";
import { damageRandomFile, replaceNode, scrub } from "../lib/damage.mjs";
import { allThreadsStopped } from "../lib/faults/pause.mjs";
import { readAll } from "../lib/log.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { until } from "../lib/wait.mjs";

const rounds = Number(process.env.CAUCUS_TEST_DAMAGE_ROUNDS ?? 2);
const advice = /move its data directory aside/;

test("damage to a database file is harmless or reported", async t => {
  const random = new Random();
  t.diagnostic(`CAUCUS_TEST_SEED=${random.seed}`);
  const cluster = await Cluster.start(3);
  t.after(() => cluster.remove());
  const [ann] = await cluster.nodes[0].accounts("ann");
  const sent = new Map(); // the texts of each conversation

  async function asAnn(node, work) {
    const client = await Client.open(node, ann);
    try {
      return await work(client);
    } finally {
      client.terminate();
    }
  }

  const write = node =>
    asAnn(node, async client => {
      const { conv } = await client.ask("conv.create", { kind: "group", title: "t", members: [] });
      sent.set(
        conv,
        Array.from({ length: 5 }, () => `${random.next()} `.repeat(50)),
      );
      for (const text of sent.get(conv)) await client.send(conv, text);
    });

  /// Returns false if a read has failed. Asserts that all other reads are correct.
  async function readsAll(node) {
    const found = await asAnn(node, async client => {
      const logs = new Map();
      for (const conv of sent.keys()) {
        await client.ask("msg.history", { conv, limit: 1, linearizable: true });
        logs.set(conv, await readAll(client, conv));
      }
      return logs;
    }).catch(error => (error instanceof assert.AssertionError ? Promise.reject(error) : null));
    for (const [conv, log] of found ?? [])
      assert.deepEqual(
        log.inOrder().map(message => message.body.text),
        sent.get(conv),
      );
    return found !== null;
  }

  /// Returns how the operator learns of the damage, or undefined if all is intact.
  async function findReport(victim) {
    const [other] = cluster.others(victim);
    for (const deadline = Date.now() + moveMs; ; ) {
      await until("the node to be ready or to exit", async () => !victim.alive || (await victim.isReady()));
      if (!victim.alive)
        return (await victim.prints(/follow the steps of 'caucus admin status'/)) && "the node has exited";
      await readsAll(victim);
      const { code, text } = await adminAt(other, "scrub");
      if (code === 0) return undefined;
      assert(Date.now() < deadline, `no scrub has finished: ${text}`);
      if (code !== 1 || !victim.alive) continue;
      assert.match(text, new RegExp(`node ${victim.number}: DAMAGED: the database is corrupt`));
      await until("the advice", async () => advice.test((await adminAt(other, "status")).text) || !victim.alive);
      return "the scrub has failed";
    }
  }

  for (let round = 0; round < rounds; ++round) {
    const victim = random.pick(cluster.nodes);
    // Each restart turns the write-ahead log into SST files.
    for (let restarts = random.below(3); ; --restarts) {
      await write(victim);
      if (restarts === 0) break;
      await victim.kill();
      await victim.up();
    }
    const isRunning = random.chance(0.5);
    if (isRunning) process.kill(victim.pid, "SIGSTOP");
    await (isRunning ? allThreadsStopped(victim) : victim.kill());
    const damage = damageRandomFile(join(victim.data, "db"), random);
    if (isRunning) process.kill(victim.pid, "SIGCONT");
    let report = isRunning && (await findReport(victim));
    if (!report) {
      if (victim.alive) await victim.kill();
      victim.launch();
      report = await findReport(victim);
    }
    t.diagnostic(`${isRunning ? "running" : "stopped"}: ${damage.text}: ${report ?? "harmless"}`);
    if (report) await replaceNode(cluster, victim);
    for (const node of cluster.nodes) await until(`all messages after ${damage.text}`, () => readsAll(node));
  }
  const last = await scrub(cluster.nodes[0]);
  assert.equal(last.code, 0, last.text);
});
