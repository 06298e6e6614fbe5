// Tests the limits per connection, per user and per IP address, and their errors. All clients are
// local, so they set their IP address through a trusted proxy header.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { Client, Rejected } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node, password, run } from "../lib/node.mjs";
import { claims, keyOf, sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

let node;
let ann;
let bob;

before(async () => {
  node = await Node.start({
    args: [
      "--trusted-proxy",
      "127.0.0.1",
      "--connections-per-user",
      "2",
      "--user-commands-per-second",
      "50",
      "--connections-per-address",
      "3",
      "--logins-per-minute",
      "2",
    ],
  });
  [ann, bob] = await node.accounts("ann", "bob");
});
after(() => node?.remove());

const from = address => ({ "x-forwarded-for": address });

/// Opens a WebSocket without authenticating. If the node rejects it, the error has the HTTP status.
const connect = address => Client.connect(node, { headers: from(address) });

function login(address, fields = {}) {
  return fetch(`${node.http}/api/v1/login`, {
    method: "POST",
    headers: { "content-type": "application/json", ...from(address) },
    body: JSON.stringify({ user: "ann", password, ...fields }),
  });
}

/// Opens an authenticated connection, and retries until the node has released the user's closed
/// connections.
const enter = who =>
  until("room for a session", () =>
    Client.open(node, who).catch(error => (error.code === "rate_limited" ? null : Promise.reject(error))),
  );

test("the hello response includes the node's limits", async () => {
  const c = await Client.open(node, ann);
  const { limits } = c.session;
  assert.equal(limits.user_connections, 2);
  assert.equal(limits.user_commands_per_s, 50);
  assert.equal(limits.commands_per_s, 2000);
  await c.close();
});

test("a user has a limited number of connections; a rejection says when to retry", async () => {
  const open = [await enter(ann), await enter(ann)];
  const third = await Client.connect(node);
  await assert.rejects(
    third.ask("hello", { token: ann.token }),
    error => error instanceof Rejected && error.code === "rate_limited" && error.retry && error.retryAfterMs === 5000,
  );
  assert.equal((await third.end()).code, 4003);
  const held = await fetch(`${node.http}/api/v1/sync`, { headers: { authorization: `Bearer ${ann.token}` } });
  assert.equal(held.status, 429);
  assert.equal(held.headers.get("retry-after"), "5");
  await (await enter(bob)).close();
  await open[0].close();
  await (await enter(ann)).close();
  await open[1].close();
});

test("all connections of a user share one rate limit", async () => {
  const [one, two] = [await enter(bob), await enter(bob)];
  const ask = c => c.ask("conv.info", { conv: "g:none" }).catch(e => e);
  const flood = async () =>
    (await Promise.all(Array.from({ length: 200 }, (_, i) => ask(i % 2 ? one : two)))).filter(
      ({ code }) => code === "rate_limited",
    );
  // The rate limit allows a two-second burst and refills over time, so a slow node may accept the
  // whole first flood.
  let limited = await flood();
  assert(limited.length <= 100, `${limited.length}`);
  if (limited.length === 0)
    limited = await until("a refusal", async () => {
      const more = await flood();
      return more.length > 0 && more;
    });
  assert(limited.every(e => e.retryAfterMs > 0 && e.retryAfterMs <= 20));
  const other = await enter(ann);
  await other.ask("conv.list");
  for (const c of [one, two, other]) await c.close();
});

test("an IP address has a limited number of WebSockets, even behind a proxy", async () => {
  const open = [];
  for (let i = 0; i < 3; ++i) open.push(await connect("192.0.2.1"));
  await assert.rejects(connect("192.0.2.1"), /429/);
  await assert.rejects(connect("203.0.113.9, 192.0.2.1"), /429/);
  open.push(await connect("192.0.2.2"), await connect("2001:db8::1"));
  const [limited] = await node.counters("address_limited");
  assert(limited >= 2);
  await open[0].close();
  await until("room for another one", async () => {
    const c = await connect("192.0.2.1").catch(() => null);
    await c?.close();
    return c !== null;
  });
  for (const c of open.slice(1)) await c.close();
});

test("an IP address has a limited number of password attempts", async () => {
  assert.equal((await login("192.0.2.4", { password: "wrong" })).status, 401);
  assert.equal((await login("192.0.2.4")).status, 200);
  const rejected = await login("192.0.2.4");
  assert.equal(rejected.status, 429);
  assert(Number(rejected.headers.get("retry-after")) >= 1);
  assert.equal((await rejected.json()).code, "rate_limited");
  const renewed = await fetch(`${node.http}/api/v1/token`, {
    method: "POST",
    headers: { authorization: `Bearer ${ann.token}`, ...from("192.0.2.4") },
  });
  assert.equal(renewed.status, 429);
  // A logout is not limited: a user must always be able to end other sessions.
  const { token } = await node.login("ann");
  const ended = await fetch(`${node.http}/api/v1/logout`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}`, ...from("192.0.2.4") },
  });
  assert.equal(ended.status, 200);
  assert.equal((await login("192.0.2.5")).status, 200);
  for (
    let i = 0;
    i < 4;
    ++i // loopback has no limit
  )
    assert.equal((await node.post("/api/v1/login", { user: "ann", password })).status, 200);
});

/// Opens 8 connections at once to a node that also limits loopback. Returns how
/// many it accepted.
async function letIn(...args) {
  const alone = await Node.start({ args: ["--unlimited-address", "192.0.2.1", ...args] });
  try {
    const all = await Promise.all(
      Array.from({ length: 8 }, () => Client.connect(alone, { headers: from("192.0.2.1") }).catch(e => e)),
    );
    const open = all.filter(c => c instanceof Client);
    // The node may close the socket before it has read the whole request.
    for (const c of all) if (!open.includes(c)) assert.match(c.message, /429|ECONNRESET|EPIPE|hang up/);
    for (const c of open) await c.close();
    // Retry, because the per-address limit may reject the metrics request too.
    const [rejected] = await until("the counters", () => alone.counters("address_limited").catch(() => null));
    assert(open.length === all.length || rejected > 0);
    return open.length;
  } finally {
    await alone.remove();
  }
}

test("without a proxy, the limit is for the address of the connection", async () => {
  const count = await letIn("--connections-per-address", "6");
  assert(count >= 1 && count <= 6, `${count}`); // fetch uses some of the allowed connections
});

test("an IP address has a connection rate limit", async () => {
  const count = await letIn("--connects-per-second", "1");
  assert(count < 8, `${count}`);
});

test("an invalid limit is reported", async () => {
  const { code, stderr } = await run(["--trusted-proxy", "proxy"]);
  assert.equal(code, 2);
  assert.match(stderr, /--trusted-proxy: proxy is not an IP address/);
});

// -- sessions and their tokens -----------------------------------------------

const token = (user, seconds) => sign(claims(user, seconds), keyOf(node));

/// Connects with a token that expires in `seconds`. Retries with a new token if the token expires
/// before the connection opens.
const openFor = seconds =>
  until("a short session", () => Client.open(node, { user: "ann", token: token("ann", seconds) }).catch(() => null));

test("a connection closes when its token expires", async () => {
  const c = await openFor(3);
  assert(c.session.token_s <= 3);
  assert.equal((await c.end()).code, 4101);
  const late = await Client.connect(node);
  assert.equal(await late.rejection("hello", { token: token("ann", -1) }), "token_expired");
  await late.end();
});

test("token.renew extends a connection without an interruption", async () => {
  const reply = await fetch(`${node.http}/api/v1/token`, {
    method: "POST",
    headers: { authorization: `Bearer ${token("ann", 60)}` },
  });
  const fresh = (await reply.json()).token;
  const c = await openFor(5);
  const { token_s } = await c.ask("token.renew", { token: fresh });
  assert(token_s > 7 * 24 * 3600 - 60);
  assert.equal(await c.rejection("token.renew", { token: bob.token }), "forbidden");
  assert.equal(await c.rejection("token.renew", { token: "x" }), "bad_token");
  const other = await openFor(6);
  // Without `token.renew`, a connection closes when its token expires.
  assert.equal((await other.end()).code, 4101);
  await c.ask("conv.list");
  await c.close();
});

// -- retries of edits --------------------------------------------------------

test("a late retry of an edit or a reaction does not undo newer ones", async () => {
  const c = await enter(ann);
  const { conv } = await c.ask("conv.create", { kind: "direct", members: ["bob"] });
  const { seq } = await c.send(conv, "one");
  const edit = (text, cid) => c.ask("msg.edit", { conv, seq, body: { text }, cid });
  const cid = randomUUID();
  const first = await edit("two", cid);
  await assert.rejects(edit("four", cid), { code: "conflict" });
  await edit("three", randomUUID());
  assert.deepEqual(await edit("two", cid), { ...first, superseded: true });
  const react = (on, id) => c.ask("msg.react", { conv, seq, reaction: "+1", on, cid: id });
  const put = await react(true, "r1");
  await react(false, "r2");
  assert.deepEqual(await react(true, "r1"), put);
  const { messages } = await c.ask("msg.history", { conv });
  assert.equal(messages[0].body.text, "three");
  assert.equal(messages[0].reactions, undefined);
  await c.close();
});
