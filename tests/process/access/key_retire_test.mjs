// Tests that `key retire` ends only what the old secret registered, also if release 1.2 recorded no secret.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addKey, backEnd, call } from "../lib/back_end.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { binary, Node } from "../lib/node.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";
import { WebhookReceiver } from "../lib/webhook.mjs";

test("what the new secret has registered again continues, and the rest ends", async t => {
  const clocks = new WrongClocks();
  const phones = await Receiver.start();
  const hooks = {};
  for (const name of ["old-own", "old-stolen", "own", "stolen"]) hooks[name] = await WebhookReceiver.start();
  const node = await Node.start({
    program: `${binary}-older`,
    wrap: clocks.wrap("node"),
    args: ["--push-private", "--webhook-private"],
  });
  t.after(async () => {
    await node.remove();
    await Promise.all([phones, ...Object.values(hooks)].map(receiver => receiver.stop()));
    clocks.remove();
  });
  const token = adminToken(node, 500 * 86400);
  const operate = (...request) => backEnd(node, token)(...request);
  let key = await addKey(node, "shop");
  const run = async (op, fields) => (await backEnd(node, key)("POST", "commands", { op, ...fields })).ok;
  async function register(...names) {
    for (const name of names) {
      await backEnd(node, key)("PUT", `webhooks/${name}`, { url: hooks[name].url });
      await run("push.register", { ...phones.browser(name), as: "ann" });
    }
  }
  await run("user.put", { user: "ann" });
  await register("old-own", "old-stolen");
  await node.stop();
  node.program = binary;
  await node.up();
  await until("the upgrade", async () => (await call(node, token, "POST", "admin/upgrade/finish")).status === 200);
  await register("own", "stolen");
  ({ key } = await operate("POST", "admin/keys/shop/rotate", {}));
  await register("old-own", "own");
  await operate("POST", "admin/keys/shop/retire", {});

  await node.stop();
  clocks.set("node", 400 * 86_400_000);
  phones.now = () => Date.now() + 400 * 86_400_000;
  await node.up();
  await run("conv.put", { conv: "a:room", members: ["ann"] });
  await run("msg.send", { conv: "a:room", cid: "1", body: { text: "secret" } });
  const hasText = name => JSON.stringify(hooks[name].events).includes("secret");
  for (const name of ["old-own", "own"]) {
    assert.equal((await phones.hears(`a push to ${name}`, () => true, name)).text, "secret");
    await until(`an event for ${name}`, () => hasText(name));
  }
  const { devices } = await run("device.list", { as: "ann" });
  assert.deepEqual(devices.map(({ device }) => device).sort(), ["old-own", "own"]);
  await until("both stolen webhooks to pause", async () => {
    const { webhooks } = await operate("GET", "webhooks");
    return webhooks.filter(({ error }) => /retired/.test(error)).length === 2;
  });
  assert.deepEqual(["old-stolen", "stolen"].filter(hasText), []);
  await register("stolen");
  await until("the paused webhook to catch up", () => hasText("stolen"));
});
