// Tests that overload affects only the clients that cause it. Heavy senders write as fast as the
// node responds, with a fan-out that no machine can keep up with. Two low-traffic users on the same
// node must be almost unaffected.
//
// This file runs alone, because it uses all cores and asserts a latency limit.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { Client, Gone, Rejected } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node, binary } from "../lib/node.mjs";
import { mint } from "../lib/token.mjs";
import { Chatters } from "../lib/traffic/chatters.mjs";
import { rest, until } from "../lib/wait.mjs";

const LISTENERS = 2000; // connections that only read
const HEAVY_CONNECTIONS = 8; // connections of the sender whose rejections are checked
const FRAME_COMMANDS = 64; // the protocol's maximum number of commands per frame
const LOAD_MS = 4000;
const QUIET_MS = 1000; // latency limit for the two low-traffic users
const GROWTH = 64 << 20; // allowed memory growth in the second half of the run

// Disable the per-client limits, so that only overload can cause `rate_limited`.
const args = ["--connections-per-user", "0", "--commands-per-second", "0", "--user-commands-per-second", "0"];

const pairs = { users: 32, senders: ["--scenario", "send", "--connections", "32", "--window", "2048"] };
const room = {
  users: 120,
  senders: ["--scenario", "fanout", "--connections", "120", "--members", "120", "--window", "512"],
};

let single, startingCluster;
let runs = 0;

before(async () => {
  // Cluster startup is mostly idle time, so the single-node tests run meanwhile.
  startingCluster = Cluster.start(2, { args });
  startingCluster.catch(() => {}); // the test that awaits the cluster reports the error
  single = await Node.start({ args });
});
after(() =>
  Promise.all([
    single?.remove(),
    startingCluster.then(
      cluster => cluster.remove(),
      () => {},
    ),
  ]),
);

/// Sanitizers make every step several times slower.
const slowness = node => (/lib[at]san/.test(readFileSync(`/proc/${node.pid}/maps`, "utf8")) ? 5 : 1);

/// Runs `caucus load` until the test stops it.
function startLoad(node, ...options) {
  const child = spawn(
    join(dirname(binary), "caucus"),
    ["load", "--url", node.http.replace("http", "ws"), "--seconds", "600", ...options],
    { stdio: ["ignore", "ignore", "pipe"] },
  );
  const ended = once(child, "close");
  const load = { said: "", stop: () => (child.kill("SIGKILL"), ended) };
  child.stderr.on("data", bytes => (load.said += bytes));
  return load;
}

/// A heavy sender that, unlike `caucus load`, records its errors and the delay between
/// acknowledgement and delivery.
class HeavySender {
  rejections = [];
  #longest = 0;
  #waiting = []; // [{ seq, confirmed }]: messages whose event has not arrived

  /// `sessions` write to `conv`, and `listener` reads. All belong to one user.
  constructor(sessions, listener, conv) {
    Object.assign(this, { sessions, listener, conv });
    this.running = Promise.all([this.#listen(), ...sessions.map(one => this.#send(one))]);
    this.running.catch(() => {}); // `stop` reports the error
  }

  get backlogMs() {
    const oldest = this.#waiting[0]?.confirmed ?? Infinity;
    return Math.round(Math.max(this.#longest, performance.now() - oldest));
  }

  /// Under overload, the node reads busy sockets round-robin, one frame at a time. Small frames
  /// would only queue in TCP, so provoking a rejection needs full frames on many sockets.
  async #send(session) {
    for (;;) {
      session.events.length = 0;
      const frame = Array.from({ length: FRAME_COMMANDS }, () => ({
        op: "msg.send",
        conv: this.conv,
        cid: randomUUID(),
        body: { text: "more" },
      }));
      await Promise.all(session.askTogether(frame).map(response => this.#record(response)));
    }
  }

  async #record(response) {
    try {
      const { seq } = await response;
      this.#waiting.push({ seq, confirmed: performance.now() });
    } catch (error) {
      if (!(error instanceof Rejected)) throw error;
      this.rejections.push(error);
      await rest(error.retryAfterMs);
    }
  }

  async #listen() {
    let head = 0;
    return this.listener.when(
      "the end of the session",
      () => {
        for (const event of this.listener.events.splice(0))
          head = Math.max(head, event.heads?.[this.conv] ?? event.seq ?? 0);
        this.#longest = this.backlogMs;
        while (this.#waiting[0]?.seq <= head) this.#waiting.shift();
      },
      600000,
    );
  }

  async stop() {
    for (const session of [...this.sessions, this.listener]) session.terminate();
    await this.running.catch(error => {
      if (!(error instanceof Gone)) throw error;
    });
  }
}

/// Runs heavy senders on the node `from` against listeners on the node `to`, where the two
/// low-traffic users are also connected. Returns the measurements.
async function overload(from, to, { users, senders }) {
  const prefix = `run${++runs}`;
  const accounts = ["--users", `${users}`, "--user-prefix", prefix];
  const quiet = await to.accounts(`${prefix}-ann`, `${prefix}-bob`);
  const parts = [startLoad(to, ...accounts, "--scenario", "idle", "--connections", `${LISTENERS}`)];
  try {
    await until(
      () => `the listeners: ${parts[0].said}`,
      () => parts[0].said.includes(`${LISTENERS} connections, `),
      { ms: 120000 },
    );
    const [listener, ...sessions] = await Promise.all(
      [to, ...Array(HEAVY_CONNECTIONS).fill(from)].map(node => Client.open(node, mint(node, `${prefix}-0`))),
    );
    const pair = await Chatters.begin(to, ...quiet);
    parts.push(startLoad(from, ...accounts, ...senders));
    const { conv } = await sessions[0].event("the first message of the load", event => event.ev === "message");
    const heavy = new HeavySender(sessions, listener, conv);
    parts.push(heavy);
    const halfMs = (slowness(to) * LOAD_MS) / 2;
    await rest(halfMs);
    const memory = [from, to].map(node => node.rss());
    await rest(halfMs);
    const growth = Math.max(...[from, to].map((node, i) => node.rss() - memory[i]));
    const { backlogMs, rejections } = heavy;
    await Promise.all(parts.splice(0).map(part => part.stop()));
    return { quiet: await pair.end(), backlogMs, growth, rejections };
  } finally {
    await Promise.all(parts.map(part => part.stop()));
  }
}

/// The sum of a metric over these nodes.
async function sumOf(name, nodes) {
  let sum = 0;
  for (const node of new Set(nodes)) {
    const text = await node.metrics();
    sum += Number(new RegExp(`^caucus_${name} (\\d+)`, "m").exec(text)?.[1]);
  }
  return sum;
}

async function expectFairness(t, from, to, shape) {
  const { quiet, backlogMs, growth, rejections } = await overload(from, to, shape);
  t.diagnostic(
    `quiet pair, ms: ${JSON.stringify(quiet)}; backlog: ${
      backlogMs
    } ms; memory: ${growth >> 20} MiB more; ${rejections.length} refusals`,
  );
  assert(quiet.max < slowness(to) * QUIET_MS, `the quiet pair waited ${quiet.max} ms`);
  assert(growth < GROWTH, `memory grew by ${growth >> 20} MiB`);
  assert(rejections.length > 0, "the heavy sender was never refused");
  for (const { code, retry, retryAfterMs } of rejections)
    assert.deepEqual([code, retry, retryAfterMs > 0], ["rate_limited", true, true]);
  for (const name of ["sends_delayed_total", "sends_refused_total", "fan_out_delay_seconds_count"])
    assert((await sumOf(name, [from, to])) > 0, `caucus_${name} shows nothing`);
}

test("many small conversations overload a node, and only their senders suffer", t =>
  expectFairness(t, single, single, pairs));

test("one large room overloads a node, and only its senders suffer", t => expectFairness(t, single, single, room));

test("back-pressure reaches senders on another node", async t => {
  const {
    nodes: [from, to],
  } = await startingCluster;
  await expectFairness(t, from, to, room);
});
