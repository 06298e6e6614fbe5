// Freezes a node until its clients have long since failed over. When the node resumes, the stale
// commands in its socket buffers must not undo the clients' later changes.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, readdirSync } from "node:fs";
import { request } from "node:http";
import { test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { rest, until } from "../lib/wait.mjs";

const hangMs = 31000; // exceeds `limits::hang_time_max`, after which a node discards buffered client input
const stallMs = 4100; // exceeds `limits::stall_time_max`

const allThreadsStopped = node =>
  until("all threads to stop", () =>
    readdirSync(`/proc/${node.pid}/task`).every(id =>
      /^State:\tT/m.test(readFileSync(`/proc/${node.pid}/task/${id}/status`, "utf8")),
    ),
  );

test("a node that wakes from a hang runs none of the stale commands", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const key = await addKey(node, "shop");
  const shop = await Client.open(node, { user: "shop", token: key });
  await shop.ask("user.put", { user: "eve", disabled: true });

  process.kill(node.pid, "SIGSTOP");
  let response;
  try {
    await allThreadsStopped(node);
    shop.raw(JSON.stringify({ rid: 99, op: "user.put", user: "eve", disabled: false }));
    response = once(
      request(`${node.http}/api/v1/users/eve`, {
        method: "PUT",
        headers: { authorization: `Bearer ${key}` },
        agent: false,
      }).end(JSON.stringify({ disabled: false })),
      "response",
    ).then(
      ([response]) => response.resume().statusCode,
      error => error.code,
    );
    await rest(hangMs);
  } finally {
    process.kill(node.pid, "SIGCONT");
  }

  assert.equal(await response, "ECONNRESET");
  await shop.end();
  await node.ready();
  assert.equal((await call(node, key, "GET", "users/eve")).body.disabled, true);
});

test("after a short stall, a node runs only the commands of clients that still wait", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const shop = { user: "shop", token: await addKey(node, "shop") };
  const [patient, impatient] = await Promise.all([Client.open(node, shop), Client.open(node, shop)]);
  const conv = "a:1";
  await patient.ask("conv.put", { conv });

  process.kill(node.pid, "SIGSTOP");
  let pending;
  try {
    await allThreadsStopped(node);
    impatient.raw(JSON.stringify({ op: "msg.send", conv, cid: "c", body: { text: "abandoned" } }));
    pending = Promise.all([impatient.close(), patient.send(conv, "awaited")]);
    await rest(stallMs);
  } finally {
    process.kill(node.pid, "SIGCONT");
  }

  await pending;
  const { messages } = await patient.ask("msg.history", { conv, linearizable: true });
  assert.deepEqual(
    messages.flatMap(({ body }) => body?.text ?? []),
    ["awaited"],
  );
});
