// Tests the operator REST API and `caucus admin` on a single-node cluster.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { adminAt, caucus, signingKeyOf } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { adminToken, claims, keyOf, mint, sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

let node;

/// Waits until the cluster status is complete, which happens slightly after the node reports that it is ready.
async function settled(where = node) {
  return until("a settled cluster", async () => {
    const { status, body } = await ask("/api/v1/admin/cluster", adminToken(where), "GET", where);
    return status === 200 && body.unsettled === 0 && body.nodes[0]?.leaders === 65 && body;
  });
}

before(async () => {
  node = await Node.start();
  await settled();
});
after(() => node?.remove());

async function ask(path, token, method = "GET", where = node) {
  const reply = await fetch(where.http + path, {
    method,
    headers: token ? { authorization: `Bearer ${token}` } : {},
  });
  return { status: reply.status, body: await reply.json(), headers: reply.headers };
}

const admin = (...args) => adminAt(node, ...args);

describe("an operator", () => {
  test("sees the node, which leads all Raft groups, with no rebalancing pending", async () => {
    const { status, body } = await ask("/api/v1/admin/cluster", adminToken(node));
    assert.equal(status, 200, JSON.stringify(body));
    assert.match(body.cluster, /^[0-9a-f]{1,16}$/);
    assert.equal(body.controller, 0);
    assert.equal(body.nodes.length, 1);
    const { state, up, replicas, placed, client_url } = body.nodes[0];
    assert.deepEqual(
      { state, up, replicas, placed, client_url },
      { state: "active", up: true, replicas: 65, placed: 65, client_url: node.http },
    );
  });

  test("is served as soon as a restarted node is ready", async () => {
    await node.stop();
    await node.up();
    assert.equal((await ask("/api/v1/admin/nodes/0/undrain", adminToken(node), "POST")).status, 200);
    await settled();
  });

  test("is told why the last node cannot be drained", async () => {
    const { status, body } = await ask("/api/v1/admin/nodes/0/drain", adminToken(node), "POST");
    assert.equal(status, 409);
    assert.equal(body.code, "conflict");
    assert.match(body.detail, /last active node/);
    const unknown = await ask("/api/v1/admin/nodes/7/drain", adminToken(node), "POST");
    assert.equal(unknown.status, 404);
    assert.equal(unknown.body.code, "node_not_found");
  });

  test("can use caucus admin", async () => {
    const { code, text } = await admin("status");
    assert.equal(code, 0, text);
    assert.match(text, /^NODE +STATE/m);
    assert.match(text, /^0 +active +up +65 +65\/65 /m);
    const json = await admin("status", "--json");
    assert.equal(JSON.parse(json.text).nodes.length, 1);
    const rejected = await admin("drain", "0");
    assert.equal(rejected.code, 1);
    assert.equal(rejected.text, "caucus: node 0 is the last active node: add another node first (conflict)\n");
  });

  test("can use a token on a machine without the data directory", async () => {
    const made = await caucus("admin", "token", "--data", node.data);
    assert.equal(made.code, 0, made.text);
    const token = made.text.trim();
    assert.equal((await ask("/api/v1/admin/cluster", token)).status, 200);
    const { code, text } = await caucus("admin", "status", "--url", node.http, "--token", token);
    assert.equal(code, 0, text);
  });

  test("sees the node's role in /metrics", async () => {
    const text = await until("gauges of the cluster", async () => {
      const text = await node.metrics();
      return /^caucus_raft_groups_led 65$/m.test(text) && text;
    });
    assert.match(text, /^caucus_replicas 65$/m);
    assert.match(text, /^caucus_raft_groups_unsettled 0$/m);
  });
});

describe("anybody else", () => {
  test("is rejected", async t => {
    const role = { ...claims("ann", 60), role: "admin" };
    const [user, admin] = await node.accounts("somebody", "admin");
    const rows = {
      "without a token": [undefined, 401, "bad_token"],
      "with rubbish": ["rubbish", 401, "bad_token"],
      "with another key": [sign(role, "another secret, 32 bytes long!!!"), 401, "bad_token"],
      "with an old token": [
        sign({ ...claims("", -1), sub: undefined, role: "admin" }, keyOf(node)),
        401,
        "token_expired",
      ],
      "as a user": [user.token, 403, "forbidden"],
      "as a user called admin": [admin.token, 403, "forbidden"],
      "as a user who does not exist": [mint(node, "ghost").token, 401, "bad_token"],
    };
    for (const [what, [token, status, code]] of Object.entries(rows))
      await t.test(what, async () => {
        for (const reply of [
          await ask("/api/v1/admin/cluster", token),
          await ask("/api/v1/admin/nodes/0/drain", token, "POST"),
        ]) {
          assert.equal(reply.status, status);
          assert.equal(reply.body.code, code);
          assert.equal(reply.headers.get("www-authenticate"), status === 401 ? "Bearer" : null);
        }
      });
  });

  test("can ask which node to connect to", async () => {
    const found = await ask("/api/v1/route?user=ann");
    assert.equal(found.status, 200);
    assert.deepEqual(found.body, { url: node.http });
    assert.equal((await ask("/api/v1/route?user=")).status, 400);
  });
});

describe("a backup", () => {
  test("restores users and messages into a new cluster", async () => {
    const [ann] = await node.accounts("ann", "ben");
    const talker = await Client.open(node, ann);
    const { conv } = await talker.ask("conv.create", { kind: "direct", members: ["ben"] });
    for (let i = 0; i < 20; ++i) await talker.ask("msg.send", { conv, cid: `c${i}`, body: { text: `${i}` } });
    const { cursor } = await talker.ask("sync");
    talker.terminate();
    const dir = join(node.data, "backup");
    const made = await admin("backup", "--dir", dir);
    assert.equal(made.code, 0, made.text);
    assert.match(made.text, /complete: contains everything that was acknowledged/);
    const old = await settled();

    const data = join(tempDir(), "restored");
    const back = await caucus("admin", "restore", "--from", dir, "--data", data, ...signingKeyOf(node));
    assert.match(back.text, /works again: disabled users, revoked API keys/);
    assert.equal(back.code, 0, back.text);
    assert.match(back.text, /64 of 64 shards/);
    const other = await Node.start({ data });
    try {
      const again = await Client.open(other, await other.login("ann"));
      assert.equal(await again.rejection("sync", { cursor }), "cursor_expired");
      const { messages } = await again.ask("msg.history", { conv });
      assert.deepEqual(
        messages.map(one => one.cid),
        Array.from({ length: 20 }, (_, i) => `c${i}`),
      );
      const ack = await again.ask("msg.send", { conv, cid: "new", body: { text: "new" } });
      assert.equal(ack.seq, 21);
      assert(BigInt(ack.id) > BigInt(messages.at(-1).id));
      const known = await again.ask("msg.send", { conv, cid: "c3", body: { text: "3" } });
      assert.equal(known.seq, messages[3].seq);
      again.terminate();
      const now = await settled(other);
      assert.notEqual(now.cluster, old.cluster);
      assert.equal(now.nodes.length, 1);
    } finally {
      await other.remove();
      rmSync(dirname(data), { recursive: true, force: true });
    }
  });
});
