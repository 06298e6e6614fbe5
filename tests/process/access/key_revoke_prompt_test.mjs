// Tests that `key revoke` on a terminal counts what it would remove, and asks first.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { addKey, backEnd } from "../lib/back_end.mjs";
import { binary, Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const terminal = fileURLToPath(new URL("../lib/terminal.py", import.meta.url));

test("Enter revokes nothing, and `y` removes what was counted", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const importer = backEnd(node, await addKey(node, "importer"));
  const shop = backEnd(node, await addKey(node, "shop"));
  for (const user of ["ann", "bob"]) await importer("PUT", `users/${user}`, { email: `${user}@example.com` });
  const command = [join(dirname(binary), "caucus"), "admin", "key", "revoke", "importer", "--data", node.data];
  for (const [answer, outcome, address] of [
    ["", "nothing was changed", "ann@example.com"],
    ["y", "is removed", undefined],
  ]) {
    const child = spawn("python3", [terminal, "24", "200", ...command]);
    t.after(() => child.kill());
    let shown = "";
    child.stdout.on("data", bytes => (shown += bytes));
    await until("the prompt", () => shown.includes("[y/N]"));
    assert.match(shown, /email: 2\b/);
    child.stdin.write(`${answer}\r`);
    await until(outcome, () => shown.includes(outcome));
    assert.equal((await shop("GET", "users/ann")).email, address);
  }
});
