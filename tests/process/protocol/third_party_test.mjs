// Runs a client that was written from the documents alone (./stranger, in
// Python without packages). If it works, docs/ says enough to write a client.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";

const SCENARIOS = fileURLToPath(new URL("../third_party/scenarios.py", import.meta.url));
const START_MS = 60_000;
const STOP_MS = 60_000;
const SCENARIO_MS = 300_000; // the scenario has a shorter limit of its own

let node;
let folder;
let url;

function within(promise, ms, what) {
  let timer;
  const late = new Promise((_, refuse) => {
    timer = setTimeout(() => refuse(new Error(`${ms} ms without ${what}`)), ms);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

async function listening(process, said) {
  process.stderr.setEncoding("utf8");
  return new Promise((done, refuse) => {
    process.stderr.on("data", text => {
      said.text += text;
      const found = /msg=listening url=(\S+)/.exec(said.text);
      if (found) done(found[1]);
    });
    process.once("error", refuse);
    process.once("exit", code => refuse(new Error(`caucusd ended with ${code}: ${said.text}`)));
  });
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "caucus-stranger-"));
  const args = ["--data", join(folder, "data"), "--listen", "127.0.0.1:0"];
  const process_ = spawn(process.env.CAUCUSD, args, { stdio: ["ignore", "ignore", "pipe"] });
  node = { process: process_, said: { text: "" }, ended: once(process_, "exit") };
  url = await within(listening(process_, node.said), START_MS, "a node that listens");
});

after(async () => {
  node?.process.kill("SIGTERM");
  try {
    const [code] = await within(node.ended, STOP_MS, "the end of the node");
    assert.equal(code, 0, node.said.text.slice(-4000));
    assert.doesNotMatch(node.said.text, /Sanitizer|runtime error:/);
  } finally {
    node?.process.kill("SIGKILL");
    await rm(folder, { recursive: true, force: true });
  }
});

async function play(name, t) {
  const client = spawn("python3", ["-B", SCENARIOS, url, name], { stdio: ["ignore", "pipe", "pipe"] });
  let said = "";
  for (const pipe of [client.stdout, client.stderr]) {
    pipe.setEncoding("utf8");
    pipe.on("data", text => {
      said += text;
    });
  }
  try {
    const [code] = await within(once(client, "close"), SCENARIO_MS, `the end of ${name}`);
    assert.equal(code, 0, said);
    if (said) t.diagnostic(said.trim());
  } finally {
    client.kill("SIGKILL");
  }
}

test("two users talk, in a direct conversation and in a group", t => play("talk", t));
test("edits, deletes and reactions reach clients that are online or return", t => play("change", t));
test("a client resumes by hello and by sync, without a gap", t => play("resume", t));
test("a slow reader gets heads and fetches what it missed", t => play("slow", t));
test("HTTP is enough: login, send, history, a waiting sync, logout", t => play("http", t));
