// Tests that password guessing cannot delay other users, leak information, or delay the node's shutdown.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { after, before, test } from "node:test";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node, password } from "../lib/node.mjs";
import { claims, keyOf, sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

let node;
let ann;
let bob;
let alone; // login latency in ms on an idle node

// With one password hashing thread, all logins wait in one queue.
before(async () => {
  node = await Node.start({ args: ["--account-threads", "1"], realHashes: true });
  [ann, bob] = await node.accounts("ann", "bob");
  const times = [];
  for (let i = 0; i < 3; ++i) times.push((await timed(() => node.login("ann"))).ms);
  alone = Math.min(...times);
});
after(() => node?.remove());

/// Checks that a request was not queued behind 200 logins. The time limit allows for a few logins and
/// for a busy machine.
const wasQuick = (what, ms) => assert(ms < 3000 + 40 * alone, `${what} took ${ms} ms, a login alone ${alone} ms`);

/// Starts a login request from the local IP address `address`, and returns the socket.
function knock(user, guess, address = "127.0.0.1") {
  const body = JSON.stringify({ user, password: guess });
  const socket = connect({ host: "127.0.0.1", port: node.port, localAddress: address });
  socket.on("error", () => {});
  socket.write(
    "POST /api/v1/login HTTP/1.1\r\nHost: h\r\n" + `Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
  );
  return socket;
}

/// Starts `size` logins, each for a different user to avoid per-user throttling. Returns the
/// sockets once the node has read all requests.
async function crowd(size, address) {
  const [before] = await node.counters("http_requests");
  const sockets = Array.from({ length: size }, (_, i) => knock(`stranger${i}`, "a wrong guess", address));
  let asked = 0; // the number of polls below, each of which also increments `http_requests`
  await until(
    "the node to have read them",
    async () => (await node.counters("http_requests"))[0] >= before + size + ++asked,
  );
  return sockets;
}

async function timed(work) {
  const begin = performance.now();
  const result = await work();
  return { ms: performance.now() - begin, result };
}

const ask = async (path, { token }, body) =>
  (
    await fetch(`${node.http}/api/v1/${path}`, {
      method: "POST",
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify(body),
    })
  ).status;

test("logins whose sockets have closed delay nobody", async () => {
  for (const socket of await crowd(200)) socket.destroy();
  const { ms } = await timed(() => node.login("ann"));
  wasQuick("a right login", ms);
});

test("queued logins delay neither other IP addresses nor requests with a valid token", async () => {
  const sockets = await crowd(200, "127.0.0.2");
  try {
    const login = await timed(() => node.login("ann"));
    wasQuick("a login from elsewhere", login.ms);
    const renewed = await timed(() => ask("token", ann, {}));
    assert.equal(renewed.result, 200);
    wasQuick("a new token", renewed.ms);
    const changed = await timed(() => ask("password", bob, { password, new_password: "another horse" }));
    assert.equal(changed.result, 200);
    wasQuick("a new password", changed.ms);
    const ended = await timed(() => ask("logout", ann, { everywhere: true }));
    assert.equal(ended.result, 200);
    wasQuick("a logout", ended.ms);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
});

test("wrong passwords throttle the IP address, not the user", async () => {
  await node.register("dora");
  const guess = async () => {
    const reply = await fetch(`${node.http}/api/v1/login`, {
      method: "POST",
      body: JSON.stringify({ user: "dora", password: "a wrong guess" }),
    });
    return [reply.status, (await reply.json()).code, reply.headers.get("retry-after")];
  };
  for (let i = 0; i < 5; ++i) assert.deepEqual(await guess(), [401, "bad_credentials", null]);
  // The first lockout lasts one second, which a stalled machine may miss. Each later lockout is longer.
  const [status, code, wait] = await until("a refusal", async () => {
    const response = await guess();
    return response[0] !== 401 && response;
  });
  assert.deepEqual([status, code], [429, "rate_limited"]);
  assert(Number(wait) >= 1);
  const socket = knock("dora", password, "127.0.0.3");
  const [response] = await once(socket, "data");
  assert.match(String(response), /^HTTP\/1.1 200 /);
  socket.destroy();
  await until(
    "the pause to be over",
    async () => (await node.post("/api/v1/login", { user: "dora", password })).status === 200,
  );
});

test("a password works on every keyboard, whatever its Unicode form", async () => {
  const composed = "caf\u00e9 noir";
  const decomposed = "cafe\u0301 noir";
  assert.equal((await node.post("/api/v1/register", { user: "emma", password: composed })).status, 201);
  for (const typed of [composed, decomposed])
    assert.equal((await node.post("/api/v1/login", { user: "emma", password: typed })).status, 200);
});

test("the log and a metric say why a token was rejected, but the client is not told", async () => {
  const key = keyOf(node);
  const foreign = sign({ ...claims("ann", 60), iss: "https://id.example" }, key);
  const old = sign(claims("ann", -10), key);
  assert.equal(await ask("token", { token: foreign }, {}), 401);
  assert.equal(await ask("token", { token: old }, {}), 401);
  assert.equal(await ask("token", ann, {}), 401); // logged out by an earlier test
  const text = await node.metrics();
  for (const reason of ["iss", "exp", "ended"])
    assert.match(text, new RegExp(`^caucus_tokens_refused_total\\{reason="${reason}"\\} [1-9]`, "m"));
  await until(
    "the log to say so",
    () =>
      /msg=token_refused claim=iss .*reason="/.test(node.said) &&
      /msg=token_refused claim=exp .*reason="/.test(node.said),
  );
  for (const token of [foreign, old, ann.token]) {
    assert(!node.said.includes(token));
    assert(!node.said.includes(token.split(".")[1]));
  }
});

test("shutdown drops queued logins", async () => {
  const sockets = await crowd(200);
  const ms = await node.stop();
  wasQuick("the stop", ms);
  for (const socket of sockets) socket.destroy();
  await node.up();
});
