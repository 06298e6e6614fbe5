// Tests that one account which causes as much work as possible does not delay other users.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, Rejected } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Crowd } from "../lib/traffic/crowd.mjs";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const SIZE = 4999; // with the creator, the longest allowed member list (`limits::users_per_command_max`)
const SECONDS = 4; // how long each attack lasts
// The maximum chat latency during an attack, in ms. About 500 ms is normal on an idle machine. Without rate limiting,
// the first test's groups would take over a minute to create.
const LONG = 10000;

const crowd = new Crowd();
const names = Array.from({ length: SIZE }, (_, i) => `m${String(i).padStart(4, "0")}`);

let node;

before(async () => {
  node = await Node.start({ args: [...crowd.args, ...(process.env.COSTS_ARGS ?? "").split(" ").filter(Boolean)] });
  await crowd.create(node, names);
});
after(async () => {
  await node?.remove();
  crowd.remove();
});

/// Lets two other users chat while `attack(client, goOn)` runs. Returns their maximum message
/// latency in ms, and the attack's rejections.
async function talkBeside(what, attack) {
  const [ann, bob] = [await Client.open(node, crowd.account("ann")), await Client.open(node, crowd.account("bob"))];
  const { conv } = await ann.ask("conv.create", { kind: "direct", members: ["bob"] });
  const attacker = await until(
    "the debt of the last attack to be paid",
    () => Client.open(node, crowd.account("mallory")).catch(() => null),
    { pause: 200 },
  );
  const start = performance.now();
  const end = start + SECONDS * 1000;
  const goOn = () => performance.now() < end;
  const waits = [];
  const talk = async () => {
    while (goOn()) {
      const begin = performance.now();
      const { seq } = await ann.send(conv, "hello");
      await bob.event("it", e => e.conv === conv && e.seq === seq);
      waits.push(performance.now() - begin);
      await sleep(10);
    }
  };
  const [, tried] = await Promise.all([talk(), attack(attacker, goOn)]);
  const seconds = (performance.now() - start) / 1000;
  waits.sort((a, b) => a - b);
  const worst = waits.at(-1);
  console.log(
    `${what}: ${tried.done} done, ${tried.rejected} refused; another ` +
      `user's messages took ${waits[waits.length >> 1].toFixed(0)} ms, at most ${worst.toFixed(0)} ms`,
  );
  for (const c of [ann, bob, attacker]) c.terminate();
  return { worst, seconds, ...tried };
}

/// Sends commands without a pause, `width` at a time. Ignores the node's retry delay after a rejection.
async function flood(client, goOn, width, op, fields) {
  const tried = { done: 0, rejected: 0 };
  await Promise.all(
    Array.from({ length: width }, async () => {
      while (goOn()) {
        try {
          await client.ask(op, fields(), 120000);
          ++tried.done;
        } catch (error) {
          if (!(error instanceof Rejected)) throw error;
          assert.match(error.code, /^(rate_limited|too_many_in_flight|unavailable|timeout)$/);
          if (error.code === "rate_limited") assert(error.retryAfterMs > 0);
          ++tried.rejected;
          await sleep(5);
        }
      }
    }),
  );
  return tried;
}

/// Sends commands at a fixed rate, regardless of the responses. Sends raw frames, because
/// validating so many usernames in this process would distort the measured chat latency.
async function create(client, goOn) {
  const members = JSON.stringify(names);
  for (let rid = 1000; goOn(); ++rid) {
    client.raw(`{"op":"conv.create","rid":${rid},"kind":"group","members":${members}}`);
    await sleep(50);
  }
  await client.when("a refusal", () => client.events.some(e => e.err?.code === "rate_limited"));
  const responses = client.events.filter(e => e.re >= 1000);
  const rejected = responses.filter(e => e.err?.code === "rate_limited");
  assert(rejected.every(({ err }) => err.retry_after_ms > 0));
  return { done: responses.filter(e => e.ok).length, rejected: rejected.length };
}

test("creating groups of thousands does not delay others", async () => {
  const { worst, seconds, done, rejected } = await talkBeside(`groups of ${SIZE}`, create);
  assert(rejected > 0);
  // The rate limit is 4,000 cost units per second, plus a burst of 8,000, plus one command that may
  // overdraw the budget.
  assert(done <= ((seconds + 2) * 4000) / SIZE + 1, `${done} in ${seconds} s`);
  assert(worst < LONG, `${worst} ms`);
});

test("heavy reads do not delay others", async () => {
  const { worst, done } = await talkBeside("pages of sync", (client, goOn) =>
    flood(client, goOn, 4, "sync", () => ({ since: {} })),
  );
  assert(done > 0);
  assert(worst < LONG, `${worst} ms`);
});

test("a user's daily byte quota spans all connections and survives restarts", async () => {
  const small = await Node.start({ args: ["--user-bytes-per-day", "200K"] });
  try {
    const [eve, joe] = await small.accounts("eve", "joe");
    const headers = { authorization: `Bearer ${eve.token}`, "content-type": "application/json" };
    let c = await Client.open(small, eve);
    const { conv } = await c.ask("conv.create", { kind: "group", members: ["joe"] });
    const write = () =>
      c.send(conv, "x".repeat(15000)).then(
        () => 1,
        e => e,
      );
    const writeAll = async () => {
      for (let count = 0; ; ++count) {
        const result = await write();
        if (result !== 1) return [count, result];
        assert(count < 20, "no end");
      }
    };
    const [count, rejected] = await writeAll();
    assert(count >= 12 && count <= 15, `${count}`);
    assert.equal(rejected.code, "quota_exceeded");
    assert.equal(rejected.retry, false);
    assert(rejected.retryAfterMs > 0 && rejected.retryAfterMs <= 86400000);
    assert.match(rejected.message, /daily write quota of 200 KiB/);
    const posted = await fetch(`${small.http}/api/v1/conversations/${encodeURIComponent(conv)}/messages`, {
      method: "POST",
      headers,
      body: JSON.stringify({ cid: "a", body: {} }),
    });
    assert.equal(posted.status, 429);
    assert(Number(posted.headers.get("retry-after")) > 0);
    assert.equal((await posted.json()).code, "quota_exceeded");
    assert.equal((await c.ask("msg.history", { conv })).messages.length, count);
    const other = await Client.open(small, joe);
    await other.send(conv, "others may");
    other.terminate();
    c.terminate();
    await small.stop();
    await small.up();
    c = await Client.open(small, eve);
    // After a restart, a message or two may still be accepted, because the shard reports the user's
    // exhausted quota only in its response to a message.
    const [more] = await writeAll();
    assert(more <= 2, `${more}`);
    c.terminate();
  } finally {
    await small.remove();
  }
});

test("/metrics has the sizes of the store", async () => {
  await until("sizes of the store", async () =>
    /^caucus_rocksdb_keys\{family="data"\} [1-9]/m.test(await node.metrics()),
  );
});
