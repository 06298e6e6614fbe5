// Tests that a node transfers all its leaderships under load, without any client waiting for an
// election. A drained node also redirects its clients to other nodes in small batches, and no
// client gets an error.
import assert from "node:assert/strict";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { after, before, test } from "node:test";
import { figures } from "../lib/traffic/chatters.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster, moveMs } from "../lib/cluster.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { parallel, until } from "../lib/wait.mjs";

const waitMs = 1000; // an election takes longer
const attempts = 3;
// The client timeout in ms, long enough that clients switch nodes only when a `goaway` event redirects them.
const patience = 20000;
const listenersCount = 20; // receive-only clients, in addition to the senders
const goingAway = 4000; // close code
// With so few clients, each I/O thread of a draining node redirects one client per `limits::control_tick`.
const tickMs = 250;

let cluster;

before(async () => {
  cluster = await Cluster.start(3, { args: ["--io-threads", "1"] });
});
after(() => cluster?.remove());

/// Opens a client that only listens, and reconnects to the node that a `goaway` event names.
async function listen(node, account) {
  const client = await Client.open(node, account);
  const left = client
    .when("a goaway", () => client.goaway, moveMs)
    .then(async goaway => {
      const at = performance.now();
      assert.equal((await client.end()).code, goingAway);
      const next = cluster.nodes.find(one => one.http === goaway.url);
      const again = await Client.open(next, account);
      assert.equal(again.session.node, next.number);
      again.terminate();
      return { at, ...goaway };
    });
  left.catch(() => {}); // the test awaits it later
  return { left };
}

test("a drain rejects no command and loses no client", async () => {
  const leaving = cluster.nodes[1];
  const staying = cluster.others(leaving);
  const urls = staying.map(node => node.http);
  const [account] = await leaving.accounts("listener");
  const traffic = await Traffic.begin(cluster, { users: 6, patience });
  try {
    const listeners = await parallel(Array(listenersCount).fill(), 5, () => listen(leaving, account));
    const at = node => traffic.roamers.filter(each => each.visited.at(-1) === node);
    const going = at(leaving);
    assert(going.length >= 4, "nobody writes at the node");
    const stalls = monitorEventLoopDelay();
    stalls.enable();
    const begin = performance.now();
    await cluster.operate(leaving.number, "drain", staying[0]);
    await until(
      "its leaders and its clients to be gone",
      async () => {
        const { nodes } = await cluster.status(staying[0]);
        const one = nodes.find(each => each.node === leaving.number);
        return one.leaders === 0 && one.connections === 0;
      },
      { ms: moveMs, pause: 100 },
    );
    const took = Math.round(performance.now() - begin);
    await traffic.everyoneWrites();
    await until("a goaway for each client", () =>
      going.every(each => each.goaways.length + each.rejections.length > 0),
    );
    for (const each of going) assert.deepEqual(each.rejections, []);

    const told = [...(await Promise.all(listeners.map(({ left }) => left))), ...going.flatMap(each => each.goaways)];
    assert.equal(told.length, listenersCount + going.length);
    for (const { url, delay_ms } of told) {
      assert(urls.includes(url), `sent to ${url}`);
      assert(delay_ms > 0);
    }
    const times = told.map(one => Math.ceil(one.at - begin)).sort((a, b) => a - b);
    for (const [i, ms] of times.entries()) assert(ms >= (i - 1) * tickMs, `clients left after ${times} ms`);
    // If this process stalls, it receives many events at once, so allow for its longest stall.
    const half = times.length >> 1;
    for (const [i, ms] of times.slice(half).entries())
      assert(ms - times[i] + stalls.max / 1e6 >= tickMs, `half of the clients left at once: ${times} ms`);
    for (const each of traffic.roamers) {
      assert.deepEqual(each.rejections, []);
      assert.notEqual(each.visited.at(-1), leaving);
      assert.equal(each.visited.length, going.includes(each) ? 2 : 1);
    }
    console.log(
      `drain: ${told.length} clients sent away, the last one gone after ${took} ms; the slowest command took ${Math.round(traffic.history.slowest(begin))} ms`,
    );

    // The drained node redirects new clients, so only the others are checked.
    console.log(`drain: ${await traffic.end({ alive: staying })}`);
    for (const each of traffic.roamers) assert.deepEqual(each.rejections, []);
    await cluster.operate(leaving.number, "undrain", staying[0]);
  } finally {
    await traffic.close();
  }
});

/// Returns the typical send latency in ms under the machine's current load.
const usual = ({ sends }) => figures(sends.filter(one => one.acked).map(one => one.acked - one.invoked)).p50;

/// Runs `work(victim)` under load, where `victim` is the node that leads the most Raft groups and
/// `work` makes it transfer leadership. Returns whether all messages stayed within the latency
/// limit.
async function through(name, work) {
  await Promise.all(cluster.nodes.filter(node => !node.alive).map(node => node.up()));
  const { nodes } = await cluster.settled();
  const most = nodes.reduce((a, b) => (b.leaders > a.leaders ? b : a));
  const victim = cluster.nodes.find(node => node.number === most.node);
  const staying = cluster.others(victim);
  // Clients use the other nodes only, because the victim redirects its own clients.
  const traffic = await Traffic.begin(cluster, { users: 4, patience, nodes: () => staying });
  try {
    const limit = waitMs + 10 * usual(traffic.history);
    const begin = performance.now();
    await work(victim, staying[0]);
    await traffic.everyoneWrites();
    const slowest = Math.round(traffic.history.slowest(begin));
    console.log(
      `${name}: the slowest message took ${slowest} ms, the limit is ${limit} ms (leader of ${most.leaders} groups)`,
    );
    console.log(`${name}: ${await traffic.end({ alive: staying })}`);
    return slowest < limit;
  } finally {
    await traffic.close();
  }
}

/// Makes several attempts, because a stalled machine also delays messages, but rarely in every attempt.
async function delaysNothing(name, work) {
  for (let i = 1; !(await through(name, work)); ++i)
    assert(i < attempts, `messages waited in each of ${attempts} attempts`);
}

test("draining a node delays no message for long", () =>
  delaysNothing("drain", async (victim, other) => {
    await cluster.operate(victim.number, "drain", other);
    await until(
      "its leaders to be gone",
      async () => {
        const { nodes } = await cluster.status(other);
        return nodes.find(one => one.node === victim.number).leaders === 0;
      },
      { pause: 100 },
    );
    await cluster.operate(victim.number, "undrain", other);
  }));

test("stopping a node delays no message for long", () => delaysNothing("stop", victim => victim.stop()));
