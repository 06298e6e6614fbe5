// A node that reaches other networks only through a proxy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { makeCertificate } from "../lib/tls.mjs";
import { until } from "../lib/wait.mjs";
import { askWebhooks } from "../lib/webhook.mjs";
import { serveProvider, logInWithSso } from "./provider.mjs";

test("operator-configured URLs and push services use the proxy, and user-supplied URLs do not", async t => {
  const directory = tempDir();
  t.after(() => rmSync(directory, { recursive: true }));
  makeCertificate(directory, "id");
  const [cert, key] = ["pem", "key"].map(end => readFileSync(`${directory}/id.${end}`));
  const issuer = "https://127.0.0.1:1"; // nothing listens there
  const provider = createTlsServer({ cert, key }, serveProvider(issuer));
  const asked = new Set();
  const proxy = createServer().on("connect", ({ url, headers }, socket) => {
    assert.equal(headers["proxy-authorization"], `Basic ${btoa("ann:sesame")}`);
    asked.add(url);
    socket.on("error", () => {});
    if (!issuer.endsWith(url)) return socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    provider.emit("connection", socket);
  });
  await once(proxy.listen(0, "127.0.0.1").unref(), "listening");
  const node = await Node.start({
    wrap: ["env", `SSL_CERT_FILE=${directory}/ca.pem`, "no_proxy=*"],
    args: [
      "--oidc",
      `issuer=${issuer},client_id=chat,invite=false`,
      "--outbound-proxy",
      `http://ann:sesame@127.0.0.1:${proxy.address().port}`,
    ],
  });
  t.after(() => node.remove());
  assert.equal((await logInWithSso(node, { sub: "1", name: "Ida" })).user, "ida");

  const token = await addKey(node, "shop");
  await askWebhooks(node, token, "PUT", "/feed", { url: "https://shop.invalid/" });
  const shop = await Client.open(node, { user: "shop", token });
  for (const device of ["intranet.invalid", "web.push.apple.com"])
    await shop.ask("push.register", {
      as: "ida",
      device,
      kind: "webhook",
      url: `https://${device}/`,
      secret: "s".repeat(32),
    });
  await shop.ask("conv.put", { conv: "a:1", members: ["ida"] });
  await shop.send("a:1", "hello");
  const wanted = ["127.0.0.1:1", "shop.invalid:443", "web.push.apple.com:443"];
  await until(
    () => `more than ${[...asked]}`,
    () => wanted.every(host => asked.has(host)),
  );
  assert.deepEqual([...asked].sort(), wanted);
  await until("the cause", () => /webhook_failed.*--outbound-proxy responded with HTTP 502/.test(node.said));
  assert(!node.said.includes("sesame"));
});
