// Tests that a blocked stderr delays log lines, but not the actions that they record.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { auditRecords } from "../lib/audit.mjs";
import { call } from "../lib/back_end.mjs";
import { binary, Node, run, tempDir } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

test("a node serves logins, and warns, while nobody reads its log", async t => {
  const directory = tempDir();
  const fifo = join(directory, "log");
  execFileSync("mkfifo", [fifo]);
  const pipe = openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK);
  const node = await Node.start({ wrap: ["sh", "-c", 'exec "$@" 2>"$0"', fifo] });
  t.after(async () => {
    await node.kill();
    await node.remove();
    closeSync(pipe);
    rmSync(directory, { recursive: true });
  });
  assert.throws(
    () => {
      for (;;) writeSync(pipe, "\n");
    },
    { code: "EAGAIN" },
  );
  // A second node refuses to start, and exits although it cannot print the reason.
  const rejections = [["--no-such-option"], ["--data", node.data]].map(args =>
    run(["-c", 'exec "$@" 2>"$0"', fifo, binary, ...args], { program: "sh" }),
  );
  for (const { code } of await Promise.all(rejections)) assert.equal(code, 2);
  await node.accounts("ann");
  assert.equal((await node.post("/api/v1/login", { user: "ann", password: "wrong" })).status, 401);
  const status = async () => (await call(node, adminToken(node), "GET", "admin/cluster")).body;
  await until("the warning", async () => /log output is blocked/.test(JSON.stringify(await status())), { pause: 200 });
  await node.ready();
  const records = await auditRecords(node, "--user", "ann");
  assert.deepEqual(
    records.filter(({ op }) => op === "account.login").map(({ outcome }) => outcome),
    ["ok", "bad_credentials"],
  );
  let log = "";
  await until("the queued lines", () => {
    const bytes = Buffer.alloc(1 << 16);
    try {
      log += bytes.toString("utf8", 0, readSync(pipe, bytes));
    } catch (error) {
      assert.equal(error.code, "EAGAIN");
    }
    return /=ann\b/.test(log);
  });
});
