// Tests a slow download. The test has its own file, so that other tests can run while it waits.
import assert from "node:assert/strict";
import { once } from "node:events";
import http from "node:http";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { addressOf, upload } from "../lib/uploads.mjs";

test("a client that reads 16 kB a second gets the whole file", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const [{ token }] = await node.accounts("ann");
  const client = await Client.open(node, { user: "ann", token });
  const { conv } = await client.ask("conv.create", { kind: "direct", members: ["ann"] });
  const size = 2 ** 24; // too large for the kernel's socket buffers
  const id = await upload(node, token, Buffer.alloc(size), { conv });
  const [reply] = await once(http.get(await addressOf(node, token, id)), "response");
  const slowUntil = Date.now() + 32_000; // limits::http_timeout is 30 s
  let received = 0;
  for await (const { length } of reply) {
    received += length;
    if (Date.now() < slowUntil) await setTimeout(length / 16);
  }
  assert.equal(received, size);
});
