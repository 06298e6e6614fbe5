// Tests that the JavaScript SDK and the web client resume from a sync cursor. `./dev bench --full`
// takes the same measurements with 3,000 conversations, and `./dev soak` runs the simulated devices
// against a cluster.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { adminAt, caucus, signingKeyOf } from "../lib/caucus.mjs";
import { countReconnect } from "../lib/costs/resume.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { Devices } from "../lib/traffic/devices.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { until } from "../lib/wait.mjs";

test("the first screen needs one page, and a reconnect at most 4 KB", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const { firstScreen, reconnect, afterMessage } = await countReconnect(node, { conversations: 300 });
  t.diagnostic(`a reconnect takes ${reconnect.bytes} bytes: ${reconnect.ops}`);
  assert.equal(firstScreen.ops.filter(op => op === "conv.list").length, 1);
  assert(reconnect.bytes <= 4000);
  assert(afterMessage.ops.includes("mark.delivered"));
  assert(afterMessage.bytes <= reconnect.bytes + 1500, `${afterMessage.bytes} bytes`);
});

test("devices that were offline converge on the server's state, also after a restore", async t => {
  const random = new Random(Number(process.env.CAUCUS_TEST_SEED ?? 1)); // `./dev soak` tries other seeds
  t.diagnostic(`CAUCUS_TEST_SEED=${random.seed}`);
  const node = await Node.start();
  const place = tempDir();
  let devices;
  t.after(async () => {
    devices?.close();
    await node.remove();
    rmSync(place, { recursive: true });
  });
  devices = await Devices.begin({ nodes: [node] }, random);
  const live = async count => {
    devices.start(5);
    await until(`${count} actions`, () => devices.acted >= count);
    await devices.check();
  };
  await live(100);
  const made = await adminAt(node, "backup", "--dir", join(place, "backup"));
  assert.equal(made.code, 0, made.text);
  await live(200);

  const data = join(place, "restored");
  const restored = await caucus(
    "admin",
    "restore",
    "--from",
    join(place, "backup"),
    "--data",
    data,
    ...signingKeyOf(node),
  );
  assert.equal(restored.code, 0, restored.text);
  await node.remove();
  node.data = data;
  await node.up();
  await devices.check();
});
