// Certificates that expire, and their renewal without a restart.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, describe, it } from "node:test";
import { call } from "../lib/back_end.mjs";
import { caucus } from "../lib/caucus.mjs";
import { issueCertificate, makeCerts } from "../lib/certs.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { freePort, run, tempDir } from "../lib/node.mjs";
import { makeCertificate, TlsNode } from "../lib/tls.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const dayMs = 86400000;
const clocks = new WrongClocks();

/// Turns the CA in `dir` into an intermediate of a new root. Returns both as PEM. The intermediate is valid for one day,
/// from `startDays` after now.
function crossSign(dir, startDays) {
  const rootDir = join(dir, "root");
  issueCertificate(rootDir, "unused", 1, [], "root");
  const subject = ["-key", "../ca.key", "-subj", "/CN=ca", "-days", "1", "-addext", "keyUsage=keyCertSign"];
  const command = ["openssl", "req", "-x509", ...subject, "-CA", "root.pem", "-CAkey", "root.key"];
  const intermediate = execFileSync("env", [...clocks.wrap("cross", startDays * dayMs), ...command], { cwd: rootDir });
  return { intermediate, root: readFileSync(join(rootDir, "root.pem")) };
}

describe("a certificate", { concurrency: true }, () => {
  after(() => clocks.remove());

  it("for HTTPS causes a warning, then a critical status, until its file is renewed", async t => {
    const dir = tempDir();
    const { args, ca } = makeCertificate(dir, "chat");
    const node = await TlsNode.start({ args, ca, data: join(dir, "data"), port: await freePort() });
    t.after(() => node.remove().finally(() => rmSync(dir, { recursive: true, force: true })));
    const reissue = daysAgo => issueCertificate(dir, "chat", 90, clocks.wrap("openssl", -daysAgo * dayMs));
    const checkConfig = () => run(["--check-config", "--data", node.data, ...args]);
    const reports = (code, pattern) => {
      let status;
      return until(
        () => `${pattern} in ${status?.text}`,
        async () =>
          (status = await caucus("admin", "status", "--data", node.data)).code === code && pattern.test(status.text),
        { pause: 500 },
      );
    };

    reissue(80);
    await reports(1, /a certificate in \S+chat.pem expires on \d{4}-/);
    assert.match((await checkConfig()).stdout, /Warning: a certificate in \S+ expires on/);

    reissue(91);
    await reports(2, /the HTTPS certificate in \S+chat.pem expired on .*to do: renew/s);
    await assert.rejects(node.handshake(), /expired/);
    const rejected = await checkConfig();
    assert.equal(rejected.code, 2);
    assert.match(rejected.stderr, /expired on/);

    // Clients do not need the expired certificate that follows the new one.
    const expired = readFileSync(join(dir, "chat.pem"));
    reissue(0);
    appendFileSync(join(dir, "chat.pem"), expired);
    await reports(0, /^OK/);
    assert.equal((await checkConfig()).code, 0);
    assert.equal((await node.handshake()).name, "chat");

    appendFileSync(join(dir, "chat.pem"), crossSign(dir, -2).intermediate);
    await reports(1, /an intermediate certificate in \S+chat.pem expired on/);

    reissue(-1);
    assert.match((await checkConfig()).stderr, /is not valid until/);
  });

  it("between nodes may have an intermediate CA, and the CA file may hold a future root", async t => {
    const { dir, args } = makeCerts();
    t.after(() => rmSync(dir, { recursive: true, force: true }));
    const { intermediate, root } = crossSign(dir, 0);
    issueCertificate(join(dir, "next"), "node", 1, clocks.wrap("future", 30 * dayMs));
    appendFileSync(join(dir, "node.pem"), intermediate);
    writeFileSync(join(dir, "ca.pem"), `${root}${readFileSync(join(dir, "next", "ca.pem"))}`);
    const links = ["--cluster-listen", `127.0.0.1:${await freePort()}`];
    const { code, stderr } = await run(["--check-config", "--data", join(dir, "data"), ...links, ...args]);
    assert.equal(code, 0, stderr);
  });

  it("between nodes forbids a stop once it has expired, until its file is renewed", async t => {
    const { dir, args } = makeCerts();
    issueCertificate(dir, "node", 1);
    const cluster = new Cluster();
    t.after(() => cluster.remove().finally(() => rmSync(dir, { recursive: true, force: true })));
    for (let i = 0; i < 3; ++i) await cluster.launch({ begins: i === 0, args, wrap: clocks.wrap("nodes") });
    await cluster.ready();
    await cluster.settled();
    const [first, , last] = cluster.nodes;
    const stopCheck = (what, isWanted) => {
      let body;
      return until(
        () => `${what}: ${JSON.stringify(body)}`,
        async () => {
          ({ body } = await call(first, adminToken(first, 3 * 86400), "GET", "admin/upgrade/check"));
          return body.obstacles && isWanted(body);
        },
        { pause: 500 },
      );
    };

    clocks.set("nodes", dayMs + 60000);
    const isExpired = text => /^node \d: a certificate in \S+node.pem expired on/.test(text);
    await stopCheck("three expired certificates", body => body.obstacles.filter(isExpired).length === 3);

    issueCertificate(dir, "node");
    await stopCheck("a safe stop", body => body.may_stop);
    // The restarted node would reject its peers' old certificates.
    await last.stop();
    await last.up();
    await stopCheck("the restarted node", body => body.may_stop);
  });
});
