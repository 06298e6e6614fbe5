// TLS on the client port: everything must work as without it, a new certificate
// can be loaded, and broken handshakes do no harm.
import assert from "node:assert/strict";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { freePort, run, tempDir } from "../lib/node.mjs";
import { TlsNode, makeCertificate } from "../lib/tls.mjs";
import { until } from "../lib/wait.mjs";

describe("a client port with TLS", () => {
  const certs = tempDir();
  const next = tempDir();
  let node, ann, bob;

  before(async () => {
    const { args, ca } = makeCertificate(certs, "first");
    node = await TlsNode.start({ data: tempDir(), port: await freePort(), args, ca });
    [ann, bob] = await node.accounts("ann", "bob");
  });
  after(async () => {
    await node?.remove();
    for (const dir of [certs, next]) rmSync(dir, { recursive: true, force: true });
  });

  test("serves the web client, HTTP and WebSocket", async () => {
    assert.match(node.said, new RegExp(`msg=listening url=${node.http}/`));
    const page = await node.get("/");
    assert.equal(page.status, 200);
    assert.match(page.body, /<html/);
    const [a, b] = await Promise.all([ann, bob].map(who => Client.open(node, who)));
    const { conv } = await a.ask("conv.create", { kind: "direct", members: ["bob"] });
    // Messages of several sizes, so that TLS records differ too.
    for (const size of [1, 100, 5000, 16000]) await a.send(conv, "x".repeat(size));
    const heard = await b.hears(conv, 4);
    assert.deepEqual(
      heard.map(m => m.body.text.length),
      [1, 100, 5000, 16000],
    );
    await a.sendMany(conv, 300, i => `text ${i}`);
    await b.hears(conv, 304);
    await a.close();
    await b.close();
  });

  test("can be used by caucus admin with --ca", async () => {
    const known = await adminAt(node, "status", "--ca", join(certs, "ca.pem"));
    assert.equal(known.code, 0, known.text);
    assert.match(known.text, /controller on node 0/);
    const unknown = await adminAt(node, "status");
    assert.equal(unknown.code, 2, unknown.text);
    assert.match(unknown.text, /certificate/);
  });

  test("accepts TLS 1.2 and 1.3, but nothing older", async () => {
    assert.equal((await node.handshake()).protocol, "TLSv1.3");
    assert.equal((await node.handshake({ maxVersion: "TLSv1.2" })).protocol, "TLSv1.2");
    await assert.rejects(node.handshake({ minVersion: "TLSv1", maxVersion: "TLSv1.1", ciphers: "ALL:@SECLEVEL=0" }));
  });

  test("closes a connection that speaks plain HTTP, and serves the next one", async () => {
    const socket = connect(node.port, node.host);
    socket.on("error", () => {}); // the node may reset the connection
    const closed = new Promise(resolve => socket.on("close", resolve));
    socket.write("GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n");
    await closed;
    assert.equal((await node.get("/healthz")).status, 200);
    const body = await node.metrics();
    assert(Number(/^caucus_tls_failed_total (\d+)/m.exec(body)[1]) >= 1);
  });

  test("uses a new certificate after SIGHUP, and keeps its connections", async () => {
    const a = await Client.open(node, ann);
    assert.equal((await node.handshake()).name, "first");
    const { ca } = makeCertificate(next, "second");
    copyFileSync(join(next, "second.pem"), join(certs, "first.pem"));
    // The new certificate's key is not installed yet, so the node must keep the old certificate.
    process.kill(node.pid, "SIGHUP");
    await until("the mistake to be said", () => /msg=certificate_kept/.test(node.said));
    assert.equal((await node.handshake()).name, "first");
    const warns = async () => /^caucus_health_check\{[^}]*"reload_failed".*\} 1$/m.test(await node.metrics());
    await until("the warning", warns, { pause: 200 });
    copyFileSync(join(next, "second.key"), join(certs, "first.key"));
    process.kill(node.pid, "SIGHUP");
    await until("the new one to be said", () => /msg=certificate_reloaded/.test(node.said));
    await assert.rejects(node.handshake(), /certificate|self-signed|issuer/);
    node.tls = { ca };
    assert.equal((await node.handshake()).name, "second");
    await until("the warning to end", async () => !(await warns()), { pause: 200 });
    await a.ask("conv.list");
    await a.close();
  });
});

describe("a node refuses to start with TLS for clients", () => {
  const dir = tempDir();
  after(() => rmSync(dir, { recursive: true, force: true }));
  const rejected = async (...args) => {
    const { code, stderr } = await run([
      "--data",
      join(dir, "data"),
      "--listen",
      `127.0.0.1:${await freePort()}`,
      ...args,
    ]);
    assert.equal(code, 2, stderr);
    assert.equal(stderr.trim().split("\n").length, 1, stderr);
    return stderr;
  };

  test("without a key", async () => {
    assert.match(await rejected("--client-tls-cert", "x.pem"), /--client-tls-key/);
  });

  test("with an invalid certificate, or with the key of another one", async () => {
    const { args } = makeCertificate(join(dir, "certs"), "n");
    const file = join(dir, "none.pem");
    writeFileSync(file, "none");
    assert((await rejected("--client-tls-cert", file, "--client-tls-key", args[3])).includes(file));
    writeFileSync(file, readFileSync(args[1]));
    assert((await rejected("--client-tls-cert", args[1], "--client-tls-key", file)).includes(file));
  });
});
