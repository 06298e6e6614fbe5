// Runs HAProxy with the configuration in docs/guides/load_balancer.md, in front of
// three nodes.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { freePort, tempDir } from "../lib/node.mjs";
import { makeCertificate, TlsNode } from "../lib/tls.mjs";
import { until } from "../lib/wait.mjs";

const guide = readFileSync(new URL("../../../docs/guides/load_balancer.md", import.meta.url), "utf8");
const cluster = new Cluster();
const directory = tempDir();
let haproxy, front, accounts;
let said = ""; // HAProxy's output

/// Returns the guide's configuration with this test's addresses. The `global` section is omitted,
/// because only root can switch users.
function configuration() {
  const pem = join(directory, "chat.pem");
  writeFileSync(pem, ["pem", "key"].map(end => readFileSync(join(directory, `proxy.${end}`))).join(""));
  return /```haproxy\nglobal\n.*?\n\n(.*?)```/s
    .exec(guide)[1]
    .replace(":443", `127.0.0.1:${front.port}`)
    .replace("/etc/haproxy/chat.pem", pem)
    .replace(/10\.0\.0\.(\d):8080/g, (_, n) => `127.0.0.1:${cluster.nodes[n - 1].port}`);
}

/// Returns a Node-like object that connects to the proxy from the IP address `localAddress`.
function frontFrom(localAddress) {
  const seen = new TlsNode({ port: front.port });
  seen.tls = { ...front.tls, localAddress };
  return seen;
}

before(async () => {
  front = new TlsNode({ port: await freePort(), ca: makeCertificate(directory, "proxy").ca });
  const config = join(directory, "caucus.conf");
  writeFileSync(
    config,
    /^client-url = .*\ntrusted-proxy = .*\n/m
      .exec(guide)[0]
      .replace("https://chat.example", front.http)
      .replace("10.0.0.9", "127.0.0.1"),
  );
  const args = [
    "--config",
    config,
    "--unlimited-address",
    "127.0.0.2",
    "--connections-per-address",
    "1",
    "--registration",
    "open",
  ];
  for (let i = 0; i < 3; ++i) await cluster.launch({ begins: i === 0, args });
  await cluster.ready();
  await cluster.settled();
  for (const node of cluster.nodes) await until("a node to catch up", async () => (await node.readiness()) === "ready");
  writeFileSync(join(directory, "haproxy.cfg"), configuration());
  haproxy = spawn("haproxy", ["-f", join(directory, "haproxy.cfg")]);
  haproxy.stderr.on("data", bytes => (said += bytes));
  await once(haproxy, "spawn");
  await until(
    () => `HAProxy to be ready; it said:\n${said}`,
    () => front.isReady(),
  );
  front = frontFrom("127.0.0.2");
  accounts = await front.accounts("ann", "bob");
});

after(async () => {
  haproxy?.kill("SIGKILL");
  await cluster.remove();
  rmSync(directory, { recursive: true });
});

test("the nodes limit each client by its real IP address, whatever its headers claim", async () => {
  const clients = [];
  const connect = address =>
    Client.connect(frontFrom(address), { headers: { "x-forwarded-for": `192.0.2.${clients.length + 1}` } });
  // Each of the three nodes allows one connection per IP address, so the fourth connection at the
  // latest is rejected.
  await assert.rejects(async () => {
    while (clients.length < 4) clients.push(await connect("127.0.0.3"));
  }, /429/);
  clients.push(await connect("127.0.0.4"));
  await Promise.all(clients.map(client => client.close()));
});

test("the web client and its origin are accepted, and the metrics are not public", async () => {
  assert.match((await front.get("/")).body, /<title>Caucus/);
  await (await Client.connect(front, { headers: { origin: front.http } })).close();
  assert.equal((await front.get("/metrics")).status, 401);
});

test("a client whose node is killed continues at the same URL", async () => {
  const [ann, bob] = accounts;
  const before = await Client.open(front, ann);
  const { conv } = await before.ask("conv.create", { kind: "direct", members: ["bob"] });
  await before.send(conv, "before");
  await cluster.nodes.find(node => node.number === before.session.node).kill();
  await before.end();
  // Open one connection per round-robin slot, before the proxy's health check detects the dead node.
  const clients = await Promise.all([ann, bob, bob].map(account => Client.open(front, account)));
  await clients[0].send(conv, "after");
  const { messages } = await clients[1].ask("msg.history", { conv, linearizable: true });
  assert.deepEqual(messages.map(({ body }) => body.text).toSorted(), ["after", "before"]);
  await Promise.all(clients.map(client => client.close()));
});
