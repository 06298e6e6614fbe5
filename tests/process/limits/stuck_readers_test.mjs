// 100 clients in a busy group stop reading. The node's memory must stay bounded, and other clients
// must be unaffected. A client that reads again must receive a `heads` event with the latest seqs,
// and catch up completely. Some clients stay stalled until the node disconnects them, and then
// resume. One idle client disappears silently, which only pings can detect.
import assert from "node:assert/strict";
import { once } from "node:events";
import { get } from "node:http";
import { after, before, test } from "node:test";
import { Client, Gone } from "../lib/client.mjs";
import { figures } from "../lib/traffic/chatters.mjs";
import { Log, readAll } from "../lib/log.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken, mint } from "../lib/token.mjs";
import { parallel, rest, until } from "../lib/wait.mjs";

const STUCK = 100; // sockets
const STAY = 10; // sockets that stay stalled until the node closes them
const USERS = 30; // the number of users who own the stalled sockets
const HEALTHY = 8; // clients that read
const PROBES = 60; // messages whose latency is measured
// The memory budget. WRITE_QUEUE is per client: limits::write_queue_pause_bytes plus pending data. SLACK allows for the
// overhead of RocksDB, the allocator and the sanitizer.
const WRITE_QUEUE = 512 << 10;
const SLACK = 64 << 20;
const SLOWER = 3; // how many times slower the other clients may become
const BUSY = 1000; // latency in ms that is always acceptable on a busy machine
const STALLED = 60000; // limits::stalled_reader_timeout

let node, conv, writer, healthy, stuck, head, prefix, unhindered, pausedAt;
let vanished; // a client in no conversation, so that nothing is sent to it

before(async () => {
  node = await Node.start();
  const names = Array.from({ length: USERS }, (_, i) => `stuck${i}`);
  const readers = Array.from({ length: HEALTHY }, (_, i) => `reader${i}`);
  await parallel(["writer", "vanished", ...names, ...readers], 4, name => node.register(name));
  const account = name => mint(node, name);
  writer = await Client.open(node, account("writer"));
  ({ conv } = await writer.ask("conv.create", { kind: "group", title: "busy", members: [...names, ...readers] }));
  healthy = await Promise.all(readers.map(name => Client.open(node, account(name))));
  unhindered = await latencies();
  stuck = await parallel(Array(STUCK).fill(), 20, async (_, i) => {
    const who = account(names[i % USERS]);
    return { who, client: await Client.open(node, who) };
  });
  prefix = (await readAll(writer, conv)).inOrder();
  await say("all are here");
  await Promise.all(stuck.map(({ client }) => client.hears(conv, 1)));
  await writer.ask("contact.add", { user: "vanished" });
  vanished = await Client.open(node, account("vanished"));
  await writer.event("a contact", e => isOf("vanished", "online", e));
  for (const client of [vanished, ...stuck.map(one => one.client)]) client.pause();
  pausedAt = performance.now();
});
after(() => node?.remove());

const isOf = (user, status, e) => e.ev === "presence" && e.user === user && e.status === status;

async function say(text) {
  ({ seq: head } = await writer.send(conv, text));
  return head;
}

/// Measures the delivery latency in ms to each healthy client.
async function latencies() {
  const times = [];
  for (let i = 0; i < PROBES; ++i) {
    const from = performance.now();
    const text = `probe ${i} ${from}`;
    await Promise.all([
      say(text),
      ...healthy.map(async client => {
        await client.event(text, e => e.body?.text === text);
        times.push(performance.now() - from);
        client.events.splice(0, client.events.length - 1);
      }),
    ]);
    await rest(10);
  }
  return figures(times);
}

/// Returns the number of open connections, excluding this metrics request.
async function connections() {
  const asked = get(`${node.http}/metrics`, { agent: false, headers: { authorization: `Bearer ${adminToken(node)}` } });
  const [reply] = await once(asked, "response");
  let text = "";
  for await (const piece of reply) text += piece;
  return Number(/^caucus_connections (\d+)$/m.exec(text)[1]) - 1;
}

test("stuck clients use only a limited amount of memory", async () => {
  const begin = performance.now();
  const was = node.rss();
  let most = was;
  let sent = 0;
  const text = "x".repeat(16000);
  const degraded = async () => (await node.counters("write_queue_degraded"))[0];
  const already = await degraded();
  let all;
  // The first messages only fill the kernel's socket buffers.
  do {
    for (let i = 0; i < 10; ++i, ++sent) {
      await say(`${sent} ${text}`);
      most = Math.max(most, node.rss());
    }
    all = (await degraded()) - already;
  } while (all < STUCK && sent < 1500);
  const took = performance.now() - begin;
  assert(all >= STUCK, `${all} after ${sent} messages`);
  // Further messages must not increase memory use.
  for (let i = 0; i < 50; ++i) await say(`more ${text}`);
  most = Math.max(most, node.rss());
  const bound = STUCK * WRITE_QUEUE + SLACK;
  const mib = bytes => (bytes / 1048576).toFixed(0);
  console.log(
    `${STUCK} sockets stuck after ${sent} messages of 16 KB, ${(took / 1000).toFixed(
      1,
    )} s; RSS ${mib(was)} MiB before, ${mib(most)} MiB at most: ${mib(most - was)} MiB more, the bound is ${mib(
      bound,
    )} MiB`,
  );
  assert(most - was < bound, `it took ${mib(most - was)} MiB`);
});

test("stuck clients do not slow down the others", async () => {
  // Wait until the healthy clients have read the large messages. They must get no `heads` event, which
  // a node sends in place of messages that it skips for a slow reader.
  await Promise.all(healthy.map(client => client.when("the newest", () => client.events.some(e => e.seq === head))));
  for (const client of healthy) assert(!client.events.some(e => e.ev === "heads"), "a reader got heads");
  const now = await latencies();
  const show = ({ p50, p90, max }) => `p50 ${p50}, p90 ${p90}, most ${max} ms`;
  console.log(`who reads hears after ${show(unhindered)} with nobody stuck, after ${show(now)} with ${STUCK} stuck`);
  // The machine may stall during one or two of the probes.
  assert(now.p90 < Math.max(SLOWER * unhindered.p90, BUSY));
});

/// Fetches everything that is missing up to the latest seq, with history or sync.
async function catchUp(client, log, how) {
  for (let after; how === "sync" && log.contiguous < head; ) {
    const page = await client.ask("sync", { since: { [conv]: log.contiguous }, after });
    for (const row of page.conversations) if (row.conv === conv) log.addAll(row.messages);
    if (!page.conversations.some(row => row.conv === conv && !row.complete)) break;
  }
  while (log.contiguous < head) {
    const { messages } = await client.ask("msg.history", { conv, after: log.contiguous, limit: 100 });
    assert(messages.length > 0, `an empty page at ${log.contiguous}`);
    log.addAll(messages);
  }
  assert.equal(log.contiguous, head);
}

/// Builds a client's log from the conversation events that it received before and after stalling. Fails
/// on a duplicate or out-of-order event.
function heard(client) {
  const log = new Log(conv);
  log.addAll(prefix);
  let last = 0;
  for (const event of client.messages(conv)) {
    assert(event.seq > last, `${event.seq} after ${last}`);
    last = event.seq;
    log.add(event);
  }
  return log;
}

test("stuck clients get the latest seqs when they read again, and catch up", async () => {
  const begin = performance.now();
  let left = 0;
  let cut = 0; // clients that the node disconnected because the machine was slow
  await parallel(stuck.slice(STAY), 10, async ({ who, client }, i) => {
    client.resume();
    try {
      const { heads } = await client.event("heads", e => e.ev === "heads");
      assert.deepEqual(Object.keys(heads), [conv]);
      assert(heads[conv] <= head);
      const log = heard(client);
      left += head - log.size;
      await catchUp(client, log, i % 2 ? "sync" : "history");
    } catch (error) {
      if (!(error instanceof Gone)) throw error;
      ++cut;
      await comeBack(who, client);
    }
    client.terminate();
    client.events.length = 0;
  });
  const told = STUCK - STAY - cut;
  const seconds = ((performance.now() - begin) / 1000).toFixed(1);
  console.log(
    `${told} were told heads and caught up, ${cut} had to resume, in ${seconds} s; each had missed ${Math.round(
      left / told,
    )} of ${head} messages`,
  );
  assert(told > 0, "nobody was told heads");
  assert(left > 0, "nobody had missed anything");
});

/// Reconnects a disconnected client and resumes from its last seq.
async function comeBack(who, client) {
  const log = heard(client);
  const again = await Client.open(node, who);
  const page = await again.ask("sync", { since: { [conv]: log.contiguous } });
  for (const row of page.conversations) if (row.conv === conv) log.addAll(row.messages);
  await catchUp(again, log, "history");
  again.terminate();
}

test("stuck clients are closed after 60 s, and resume", async () => {
  await until("the node to close who takes nothing", async () => (await connections()) <= HEALTHY + 1, {
    ms: 4 * STALLED,
    pause: 500,
  });
  const took = performance.now() - pausedAt;
  console.log(`all who took nothing were gone ${(took / 1000).toFixed(1)} s after ` + "they stopped reading");
  assert(took > STALLED, "that was too early");
  await parallel(stuck.slice(0, STAY), 5, async ({ who, client }) => {
    client.resume();
    // Write to the socket, because the kernel may not have detected the disconnect yet.
    client.raw(`{"op":"presence.unwatch"}`);
    assert.equal((await client.end()).code, 1006);
    await comeBack(who, client);
  });
});

test("a client that answers no ping is closed and reported as offline", async () => {
  await writer.event("the end", e => isOf("vanished", "offline", e), 2 * STALLED);
  vanished.terminate();
  await node.stop();
});
