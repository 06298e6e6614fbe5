// Runs the client in ../third_party, which was written in dependency-free Python from the
// documentation alone. If the client works, the documentation is sufficient to write one.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Node } from "../lib/node.mjs";
import { within } from "../lib/wait.mjs";

const SCENARIOS = fileURLToPath(new URL("../third_party/scenarios.py", import.meta.url));
const SCENARIO_MS = 300_000; // a fallback: each scenario has its own, shorter timeout

let node;
before(async () => {
  node = await Node.start();
});
after(() => node?.remove());

async function play(name, t) {
  const client = spawn("python3", ["-B", SCENARIOS, node.http, name], { stdio: ["ignore", "pipe", "pipe"] });
  let said = "";
  for (const pipe of [client.stdout, client.stderr]) {
    pipe.setEncoding("utf8");
    pipe.on("data", text => {
      said += text;
    });
  }
  try {
    const [code] = await within(SCENARIO_MS, `the end of ${name}`, once(client, "close"));
    assert.equal(code, 0, said);
    if (said) t.diagnostic(said.trim());
  } finally {
    client.kill("SIGKILL");
  }
}

test("two users talk, in a direct conversation and in a group", t => play("talk", t));
test("edits, deletes and reactions reach clients that are online or return", t => play("change", t));
test("a client resumes by hello and by sync, without a gap", t => play("resume", t));
test("a slow reader gets a `heads` event and fetches what it missed", t => play("slow", t));
test("HTTP is enough: login, send, history, a long-polling sync, logout", t => play("http", t));
