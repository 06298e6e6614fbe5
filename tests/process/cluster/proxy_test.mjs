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
const folder = tempDir();
let haproxy, front, accounts;
let said = ""; // by HAProxy

/// The guide's configuration with the addresses of this test. It has no
/// `global`, because only root can change the user.
function configuration() {
  const pem = join(folder, "chat.pem");
  writeFileSync(pem, ["pem", "key"].map(end => readFileSync(join(folder, `proxy.${end}`))).join(""));
  return /```haproxy\nglobal\n.*?\n\n(.*?)```/s
    .exec(guide)[1]
    .replace(":443", `127.0.0.1:${front.port}`)
    .replace("/etc/haproxy/chat.pem", pem)
    .replace(/10\.0\.0\.(\d):8080/g, (_, n) => `127.0.0.1:${cluster.nodes[n - 1].port}`);
}

/// The proxy, for a client at this address.
function frontFrom(localAddress) {
  const seen = new TlsNode({ port: front.port });
  seen.tls = { ...front.tls, localAddress };
  return seen;
}

before(async () => {
  front = new TlsNode({ port: await freePort(), ca: makeCertificate(folder, "proxy").ca });
  const config = join(folder, "caucus.conf");
  writeFileSync(
    config,
    /^client-url = .*\ntrusted-proxy = .*\n/m
      .exec(guide)[0]
      .replace("https://chat.example", front.http)
      .replace("10.0.0.9", "127.0.0.1"),
  );
  const args = ["--config", config, "--unlimited-address", "127.0.0.2", "--connections-per-address", "1"];
  for (let i = 0; i < 3; ++i) await cluster.launch({ begins: i === 0, args });
  await cluster.ready();
  await cluster.settled();
  for (const node of cluster.nodes) await until("a node to catch up", async () => (await node.readiness()) === "ready");
  writeFileSync(join(folder, "haproxy.cfg"), configuration());
  haproxy = spawn("haproxy", ["-f", join(folder, "haproxy.cfg")]);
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
  rmSync(folder, { recursive: true });
});

test("the nodes count each client by its own address, whatever it claims", async () => {
  const clients = [];
  const connect = address =>
    Client.connect(frontFrom(address), { headers: { "x-forwarded-for": `192.0.2.${clients.length + 1}` } });
  // Each node allows one connection, so the fourth is refused at the latest.
  await assert.rejects(async () => {
    while (clients.length < 4) clients.push(await connect("127.0.0.3"));
  }, /429/);
  clients.push(await connect("127.0.0.4"));
  await Promise.all(clients.map(client => client.close()));
});

test("the page and its origin are accepted, and the metrics are not public", async () => {
  assert.match((await front.get("/")).body, /<title>Caucus/);
  await (await Client.connect(front, { headers: { origin: front.http } })).close();
  assert.equal((await front.get("/metrics")).status, 401);
});

test("a client whose node is killed goes on at the same address", async () => {
  const [ann, bob] = accounts;
  const before = await Client.open(front, ann);
  const { conv } = await before.ask("conv.create", { kind: "direct", members: ["bob"] });
  await before.send(conv, "before");
  await cluster.nodes.find(node => node.number === before.session.node).kill();
  await before.end();
  // One for each turn of the proxy, before its health check has noticed.
  const clients = await Promise.all([ann, bob, bob].map(account => Client.open(front, account)));
  await clients[0].send(conv, "after");
  const { messages } = await clients[1].ask("msg.history", { conv, linearizable: true });
  assert.deepEqual(messages.map(({ body }) => body.text).toSorted(), ["after", "before"]);
  await Promise.all(clients.map(client => client.close()));
});
