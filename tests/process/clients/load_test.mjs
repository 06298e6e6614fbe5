// Runs each scenario of `caucus load` for a moment. failover_test.mjs runs
// `send` against three nodes.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { globalAgent } from "node:https";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { caucus } from "../lib/caucus.mjs";
import { Node, freePort, tempDir } from "../lib/node.mjs";
import { TlsNode, makeCertificate } from "../lib/tls.mjs";

let node;

before(async () => {
  node = await Node.start({
    args: [
      "--connections-per-user",
      "0",
      "--commands-per-second",
      "0",
      "--user-commands-per-second",
      "0",
      "--logins-per-minute",
      "0",
      "--connects-per-second",
      "0",
    ],
  });
});
after(() => node?.remove());

async function load(scenario, ...more) {
  const file = join(node.data, `${scenario}.json`);
  const { code, text } = await caucus(
    "load",
    "--url",
    node.http.replace("http", "ws"),
    "--scenario",
    scenario,
    "--users",
    "4",
    "--json",
    file,
    ...more,
    ...(more.includes("--seconds") ? [] : ["--seconds", "1"]),
  );
  assert.equal(code, 0, text);
  const report = JSON.parse(await readFile(file, "utf8"));
  assert(report.good, text);
  return report;
}

for (const [scenario, ...more] of [
  ["groups", "--members", "4", "--marks"],
  ["fanout", "--members", "8"],
])
  test(`${scenario}: everything that was sent is delivered and can be read`, async () => {
    const report = await load(scenario, "--connections", "8", "--read-back", ...more);
    assert(report.read_back.acknowledged > 0);
    assert(report.delivered > 0);
  });

test("a burst waits in the generator and does not exceed a connection's limits", async () => {
  const report = await load("send", "--connections", "2", "--window", "600", "--seconds", "0.1");
  assert.deepEqual(report.errors, {});
});

test("day: everybody gets every message, also across reconnects", async () => {
  const report = await load("day", "--key", await addKey(node, "day"), "--speed", "1000");
  assert(report.delivered > 0);
});

test("day: edits, history and offline users work over TLS, but only with a trusted certificate", async t => {
  const { args, ca } = makeCertificate(node.data, "load");
  globalAgent.options.ca = ca;
  const secure = await TlsNode.start({
    data: tempDir(),
    port: await freePort(),
    ca,
    args: [...node.args, ...args, "--push-private"],
  });
  t.after(() => secure.remove());
  const line = [
    ..."load --scenario day --users 5 --speed 1000 --seconds 1 --edits --history 10".split(" "),
    ...["--url", secure.ws, "--key", await addKey(secure, "day"), "--push-url", node.http],
  ];
  assert.match((await caucus(...line)).text, /certificate verify failed/);
  process.env.SSL_CERT_FILE = join(node.data, "ca.pem");
  const { code, text } = await caucus(...line);
  assert.equal(code, 0, text);
});

test("history: connections read pages", async () => {
  const report = await load("history", "--connections", "4", "--depth", "300");
  assert(report.errand.count > 0);
});

test("storm: every client reconnects", async () => {
  const report = await load("storm", "--connections", "20");
  assert(report.errand.count >= 20);
});

test("idle: all connections stay open", async () => {
  const report = await load("idle", "--connections", "20");
  assert.equal(report.sessions_lost, 0);
});
