// Tests that users can list and revoke their sessions on any node of a cluster.
// apply_sessions_test.cpp tests the detailed rules.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey, backEnd, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { wordsIn } from "../lib/files.mjs";
import { Node, password } from "../lib/node.mjs";
import { adminToken, mint } from "../lib/token.mjs";
import { laterTimestamp, until } from "../lib/wait.mjs";

let cluster, nodes;
before(async () => {
  cluster = await Cluster.start(3, { args: ["--push-private", "--trusted-proxy", "127.0.0.1"] });
  nodes = cluster.nodes;
});
after(() => cluster?.remove());

/// Requests a token from the IP address `address`, with the User-Agent `agent`.
async function getToken(node, path, [address, agent], { token, ...fields }) {
  const reply = await fetch(`${node.http}/api/v1/${path}`, {
    method: "POST",
    body: JSON.stringify(fields),
    headers: { "x-forwarded-for": address, "user-agent": agent, ...(token && { authorization: `Bearer ${token}` }) },
  });
  assert.equal(reply.status, 200);
  return reply.json();
}

const list = async (node, { token }) => (await backEnd(node, token)("GET", "logins")).logins;
const end = (node, { token }, id) => backEnd(node, token)("DELETE", `logins/${id}`);
const isRejected = async (node, { token }) =>
  assert.equal(await (await Client.connect(node)).rejection("hello", { token }), "bad_token");

test("a session survives token renewal, and is revoked on all nodes with its tokens and push subscriptions", async () => {
  await nodes[0].register("ann");
  const ann = { user: "ann", password };
  const own = await getToken(nodes[0], "login", ["192.0.2.1", "Desk/1"], ann);
  const stolen = await getToken(nodes[1], "login", ["192.0.2.2", "Phone/1"], ann);
  await laterTimestamp();
  const refreshed = await getToken(nodes[2], "token", ["2001:db8::7", `\xff<b>${"x".repeat(300)}`], {
    token: stolen.token,
  });
  const staying = await Client.open(nodes[2], own);
  const sessions = await Promise.all(nodes.flatMap(node => [stolen, refreshed].map(who => Client.open(node, who))));
  await sessions[0].ask("push.register", {
    device: "phone",
    kind: "webhook",
    url: "http://127.0.0.1:9/",
    secret: "s".repeat(32),
  });

  const logins = await list(nodes[1], own);
  assert.deepEqual(
    logins.map(({ address, agent, current, pushes }) => [address, agent, current, pushes]),
    [
      ["2001:db8::/64", `<b>${"x".repeat(196)}`, undefined, true],
      ["192.0.2.1", "Desk/1", true, undefined],
    ],
  );
  assert(logins[0].began_ms < logins[0].renewed_ms);
  assert.equal(logins[0].expires_ms, refreshed.expires_ms);

  const [bob] = await nodes[0].accounts("bob");
  await end(nodes[0], bob, logins[0].id);
  assert.equal((await list(nodes[2], stolen)).length, 2);

  await end(nodes[0], own, logins[0].id);
  for (const session of sessions) assert.equal((await session.end()).code, 4101);
  for (const who of [stolen, refreshed]) {
    for (const node of nodes) await isRejected(node, who);
    assert.equal((await call(nodes[1], who.token, "POST", "token", {})).status, 401);
  }
  assert.equal(await staying.rejection("push.test", { device: "phone" }), "bad_request");
  assert.deepEqual(await list(nodes[2], own), [logins[1]]);

  // Start a new session after the revocation above. A second revocation must close its connections,
  // even though every node already has a revocation for this user.
  const later = await nodes[0].login("ann");
  const opened = await Promise.all(nodes.map(node => Client.open(node, later)));
  for (const session of opened) await session.ask("conv.list");
  await end(nodes[1], own, "others");
  for (const session of opened) assert.equal((await session.end()).code, 4101);
  await staying.ask("conv.list");
  await staying.close();
});

test("a token without a session gets a session record on demand, and a logout revokes its renewals", async () => {
  await nodes[0].register("cyd");
  const old = mint(nodes[0], "cyd");
  assert.deepEqual(
    (await list(nodes[1], old)).map(({ current }) => current),
    [true],
  );
  const refreshed = await backEnd(nodes[2], old.token)("POST", "token", {});
  assert.equal((await list(nodes[0], refreshed)).length, 1);
  await backEnd(nodes[0], refreshed.token)("POST", "logout", {});
  for (const who of [old, refreshed]) await isRejected(nodes[1], who);
});

test("tokens issued by a backend are not sessions", async () => {
  const shop = backEnd(nodes[0], await addKey(nodes[0], "shop"));
  await shop("PUT", "users/dan", {});
  const { token } = (await shop("POST", "commands", { op: "user.token", user: "dan" })).ok;
  assert.equal((await call(nodes[0], token, "GET", "logins")).status, 403);
});

test("a purge removes revoked and expired sessions from the node's files", async t => {
  const clocks = new WrongClocks();
  const node = await Node.start({ wrap: clocks.wrap("node", -31 * 86_400_000) });
  t.after(async () => {
    await node.remove();
    clocks.remove();
  });
  const agents = ["QzEnded7vK", "XjExpired4w"];
  const tokens = [];
  for (const agent of agents) {
    const user = agent.toLowerCase().slice(0, 2);
    await node.register(user);
    tokens.push((await getToken(node, "login", ["", agent], { user, password })).token);
  }
  await backEnd(node, tokens[0])("POST", "logout", {});
  await node.stop();
  assert.deepEqual(await wordsIn(node.data, agents), agents);
  clocks.set("node", 0);
  await node.up();
  await until(
    "the logins to leave the files",
    async () => {
      await call(node, adminToken(node), "POST", "admin/purge", {});
      return (await wordsIn(node.data, agents)).length === 0;
    },
    { pause: 200 },
  );
});
