// Tests API keys, which API clients use as bearer tokens on any node. A removed key stops working
// on all nodes immediately. So does the token of a user who logs out, even on a node that was
// frozen at the time.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

/// Sends an operator request to the API key endpoints. Retries while a Raft group has no leader.
async function ask(node, method, path = "", body = undefined, token = adminToken(node)) {
  let reply;
  await until(
    "a leader",
    async () => {
      reply = await fetch(`${node.http}/api/v1/admin/keys${path}`, {
        method,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
        body: body && JSON.stringify(body),
      });
      return reply.status !== 503;
    },
    { pause: 100 },
  );
  return { status: reply.status, body: await reply.json() };
}

/// Creates an API key, and returns the credentials of its bot user.
async function add(node, name, more = {}) {
  const { status, body } = await ask(node, "POST", "", { name, role: "service", ...more });
  assert.equal(status, 200, JSON.stringify(body));
  assert.match(body.key, /^ck_[\w-]{43}$/);
  return { user: name, token: body.key };
}

async function isRejected(node, { token }, code = "bad_token") {
  const c = await Client.connect(node);
  assert.equal(await c.rejection("hello", { token }), code);
  assert.equal((await c.end()).code, 4101);
}

/// Logs the user out everywhere.
const logout = (node, { token }) =>
  fetch(`${node.http}/api/v1/logout`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify({ everywhere: true }),
  });

describe("an API key on one node", () => {
  let node;
  before(async () => {
    node = await Node.start();
  });
  after(() => node?.remove());

  test("opens a connection, also after a restart of the node", async () => {
    const account = await add(node, "restart");
    await (await Client.open(node, account)).close();
    await node.stop();
    await node.up();
    await (await Client.open(node, account)).close();
  });

  test("is listed with the day of its last use, but never shown again", async () => {
    const account = await add(node, "listed");
    const find = async () => {
      const { status, body } = await ask(node, "GET");
      assert.equal(status, 200);
      assert(!JSON.stringify(body).includes(account.token));
      return body.keys.find(({ name }) => name === "listed");
    };
    assert.equal((await find()).used, undefined);
    const c = await Client.open(node, account);
    const { used, role } = await until("the day of the last use", async () => {
      const key = await find();
      return key.used !== undefined && key;
    });
    assert.equal(role, "service");
    assert.equal(used % 86400000, 0);
    assert(Date.now() - used < 2 * 86400000);
    await c.ask("conv.list"); // proves that updating the API key's last-used time left the connection open
    await c.close();
  });

  test("expires", async () => {
    const account = await add(node, "short", { expires_s: 5 });
    const c = await Client.open(node, account);
    assert.equal((await c.end()).code, 4101);
    // Poll, because the timer that closes the connection may fire a few ms before the API key expires.
    await until("the key to expire", () =>
      isRejected(node, account, "token_expired").then(
        () => true,
        () => false,
      ),
    );
  });

  test("gives no access to other keys, whatever its role", async () => {
    for (const role of ["service", "admin"]) {
      const { token } = await add(node, `${role}-program`, { role });
      assert.equal((await ask(node, "GET", "", undefined, token)).status, 403);
    }
    assert.equal((await ask(node, "GET", "", undefined, "ck_wrong")).status, 401);
  });

  test("is the only credential of its bot user", async () => {
    await add(node, "robot");
    const password = "correct horse battery";
    const taken = await node.post("/api/v1/register", { user: "robot", password });
    assert.equal(taken.status, 409);
    const login = await node.post("/api/v1/login", { user: "robot", password });
    assert.equal(login.status, 401);
    await node.register("human");
    const { status, body } = await ask(node, "POST", "", { name: "human", role: "service" });
    assert.equal(status, 409);
    assert.equal(body.code, "user_exists");
  });

  test("cannot be logged out or exchanged for another token", async () => {
    const account = await add(node, "stays");
    for (const path of ["logout", "token"]) {
      const reply = await fetch(`${node.http}/api/v1/${path}`, {
        method: "POST",
        headers: { authorization: `Bearer ${account.token}` },
      });
      assert.equal(reply.status, 403);
    }
    await (await Client.open(node, account)).close();
  });

  test("can be managed with caucus admin", async () => {
    const made = await adminAt(node, "key", "add", "shop", "--role", "service", "--expires", "90d");
    assert.equal(made.code, 0, made.text);
    const account = { user: "shop", token: made.text.split("\n")[0] };
    await (await Client.open(node, account)).close();
    const again = await adminAt(node, "key", "add", "shop", "--role", "service");
    assert.equal(again.code, 1);
    assert.match(again.text, /there is already an API key named shop: rotate or remove it/);
    assert.match((await adminAt(node, "key", "list")).text, /^shop +service +\d{4}-\d\d-\d\d +\d{4}-\d\d-\d\d /m);
    assert.equal((await adminAt(node, "key", "remove", "shop")).code, 0);
    await isRejected(node, account);
    const gone = await adminAt(node, "key", "remove", "shop");
    assert.match(gone.text, /there is no such API key/);
    const next = await adminAt(node, "key", "add", "shop", "--role", "service");
    assert.equal(next.code, 0, next.text);
    const renewed = { user: "shop", token: next.text.split("\n")[0] };
    const c = await Client.open(node, renewed);
    await isRejected(node, account);
    await c.ask("conv.list");
    await c.close();
  });
});

describe("in a cluster of three nodes", () => {
  let cluster;
  before(async () => {
    cluster = await Cluster.start(3);
  });
  after(() => cluster?.remove());

  test("a key works on every node, and on none as soon as it is removed", async () => {
    const { nodes } = cluster;
    const names = ["one", "two", "three"];
    const times = [];
    for (const [i, name] of names.entries()) {
      // Use a different node in each round.
      const account = await add(nodes[i], name);
      const other = await add(nodes[i], `${name}-stays`);
      const sessions = [];
      for (const node of nodes)
        sessions.push(await until("the new key to arrive", () => Client.open(node, account).catch(() => null)));
      const staying = await until("the other key to arrive", () =>
        Client.open(nodes[(i + 1) % 3], other).catch(() => null),
      );
      const { status } = await ask(nodes[(i + 2) % 3], "DELETE", `/${name}`);
      assert.equal(status, 200);
      const begin = Date.now();
      for (const session of sessions) assert.equal((await session.end()).code, 4101);
      times.push(Date.now() - begin);
      for (const node of nodes) await isRejected(node, account);
      await staying.ask("conv.list");
      await staying.close();
    }
    // Use the minimum, because background load can only increase a measured time.
    assert(Math.min(...times) < 1000, `${times} ms`);
  });

  test("a logout at any node closes the connections on every node", async () => {
    const names = ["qua", "rob", "sue"];
    const accounts = await cluster.nodes[0].accounts(...names);
    for (const [i, who] of accounts.entries()) {
      const sessions = await Promise.all(cluster.nodes.map(node => Client.open(node, who)));
      assert.equal((await logout(cluster.nodes[i], who)).status, 200);
      for (const c of sessions) assert.equal((await c.end()).code, 4101);
      for (const node of cluster.nodes) await isRejected(node, who);
    }
  });

  test("a frozen node closes revoked connections when it resumes", async () => {
    const [who] = await cluster.nodes[0].accounts("tom");
    const away = cluster.nodes[2];
    const c = await Client.open(away, who);
    process.kill(away.pid, "SIGSTOP");
    try {
      // Waits until the cluster links to the frozen node have timed out.
      await until(
        "the others to lead all",
        async () =>
          (await cluster.nodes[0].isReady()) &&
          (await cluster.nodes[1].isReady()) &&
          /msg=link_down peer=/.test(cluster.nodes[0].said),
      );
      await until("a logout to be done", async () => {
        const { status } = await logout(cluster.nodes[0], who);
        // Accept 401, which means that an earlier attempt has already revoked the token.
        return status === 200 || status === 401;
      });
    } finally {
      process.kill(away.pid, "SIGCONT");
    }
    assert.equal((await c.end()).code, 4101);
  });

  test("a key is rejected by a node that was down while it was removed", async () => {
    const { nodes } = cluster;
    const account = await add(nodes[0], "away");
    const away = nodes[2];
    await until("the new key to arrive", async () => {
      const c = await Client.open(away, account).catch(() => null);
      await c?.close();
      return c;
    });
    await away.kill();
    let last;
    await until(
      () => `the removal: ${JSON.stringify(last)}`,
      async () => {
        last = await ask(nodes[0], "DELETE", "/away");
        return last.status === 200 || last.status === 404;
      },
    );
    await away.up();
    await until("the key to be refused", async () => {
      const c = await Client.connect(away);
      const code = await c.ask("hello", { token: account.token }).then(
        () => null,
        error => error.code,
      );
      c.terminate();
      return code === "bad_token";
    });
  });
});
