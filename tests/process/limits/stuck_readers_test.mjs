// 100 clients in a busy group stop reading. The node's memory must stay within
// its limit, and other clients must be served as before. A client that reads
// again must get the heads and catch up completely. Some clients stay until the
// node closes them, and then resume. One client without any traffic disappears
// silently: only pings can reveal that.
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
const STAY = 10; // how many of them wait until the node closes them
const USERS = 30; // the users of these sockets
const HEALTHY = 8; // clients that read
const PROBES = 60; // messages whose latency is measured
// For each client, limits::write_queue_pause_bytes with everything that waits. The
// rest is for the store, the allocator and the sanitizer with messages of 16
// KiB.
const WRITE_QUEUE = 512 << 10;
const SLACK = 64 << 20;
const SLOWER = 3; // how many times slower the other clients may become
const BUSY = 1000; // ms that is allowed in any case, for a busy machine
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

/// The ms from sending a message to the event of each client that reads.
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

/// The number of the node's connections, without that of this request.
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
  // First, the kernel buffers data for each socket that nobody reads.
  do {
    for (let i = 0; i < 10; ++i, ++sent) {
      await say(`${sent} ${text}`);
      most = Math.max(most, node.rss());
    }
    all = (await degraded()) - already;
  } while (all < STUCK && sent < 1500);
  const took = performance.now() - begin;
  assert(all >= STUCK, `${all} after ${sent} messages`);
  // These must not use more memory.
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
  // Waits until they have read the large messages. A gap would show as `heads`.
  await Promise.all(healthy.map(client => client.when("the newest", () => client.events.some(e => e.seq === head))));
  for (const client of healthy) assert(!client.events.some(e => e.ev === "heads"), "a reader got heads");
  const now = await latencies();
  const show = ({ p50, p90, max }) => `p50 ${p50}, p90 ${p90}, most ${max} ms`;
  console.log(`who reads hears after ${show(unhindered)} with nobody stuck, after ${show(now)} with ${STUCK} stuck`);
  // The machine may stall during one or two of the probes.
  assert(now.p90 < Math.max(SLOWER * unhindered.p90, BUSY));
});

/// Fetches everything that is missing up to the head, with history or sync.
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

/// The log of a client: what it knew before it stopped reading, and its events.
/// Fails if an event came twice or out of order.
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

test("stuck clients get the heads when they read again, and catch up", async () => {
  const begin = performance.now();
  let left = 0;
  let cut = 0; // this machine was so slow that the node closed these clients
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

/// What a closed client does: it reconnects and says what it has.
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
    // Because the kernel may not know yet that the socket is closed.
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
