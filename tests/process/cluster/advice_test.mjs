// Strikes a cluster with faults, and follows the advice of `caucus admin status` literally. Nothing that a disk
// still held may be lost, no step may end a quorum, and the alarm must end.
// CAUCUS_TEST_ADVICE_ROUNDS sets the number of generated rounds, CAUCUS_TEST_SEED the seed of the first one, and
// CAUCUS_TEST_ADVICE_JOBS how many run at once.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { describe, it } from "node:test";
import { succeeds } from "../files/album.mjs";
import { Operator } from "../lib/advice/operator.mjs";
import { Site, faultKinds } from "../lib/advice/site.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { tempDir } from "../lib/node.mjs";
import { Random } from "../lib/traffic/random.mjs";

const rounds = Number(process.env.CAUCUS_TEST_ADVICE_ROUNDS ?? 2);
const firstSeed = Number(process.env.CAUCUS_TEST_SEED ?? 1);
const concurrency = Number(process.env.CAUCUS_TEST_ADVICE_JOBS ?? 2);

async function startSite(t, size, isGrown, isBackedUp = false) {
  const site = new Site();
  t.after(() => site.remove());
  await site.start(size, isGrown, isBackedUp);
  return site;
}

/// Returns the steps that the operator has read.
async function survive(site, faults, random = new Random(1)) {
  await site.strike(faults);
  const operator = new Operator(site, random);
  try {
    await operator.endAlarm();
    await site.cluster.ready();
    await site.checkData();
    await site.checkScrub();
  } catch (error) {
    console.error(`${JSON.stringify(faults)} failed after:\n${[...operator.read].join("\n")}`);
    throw error;
  }
  const kinds = Object.values(faults);
  assert(!operator.hasRecovered || (kinds.length > 1 && !kinds.includes("down")), "a needless recovery");
  return [...operator.read];
}

it("the node with the only backups is removed only by force", async t => {
  const [cluster, backups] = [new Cluster(), tempDir()];
  t.after(() => cluster.remove().finally(() => rmSync(backups, { recursive: true })));
  const staying = await cluster.launch({ expect: 2 });
  const leaving = await cluster.launch({ expect: 2, args: ["--backup-to", backups] });
  await cluster.ready();
  await succeeds(adminAt(staying, "drain", leaving.number));
  const { code, text } = await adminAt(staying, "remove", leaving.number);
  assert.equal(code, 1, text);
  assert.match(text, /the only backups are on the disk of node \d: first set --backup-to on another node.*--force/);
  await succeeds(adminAt(staying, "remove", leaving.number, "--force"));
  await leaving.ends();
});

describe("the advice", { concurrency }, () => {
  it("saves the uploads of a corrupt node, which cannot be drained or removed before", async t => {
    const site = await startSite(t, 4, true);
    for (const verb of ["drain", "remove"]) {
      const { code, text } = await adminAt(site.machine(1), verb, "0");
      assert.equal(code, 1, text);
      assert.match(text, /only copy of the uploads: first run `caucus admin files move URL`.*--force/);
    }
    const steps = await survive(site, { 0: "corrupt" });
    const [save, replace] = [/^save the uploads/, /^replace node 0/].map(step =>
      steps.findIndex(one => step.test(one)),
    );
    assert(save >= 0 && save < replace, steps.join("\n"));
  });

  it("starts a node that is down before it replaces a corrupt one", async t => {
    const steps = await survive(await startSite(t, 3, false), { 0: "corrupt", 2: "down" });
    assert.match(steps[0], /^start node 2/);
  });

  it("names a node that corruption has terminated, and saves its uploads", async t => {
    await survive(await startSite(t, 3, true), { 0: "terminated" });
  });

  it("takes the uploads of a lost node from a backup", async t => {
    await survive(await startSite(t, 3, true, true), { 0: "lost" });
  });

  it("recovers if every node is corrupt", async t => {
    const steps = await survive(await startSite(t, 3, false), { 0: "corrupt", 1: "corrupt", 2: "corrupt" });
    assert(!steps.some(step => /--repair|^replace/.test(step)), steps.join("\n"));
  });

  it("repairs a single node without loss", async t => {
    const steps = await survive(await startSite(t, 1, true), { 0: "corrupt" });
    assert.match(steps[0], /--repair/);
  });

  for (let seed = firstSeed; seed < firstSeed + rounds; ++seed) {
    const random = new Random(seed);
    const size = random.chance(0.75) ? 3 : 4;
    const isGrown = random.chance(0.4);
    const faults = {};
    for (const count = random.chance(0.25) ? 1 : 2; Object.keys(faults).length < count; )
      faults[random.below(size)] = random.pick(faultKinds);
    it(`seed ${seed}: ${size} nodes, ${isGrown ? "local" : "shared"} uploads, ${JSON.stringify(faults)}`, async t => {
      await survive(await startSite(t, size, isGrown, random.chance(0.5)), faults, random);
    });
  }
});
