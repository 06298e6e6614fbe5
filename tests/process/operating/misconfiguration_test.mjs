// Tests that a misconfigured feature is reported once, with the cause, in the cluster status or the log.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import WebSocket from "ws";
import { serveProvider } from "../accounts/provider.mjs";
import { addKey, backEnd } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { until } from "../lib/wait.mjs";

const FAILURES_UNTIL_WARNING = 3;

async function startNode(t, args = [], options = {}) {
  const node = await Node.start({ args, ...options });
  t.after(() => node.remove());
  return node;
}

/// An external service that responds with 403 until the test replaces `serve`.
async function startService(t) {
  const service = { serve: (_, response) => response.writeHead(403).end("internal detail") };
  const server = createServer((request, response) => {
    service.headers = request.headers;
    service.serve(request, response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return Object.assign(service, { url: `http://127.0.0.1:${server.address().port}` });
}

const accept = (_, response) => response.end('{"action":"allow"}');

async function untilStatus(node, pattern) {
  let text;
  await until(
    () => `${pattern} in ${text}`,
    async () => pattern.test((text = (await adminAt(node, "status")).text)),
    { pause: 200 },
  );
}

/// Checks that the event was logged exactly once. Stops the node first to flush its log. Repeated
/// events would be merged into one line with a `times=` field, which must not match.
async function assertLoggedOnce(node, event, reason) {
  await node.stop();
  const lines = node.said.split("\n").filter(line => line.includes(`msg=${event} `));
  assert.equal(lines.length, 1, node.said);
  assert.match(lines[0], RegExp(`msg=${event} reason=".*${reason}`));
}

async function startPushScene(t, ...args) {
  const [node, service, keys] = await Promise.all([
    startNode(t, ["--push-private", ...args]),
    startService(t),
    Receiver.start(),
  ]);
  t.after(() => keys.stop());
  const ann = await Client.open(node, ...(await node.accounts("ann")));
  await ann.ask("push.register", { ...keys.browser(), url: service.url });
  return { node, service, ann };
}

test("a push service that rejects requests", async t => {
  const { node, service, ann } = await startPushScene(t);
  for (let i = 0; i < FAILURES_UNTIL_WARNING; ++i)
    await assert.rejects(ann.ask("push.test", {}), { code: "refused", message: /HTTP 403(?!.*internal)/ });
  await untilStatus(node, /^WARNING[^]*push service 127.0.0.1 is failing: HTTP 403: internal detail/);
  service.serve = accept;
  await ann.ask("push.test", {});
  await untilStatus(node, /^OK/);
  await assertLoggedOnce(node, "push_failed service=127.0.0.1", "HTTP 403");
});

test("a push service that never responds", async t => {
  const { service, ann } = await startPushScene(t);
  service.serve = () => {};
  await assert.rejects(ann.ask("push.test", {}), { code: "refused", message: /timed out/ });
});

test("without push-contact, the VAPID subject is the server's address", async t => {
  const { service, ann } = await startPushScene(t, "--client-url", "https://chat.example/team/");
  service.serve = accept;
  await ann.ask("push.test", {});
  const claims = await until("the push", () => service.headers?.authorization.split(".")[1]);
  assert.equal(JSON.parse(Buffer.from(claims, "base64url")).sub, "https://chat.example");
});

test("an OIDC issuer whose discovery fails", async t => {
  const [node, service] = await Promise.all([startNode(t), startService(t)]);
  const { text } = await adminAt(node, "settings", "oidc", `issuer=${service.url},client_id=chat`);
  assert.match(text, /discovery failed: .*openid-configuration: status 403/);
  await untilStatus(node, /^WARNING[^]*SSO.*status 403/);
  service.serve = serveProvider(service.url);
  await untilStatus(node, /^OK/);
  await assertLoggedOnce(node, "oidc_unavailable", "status 403");

  service.serve = request => request.destroy();
  await node.up();
  await untilStatus(node, /^WARNING[^]*SSO/);
  await adminAt(node, "settings", "oidc", "none");
  await untilStatus(node, /^OK/);
});

for (const [kind, check] of [["webhook"], ["check", { on_failure: "allow", timeout_ms: 5000 }]])
  for (const ending of ["recovers", "is deleted"])
    test(`a ${kind} that fails, and then ${ending}`, async t => {
      const [node, service] = await Promise.all([startNode(t, ["--webhook-private"]), startService(t)]);
      const token = await addKey(node, "shop");
      const api = backEnd(node, token);
      await api("PUT", "webhooks/crm", { url: service.url, check });
      const ann = await Client.open(node, ...(await node.accounts("ann")));
      const shop = await Client.open(node, { user: "shop", token });
      await shop.ask("conv.put", { conv: "a:1", members: ["ann"], check: check && "crm" });
      for (let i = 0; i < FAILURES_UNTIL_WARNING; ++i) await ann.send("a:1", "hello");
      await untilStatus(node, RegExp(`^WARNING[^]*the ${check ? "moderation " : ""}webhook crm is failing: .*403`));
      if (ending === "recovers") {
        service.serve = accept;
        await ann.send("a:1", "again");
      } else {
        await api("DELETE", "webhooks/crm");
      }
      await untilStatus(node, /^OK/);
      await assertLoggedOnce(node, `${kind}_failed webhook=crm`, "403");
    });

test("backups to a bucket without a key, through a dead outbound proxy", async t => {
  const node = await startNode(
    t,
    ["--backup-to", "s3://backups?endpoint=https://127.0.0.1:1", "--outbound-proxy", "http://127.0.0.1:1"],
    { wrap: ["env", "AWS_ACCESS_KEY_ID=a", "AWS_SECRET_ACCESS_KEY=b"] },
  );
  await untilStatus(node, /backups are not encrypted.*--backup-key-file/);
  await untilStatus(node, /^WARNING[^]*through --outbound-proxy/);
  await assertLoggedOnce(node, "backup_unencrypted", "--backup-key-file");
});

async function connectWith(node, headers) {
  const socket = new WebSocket(`${node.http.replace("http", "ws")}/ws`, { headers });
  await once(socket, "open");
  socket.terminate();
}

test("X-Forwarded-For from a proxy that is not trusted", async t => {
  const node = await startNode(t, ["--unlimited-address", "10.0.0.0/8"]);
  for (const client of ["192.0.2.1", "192.0.2.2"]) await connectWith(node, { "x-forwarded-for": client });
  await assertLoggedOnce(node, "proxy_not_trusted", "X-Forwarded-For from 127.0.0.1.*--trusted-proxy");
});

test("a trusted proxy that sends no X-Forwarded-For", async t => {
  const node = await startNode(t, ["--trusted-proxy", "127.0.0.1"]);
  await connectWith(node, {}); // a local client
  await connectWith(node, { host: "chat.example", "x-forwarded-for": "192.0.2.1" });
  await node.stop();
  assert.doesNotMatch(node.said, /msg=proxy_/);
  await node.up();
  await connectWith(node, { host: "chat.example" });
  await assertLoggedOnce(node, "proxy_forwarded_for_missing", "X-Forwarded-For");
});
