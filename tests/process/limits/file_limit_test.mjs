// Tests that client sockets cannot use up the file descriptors that RocksDB needs.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, readdirSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Node, binary, limited, run, tempDir } from "../lib/node.mjs";
import { longMs, parallel, until, within } from "../lib/wait.mjs";
import { Visitor, visitorArgs } from "./visitor.mjs";

const FILES = 700;
/// With a limit of 700 file descriptors, the node reserves a quarter for uses other than sockets.
const SOCKETS = 525;

/// The process's soft limit of open files, from /proc.
function softLimit(node) {
  const limits = readFileSync(`/proc/${node.pid}/limits`, "utf8");
  return Number(/Max open files\s+(\d+)/.exec(limits)[1]);
}

function tables(node) {
  return readdirSync(node.data, { recursive: true }).filter(name => String(name).endsWith(".sst")).length;
}

/// A TCP connection that sends nothing. `refused` is true once it has closed.
async function idle(node, localAddress) {
  const socket = connect({ port: node.port, host: "127.0.0.1", localAddress });
  socket.on("error", () => {});
  socket.on("close", () => {
    socket.rejected = true;
  });
  socket.resume();
  await within(longMs, "a TCP connection", once(socket, "connect"));
  return socket;
}

describe("a node that may open 700 files", () => {
  let node, ann, a, conv;
  const sockets = [];

  before(async () => {
    node = await Node.start({ ulimit: `-n ${FILES}`, args: visitorArgs });
    [ann] = await node.accounts("ann");
    a = await Client.open(node, ann);
    ({ conv } = await a.ask("conv.create", { kind: "group", members: ["ann"], title: "alone" }));
  });
  after(async () => {
    for (const socket of sockets) socket.destroy();
    await node?.remove();
  });

  test("logs how many files sockets may use", () => {
    assert.match(node.said, new RegExp(`msg=file_limit files=${FILES} connections_max=${SOCKETS} `));
  });

  test("rejects sockets that would use the reserved files", async () => {
    const count = 1000;
    sockets.push(...(await parallel(Array.from({ length: count }), 50, () => idle(node))));
    const open = () => sockets.filter(s => !s.rejected).length;
    // Fewer than SOCKETS stay open, because the test's WebSocket and HTTP connections count towards the
    // limit too.
    await until(
      () => `refusals; ${open()} are open`,
      () => open() < SOCKETS,
    );
    assert(open() > SOCKETS - 20, `only ${open()} were let in`);
    const files = readdirSync(`/proc/${node.pid}/fd`).length;
    assert(files < FILES - 50, `${files} of ${FILES} files are open`);
  });

  test("still writes tables and logs while all sockets are in use", async () => {
    const had = tables(node);
    const text = "x".repeat(15000);
    // Write more than RocksDB keeps in memory, so that it has to create files.
    for (let round = 0; tables(node) <= had; ++round) {
      assert(round < 20, "no table was written");
      await a.sendMany(conv, 400, i => `${i} ${text}`);
    }
    assert(node.alive, node.said);
  });

  test("accepts clients again once sockets are free", async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    const again = await until("a place", () => Client.open(node, ann).catch(() => null));
    await again.send(conv, "here again");
    await again.close();
  });

  test("evicts idle sockets of 50 IP addresses to admit other clients", async t => {
    const visitors = [
      new Visitor(node, "127.3.0.1", false),
      new Visitor(node, "127.4.0.1", false),
      new Visitor(node, "192.0.2.1"),
    ];
    t.after(() => {
      for (const visitor of visitors) visitor.leave();
    });
    const connectWhenAdmitted = visitor => until("a connection", () => visitor.connect(ann.token).catch(() => null));
    const neighbour = await connectWhenAdmitted(visitors[0]);
    for (let i = 0; i < 1000; ++i) sockets.push(await idle(node, `127.3.0.${1 + Math.floor(i / 20)}`));
    for (const visitor of visitors.slice(1)) await (await connectWhenAdmitted(visitor)).ask("conv.list");
    await until("an eviction", async () => (await node.counters("connections_evicted").catch(() => []))[0] > 0);
    await neighbour.ask("conv.list");
  });
});

test("the soft limit is raised to the hard one", async () => {
  const node = await Node.start({ ulimit: "-S -n 300" });
  try {
    assert(softLimit(node) > 300, `it is ${softLimit(node)}`);
  } finally {
    await node.remove();
  }
});

test("with too few files, a node refuses to start and says why", async () => {
  const data = tempDir();
  const [shell, ...line] = limited("-n 100", [binary, "--data", data]);
  const { code, stderr: said } = await run(line, { program: shell });
  rmSync(data, { recursive: true, force: true });
  assert.equal(code, 2);
  assert.match(said, /open file limit \(ulimit -n\) is 100;/);
});
