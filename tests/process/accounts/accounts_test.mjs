// Tokens can be revoked and renewed, and passwords changed. keys_test.mjs tests
// revoked tokens on several nodes.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node, password } from "../lib/node.mjs";

/// POSTs with a token. Returns { status, body }.
async function ask(node, path, token, body) {
  const reply = await fetch(node.http + path, {
    method: "POST",
    headers: token ? { authorization: `Bearer ${token}` } : {},
    body: body && JSON.stringify(body),
  });
  return { status: reply.status, body: JSON.parse(await reply.text()) };
}

const logout = (node, { token }, body) => ask(node, "/api/v1/logout", token, body);
const refresh = (node, { token }) => ask(node, "/api/v1/token", token);
const change = (node, { token }, old, fresh) =>
  ask(node, "/api/v1/password", token, { password: old, new_password: fresh });

function succeeds({ status, body }) {
  assert.equal(status, 200, JSON.stringify(body));
  return body;
}

/// Checks that `hello` rejects this token.
async function isRejected(node, { token }) {
  const c = await Client.connect(node);
  assert.equal(await c.rejection("hello", { token }), "bad_token");
  assert.equal((await c.end()).code, 4101);
}

describe("on one node", () => {
  let node;
  before(async () => {
    node = await Node.start();
  });
  after(() => node?.remove());

  test("a logout revokes its token, and closes only that token's connections", async () => {
    const [one] = await node.accounts("lea");
    const two = await node.login("lea");
    const sessions = await Promise.all([one, one, two].map(who => Client.open(node, who)));
    assert.deepEqual(succeeds(await logout(node, one)), { user: "lea" });
    for (const c of sessions.slice(0, 2)) assert.equal((await c.end()).code, 4101);
    await sessions[2].ask("conv.list");
    await isRejected(node, one);
    assert.equal((await refresh(node, one)).status, 401);
    await sessions[2].close();
    await (await Client.open(node, two)).close();
  });

  test("a logout everywhere revokes all tokens and connections, even after a crash", async () => {
    const [one] = await node.accounts("max");
    const two = await node.login("max");
    const sessions = await Promise.all([one, two].map(who => Client.open(node, who)));
    succeeds(await logout(node, one, { everywhere: true }));
    for (const c of sessions) assert.equal((await c.end()).code, 4101);
    await node.kill();
    await node.up();
    for (const who of [one, two]) await isRejected(node, who);
    await (await Client.open(node, await node.login("max"))).close();
  });

  test("a valid token can be exchanged for a new one, and both stay valid", async () => {
    const [old] = await node.accounts("nia");
    const fresh = succeeds(await refresh(node, old));
    assert.equal(fresh.user, "nia");
    assert.notEqual(fresh.token, old.token);
    for (const who of [old, fresh]) await (await Client.open(node, who)).close();
  });

  test("a new password revokes all tokens and returns a new one", async () => {
    const [old] = await node.accounts("ole");
    const c = await Client.open(node, old);
    assert.equal((await change(node, old, "not the password", "another horse")).status, 401);
    assert.equal((await change(node, old, password, "short")).status, 400);
    await c.ask("conv.list");
    const fresh = succeeds(await change(node, old, password, "another horse"));
    assert.equal((await c.end()).code, 4101);
    await isRejected(node, old);
    await (await Client.open(node, fresh)).close();
    const stale = await node.post("/api/v1/login", { user: "ole", password });
    assert.equal(stale.status, 401);
    succeeds(await node.post("/api/v1/login", { user: "ole", password: "another horse" }));
  });

  test("a request without a valid token is rejected", async () => {
    for (const path of ["logout", "token", "password"])
      for (const token of [undefined, "x.y.z"]) {
        const { status } = await ask(
          node,
          `/api/v1/${path}`,
          token,
          path === "password" ? { password, new_password: password } : {},
        );
        assert.equal(status, 401, path);
      }
  });

  test("commands in the same frame as hello are executed", async () => {
    const [who] = await node.accounts("pia");
    const c = await Client.connect(node);
    c.raw(
      JSON.stringify([
        { op: "hello", rid: 1, token: who.token },
        { op: "conv.list", rid: 2 },
      ]),
    );
    const list = await c.event("the answer behind hello", e => e.re === 2);
    assert.deepEqual(list.ok.conversations, []);
    const first = c.events.find(e => e.re === 1);
    assert.equal(first.ok.user, "pia");
    await c.close();
  });
});
