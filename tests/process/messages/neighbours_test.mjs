// Tests that link previews and pushes do not reach the node's neighbours at public IP addresses (SSRF). The file runs
// itself again in a network namespace, where it can set up such addresses.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { WebSites, article } from "../lib/web_sites.mjs";

const NETWORK = `ip link set lo up; ip link add e0 type veth peer name e1; ip link set e0 up; ip link set e1 up
  ip address add 2a01:1::1/64 dev e0 nodad; ip address add 2a01:2::1/128 dev e0 nodad; ip route add 2a01:3::/48 dev e0
  ip address add 93.1.0.1/22 dev e0; ip address add 93.2.0.1 peer 93.2.0.9 dev e0; ip route add 93.3.0.0/24 dev e0
  ip route add 93.4.0.0/24 via 93.1.0.2; ip route add 2a01:4::/64 via 2a01:1::2
  ip route add 0.0.0.0/1 dev e0; ip route add 2000::/3 dev e0`;
const inAllForms = hosts =>
  hosts.flatMap(host => (host.includes(":") ? `[${host}]` : [host, `[::ffff:${host}]`, `[64:ff9b::${host}]`]));
const NEAR = inAllForms(["2a01:1::9", "2a01:2::f:0:0:9", "2a01:3:0:7::9", "93.1.3.9", "93.2.0.9", "93.3.0.9"]);
const FAR = inAllForms(["2a01:1:0:1::9", "2a01:4::9", "93.1.4.9", "93.4.0.9"]);

async function checkHosts(t) {
  const sites = await WebSites.start();
  sites.pages["/"] = article({ title: "Reached" });
  let pushes = 0;
  const pushService = createServer(socket => {
    ++pushes;
    socket.destroy();
  });
  await once(pushService.listen(0, "127.0.0.1").unref(), "listening");
  sites.variables.HTTPS_PORT = pushService.address().port;
  const node = await Node.start({ args: ["--link-previews", "people"], wrap: sites.wrap });
  t.after(() => node.remove());
  const hosts = [...NEAR, ...FAR];
  const accounts = await node.accounts(...hosts.map((_, i) => `user${i}`)); // previews are rate-limited per user
  const reached = [];
  for (const [i, host] of hosts.entries()) {
    const client = await Client.open(node, accounts[i]);
    const { conv } = await client.ask("conv.create", { kind: "direct", members: [] });
    if ((await client.ask("link.preview", { conv, url: `http://${host}/` })).card) reached.push(host);
    if (i > NEAR.length) continue; // one allowed push proves that pushes are counted
    await client.ask("push.register", {
      device: "d",
      kind: "webhook",
      url: `https://${host}/`,
      secret: "s".repeat(16),
    });
    assert.equal(await client.rejection("push.test"), "refused");
    assert.equal(pushes > 0, FAR.includes(host), `a push to ${host}`);
  }
  assert.deepEqual(reached, FAR);
}

test("previews and pushes reach no on-link address, and none in the node's /64", async t => {
  if (process.argv.includes("isolated")) return checkHosts(t);
  const isolate = ["--map-root-user", "--net", "sh", "-ec", `${NETWORK}; exec "$@"`, "sh"];
  if (spawnSync("unshare", [...isolate, "true"]).status !== 0) return t.skip("needs network namespaces and iproute2");
  const again = [process.execPath, ...process.execArgv, fileURLToPath(import.meta.url), "isolated"];
  const { status, stdout, stderr } = spawnSync("unshare", [...isolate, ...again]);
  assert.equal(status, 0, `${stdout}${stderr}`);
});
