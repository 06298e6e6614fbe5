// Logins wait for the audit log, so a node whose log is blocked must not report that it is ready.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Node, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

test("a node is not ready while nobody reads its log", async t => {
  const folder = tempDir();
  const fifo = join(folder, "log");
  execFileSync("mkfifo", [fifo]);
  const pipe = openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK);
  const node = await Node.start({ wrap: ["sh", "-c", 'exec "$@" 2>"$0"', fifo] });
  t.after(async () => {
    await node.kill();
    await node.remove();
    closeSync(pipe);
    rmSync(folder, { recursive: true });
  });
  assert.throws(
    () => {
      for (;;) writeSync(pipe, "\n");
    },
    { code: "EAGAIN" },
  );
  const login = node.post("/api/v1/login", { user: "?", password: "wrong" }).catch(() => {});
  await until("the blocked log in /readyz", async () => /^not ready.*stderr/.test(await node.readiness()), {
    pause: 200,
  });
  readSync(pipe, Buffer.alloc(1 << 16));
  await login;
  await node.ready();
});
