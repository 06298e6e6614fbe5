// Tests the server's columns of the table "When access ends" in SECURITY.md. Each channel must deliver
// content until its bound, and none afterwards.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { until } from "../lib/wait.mjs";
import { channels } from "./channels.mjs";
import { endings } from "./endings.mjs";
import { claimsOf, day, expiryOf, Scene } from "./scene.mjs";
import { deadlines, rows } from "./table.mjs";

/// Probes prepare this long before a deadline, so that a slow test cannot pass it by accident.
const marginMs = 600_000;

/// Opens each channel for the account, and for a control account whose access never ends. Once a
/// message has reached the control account, a leak would have arrived too.
async function openProbes(scene, { account, endsAt }, bounds) {
  const control = await scene.addKey("control");
  await scene.createGroup(account, control);
  const times = { event: endsAt, expiry: expiryOf(account) };
  times.http = deadlines[bounds.HTTP](times);
  const probes = [];
  for (const [name, open] of Object.entries(channels)) {
    const probe = await open(scene, account);
    assert.equal(probe === null, bounds[name] === "no access", name);
    if (!probe) continue;
    probes.push({ ...probe, name, deadline: deadlines[bounds[name]](times) });
    probes.push({ ...(await open(scene, control)), name: `${name} (control)`, deadline: Infinity });
  }
  return probes;
}

async function runAll(probes, step) {
  for (const probe of probes) await probe[step]?.();
}

async function expectDelivery(probes, text) {
  for (const { name, confirm, delivers } of probes) {
    if (confirm) await until(`${name} to deliver`, () => confirm(text));
    await until(`${name} to deliver`, () => delivers(text));
  }
}

/// Runs `action` at `time`, and sends a message. Returns the channels that deliver despite their bound.
async function findLeaks(scene, probes, time, action) {
  scene.advanceTo(time - marginMs);
  await runAll(
    probes.filter(({ deadline }) => deadline >= time),
    "prepare",
  );
  await action();
  await runAll(probes, "resume");
  const text = await scene.publish();
  await expectDelivery(
    probes.filter(({ deadline }) => deadline > time),
    text,
  );
  await runAll(probes, "settle");
  const leaks = [];
  for (const { name, deadline, delivers } of probes)
    if (deadline <= time && (await delivers(text)))
      leaks.push(`${name}, ${(time - deadline) / 1000} s after its bound`);
  return leaks;
}

describe("when access ends", { concurrency: 4 }, () => {
  for (const { event, bounds } of rows)
    test(event, async t => {
      const scene = await Scene.start(t);
      const ending = await endings[event](scene);
      for (const column of ["Online browser", "Offline browser"])
        assert.equal(bounds[column] === "no cache", !claimsOf(ending.account).sid, "only sessions have a cache");
      const probes = await openProbes(scene, ending, bounds);
      await runAll(probes, "prepare");
      await expectDelivery(probes, await scene.publish());

      await scene.publish(); // its push is still queued when access ends
      const leaks = await findLeaks(scene, probes, ending.endsAt, ending.end);
      const times = new Set(probes.map(({ deadline }) => deadline).filter(time => time !== Infinity));
      // If nothing was revoked, also show that access does not return long after all bounds.
      if (bounds.HTTP === "expiry") times.add(ending.endsAt + 75 * day);
      times.delete(ending.endsAt);
      for (const time of [...times].sort((a, b) => a - b))
        leaks.push(...(await findLeaks(scene, probes, time, () => scene.advanceTo(time))));
      assert.deepEqual(leaks, []);
    });
});
