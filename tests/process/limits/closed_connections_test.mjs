// Tests that the node releases a connection in any state when the client closes it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { text as readAll } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { SlowDisks } from "../lib/faults/slow_disk.mjs";
import { Node } from "../lib/node.mjs";
import { hasOpenSocket, requestText, sendRaw, socketsOf } from "../lib/sockets.mjs";
import { adminToken } from "../lib/token.mjs";
import { addressOf, upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";

const disks = new SlowDisks();
let node, account, ann, conv;

before(async () => {
  node = await Node.start({ wrap: disks.wrap("data") });
  [account] = await node.accounts("ann");
  ann = await Client.open(node, account);
  ({ conv } = await ann.ask("conv.create", { kind: "group", title: "alone", members: [] }));
});
after(async () => {
  disks.remove();
  await node?.remove();
});

/// Closes the socket, and expects the node to release it within half of the node's own timeout.
async function expectRelease(socket, what) {
  const inode = await until(
    "the node to accept",
    () => socketsOf(node).find(({ peerPort }) => peerPort === socket.localPort)?.inode,
  );
  socket.destroy();
  await until(`the release of ${what}`, () => !hasOpenSocket(node, inode), { ms: 15000 });
}

test("after a response", async () => {
  const { token } = account;
  const file = new URL(await addressOf(node, token, await upload(node, token, Buffer.alloc(4 << 20), { conv })));
  for (const [line, json] of [
    ["POST /api/v1/commands", { op: "conv.list" }],
    ["GET /api/v1/sync"],
    ["POST /api/v1/login", { user: "ann", password: "not her password" }],
    ["POST /hooks/none", {}],
    ["GET /healthz"],
    ["GET /metrics"],
    ["POST /api/v1/uploads"],
    [`GET ${file.pathname}`],
  ]) {
    const socket = await sendRaw(node, requestText(line, token, json));
    await once(socket, "readable");
    await expectRelease(socket, line);
  }
});

test("during a request, and during a long poll with or without further input", async () => {
  const { cursor } = await ann.ask("sync");
  const poll = requestText("POST /api/v1/sync", account.token, { cursor, wait_s: 30 });
  for (const text of ["", poll.slice(0, 9), poll.slice(0, -1), poll, poll + poll])
    await expectRelease(await sendRaw(node, text), `${text.length} bytes`);
});

test("a socket stays open while the kernel holds unread responses", async () => {
  const [ESTABLISHED, CLOSE_WAIT] = [1, 8];
  const socket = (await sendRaw(node, requestText("GET /healthz").repeat(1000))).end();
  const port = socket.localPort;
  await once(socket, "readable");
  const { inode, bytes } = await until("the end of the output", () => {
    const found = socketsOf(node).find(({ peerPort }) => peerPort === port) ?? { bytes: 0 };
    return ![ESTABLISHED, CLOSE_WAIT].includes(found.state) && found;
  });
  assert(inode !== 0 || bytes < 4096, `a closed socket holds ${bytes} bytes`);
  assert.equal((await readAll(socket)).match(/200 OK/g).length, 1000);
  await until("the release", () => !hasOpenSocket(node, inode));
});

test("a half-close ends an admin request that waits for the disk, without a response", async () => {
  const request = requestText("POST /api/v1/admin/keys", adminToken(node), { name: "late", role: "service" });
  disks.freeze("data");
  const socket = (await sendRaw(node, request)).end();
  socket.resume();
  await until("the node to close the socket", () => socket.destroyed);
  disks.thaw("data");
  assert.equal(socket.bytesRead, 0);
});
