// Freezes a node until its clients have long since failed over. When the node resumes, the stale
// commands in its socket buffers must not undo the clients' later changes, or outlive a revocation.
import assert from "node:assert/strict";
import { once } from "node:events";
import { request } from "node:http";
import { test } from "node:test";
import { addKey, backEnd, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { allThreadsStopped } from "../lib/faults/pause.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { rest, until } from "../lib/wait.mjs";

const hangMs = 31000; // exceeds `limits::hang_time_max`, after which a node discards buffered client input
const stallMs = 4100; // exceeds `limits::stall_time_max`
const holdMs = 450; // just under `limits::stall_hold_time`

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
  await patient.ask("user.put", { user: "eve", disabled: true });

  process.kill(node.pid, "SIGSTOP");
  let pending, overHttp, resumedAt;
  try {
    await allThreadsStopped(node);
    impatient.raw(JSON.stringify({ op: "msg.send", conv, cid: "c", body: { text: "abandoned" } }));
    impatient.raw(JSON.stringify({ op: "user.put", user: "eve", disabled: false }));
    pending = Promise.all([impatient.close(), patient.send(conv, "awaited")]);
    overHttp = call(node, shop.token, "GET", "users/eve");
    await rest(stallMs);
  } finally {
    resumedAt = performance.now();
    process.kill(node.pid, "SIGCONT");
  }

  // The next test needs this hold too, but notices its absence only if a request wins a race.
  assert.equal((await overHttp).status, 200);
  assert(performance.now() - resumedAt > holdMs, "REST commands are held like WebSocket commands");
  await pending;
  const { messages } = await patient.ask("msg.history", { conv, linearizable: true });
  assert.deepEqual(
    messages.flatMap(({ body }) => body?.text ?? []),
    ["awaited"],
  );
  assert.equal((await call(node, shop.token, "GET", "users/eve")).body.disabled, true);
});

test("a resumed node runs no waiting command of a user or API key that lost access meanwhile", async t => {
  const cluster = new Cluster();
  t.after(() => cluster.remove());
  for (let i = 0; i < 3; ++i) await cluster.launch({ expect: 3 });
  await cluster.ready();
  await cluster.balanced();
  const [node, other] = cluster.nodes;
  const shop = backEnd(other, await addKey(other, "shop", "admin"));
  const run = async (op, fields) => (await shop("POST", "commands", { op, ...fields })).ok;
  // With this many users, the paused node leads the shards of some.
  const [stays, admin, eve, ...leavers] = await other.accounts(...Array.from({ length: 18 }, (_, i) => `user${i}`));
  await run("user.put", { user: admin.user, role: "admin" });
  const accounts = [admin, eve, ...leavers];
  const conv = "a:1";
  await run("conv.put", { conv });
  await run("conv.add", { conv, members: [stays, ...accounts].map(({ user }) => user) });
  const [patient, ...revoked] = await Promise.all([stays, ...accounts].map(account => Client.open(node, account)));
  const keys = [];
  for (const role of ["service", "admin"]) keys.push({ user: role, token: await addKey(node, role, role) });
  const programs = await Promise.all(keys.map(key => Client.open(node, key)));
  const validKey = await addKey(node, "valid");
  const message = text => ({ op: "msg.send", conv, cid: text, body: { text } });
  const post = ({ token }, text) => call(node, token, "POST", "commands", message(text));

  process.kill(node.pid, "SIGSTOP");
  let pending;
  try {
    await allThreadsStopped(node);
    await rest(stallMs); // the links time out, so the node misses the revocations
    await Promise.all([
      ...leavers.map(({ user }) => run("user.logout", { user })),
      ...[admin, eve].map(({ user }) => run("user.put", { user, disabled: true })),
    ]);
    for (const { user } of keys)
      await until(
        "the key's removal",
        async () => (await call(other, adminToken(other), "DELETE", `admin/keys/${user}`)).status === 200,
      );
    for (const client of programs) client.raw(JSON.stringify({ op: "user.put", user: eve.user, disabled: false }));
    revoked[0].raw(JSON.stringify({ op: "user.put", user: eve.user, disabled: false }));
    for (const client of revoked) client.raw(JSON.stringify(message(`socket-${client.user}`)));
    pending = Promise.all([
      patient.send(conv, "valid"),
      post(stays, "valid"),
      post({ token: validKey }, "valid"),
      ...[...accounts, ...keys].map(account => post(account, `http-${account.user}`)),
      ...accounts.map(async ({ token }) => assert.notEqual((await call(node, token, "GET", "logins")).status, 200)),
      call(node, keys[0].token, "GET", "webhooks").then(({ status }) => assert.notEqual(status, 200)),
    ]);
    await rest(stallMs / 4); // the pause continues, with the requests in the node's sockets
  } finally {
    process.kill(node.pid, "SIGCONT");
  }

  await Promise.all([pending, ...[...revoked, ...programs].map(client => client.end())]);
  const { messages } = await patient.ask("msg.history", { conv, linearizable: true });
  assert.deepEqual(
    messages.flatMap(({ body }) => body?.text ?? []),
    ["valid", "valid", "valid"],
  );
  assert.equal((await shop("GET", `users/${eve.user}`)).disabled, true);
});
