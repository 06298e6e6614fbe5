// Tests how a node handles its operating environment: signals, large cookies set by other
// applications on the same host, and `caucus admin` with only --data.
import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { rmSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, freePort, tempDir } from "../lib/node.mjs";
import { TlsNode, makeCertificate } from "../lib/tls.mjs";
import { parallel, until } from "../lib/wait.mjs";

describe("a node", () => {
  let node, ann;
  before(async () => {
    node = await Node.start();
    [ann] = await node.accounts("ann");
  });
  after(() => node?.remove());

  test("survives every signal that does not tell it to stop", async () => {
    const a = await Client.open(node, ann);
    for (const signal of [
      "SIGUSR1",
      "SIGUSR2",
      "SIGPIPE",
      "SIGALRM",
      "SIGWINCH",
      "SIGCHLD",
      "SIGURG",
      "SIGCONT",
      "SIGVTALRM",
      "SIGPROF",
      "SIGIO",
      "SIGPWR",
      "SIGXFSZ",
      "SIGTTOU",
      "SIGHUP",
    ])
      process.kill(node.pid, signal);
    await until("the signals to be logged", () =>
      // The log lines may appear in any order.
      ["nothing_to_reload signal=1", "signal_ignored signal=10", "signal_ignored signal=12"].every(what =>
        node.said.includes(`msg=${what}\n`),
      ),
    );
    await a.ask("conv.list");
    await a.close();
  });

  const cookie = size => ({ cookie: `other=${"c".repeat(size)}` });

  test("accepts 32 KB of headers, for HTTP and WebSocket", async () => {
    for (const size of [9000, 31000]) {
      const reply = await fetch(`${node.http}/healthz`, { headers: cookie(size) });
      assert.equal(reply.status, 200);
      const c = await Client.connect(node, { headers: cookie(size) });
      await c.ask("hello", { token: ann.token });
      await c.close();
    }
    const reply = await fetch(`${node.http}/healthz`, { headers: cookie(33000) });
    assert.equal(reply.status, 431);
  });

  test("frees the memory of large headers on idle connections", async () => {
    const clients = async () =>
      parallel(Array(300).fill(31000), 30, size => Client.connect(node, { headers: cookie(size) }));
    for (const c of await clients()) c.terminate(); // warms up the node's allocator before the measurement
    const before = node.rss();
    const idle = await clients();
    const grown = node.rss() - before;
    for (const c of idle) c.terminate();
    assert(grown < 300 * 20_000, `${grown >> 10} KiB for 300 connections`);
  });
});

describe("caucus admin with only --data", () => {
  const status = data => caucus("admin", "status", "--data", data);
  /// Polls `caucus admin status`, because a node is ready slightly before the cluster status shows it as ready.
  const works = async data => {
    let reply;
    await until(
      () => `the status: ${reply.text}`,
      async () => {
        reply = await status(data);
        return reply.code === 0 && /controller on node 0/.test(reply.text);
      },
    );
  };
  const found = async node => {
    try {
      await works(node.data);
    } finally {
      await node.remove();
    }
  };

  test("finds the node's port, and says if the node is dead", async () => {
    const node = await Node.start();
    const { data } = node;
    try {
      await works(data);
      await node.kill();
      const dead = await status(data);
      assert.equal(dead.code, 2);
      assert.match(dead.text, new RegExp(`^CRITICAL: no node is running with the data directory ${data}: start it`));
      await node.up();
      await works(data);
      await node.stop();
      assert.match((await status(data)).text, /no node is running with/);
    } finally {
      await node.remove();
    }
  });

  test("finds a node that listens on all addresses", async () => found(await Node.start({ host: "0.0.0.0" })));

  const v6 = Object.values(networkInterfaces())
    .flat()
    .some(({ address }) => address === "::1");
  test("finds a node that listens on all IPv6 addresses", { skip: v6 ? false : "this machine has no IPv6" }, async () =>
    found(await Node.start({ host: "[::]" })),
  );

  test("finds a node that lets the system choose its port", async () => {
    const node = new Node({ data: tempDir(), port: 0 });
    try {
      node.launch();
      await until("the port to be said", () => {
        node.port = /msg=listening url=\S+:(\d+)\//.exec(node.said)?.[1] ?? 0;
        return node.port > 0;
      });
      await node.ready();
    } catch (error) {
      await node.remove();
      throw error;
    }
    await found(node);
  });

  test("finds a node with TLS, even if the certificate names another host", async t => {
    const certs = tempDir();
    t.after(() => rmSync(certs, { recursive: true, force: true }));
    const { args, ca } = makeCertificate(certs, "chat.example");
    await found(await TlsNode.start({ data: tempDir(), port: await freePort(), args, ca }));
  });
});
