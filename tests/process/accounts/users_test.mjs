// Tests backend-managed users with external ids, and the deletion of conversations, on a single
// node that crashes and on a cluster.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node, password } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { parallel, until } from "../lib/wait.mjs";

const mail = "Ann.Lee+shop@example.com";
const auth0 = "auth0|5f7c8ec7c33c6c004bbafe82";
const uuid = "123e4567-e89b-12d3-a456-426614174000";

/// An application backend: an API key, and the node that receives its requests.
class BackEnd {
  /// Creates an API key, and waits until `node` accepts it.
  static async start(node, name) {
    const shop = new BackEnd();
    shop.node = node;
    shop.key = adminToken(node);
    const { key } = await until(
      `the key ${name}`,
      async () => {
        const { status, body } = await shop.call("POST", "admin/keys", { name, role: "service" });
        return status === 200 && body;
      },
      { pause: 200 },
    );
    shop.key = key;
    await until(`${name} to log in`, async () => (await shop.call("GET", "users")).status === 200, { pause: 200 });
    return shop;
  }

  /// Returns { status, body }.
  async call(method, path, body, node = this.node) {
    const reply = await fetch(`${node.http}/api/v1/${path}`, {
      method,
      headers: { authorization: `Bearer ${this.key}` },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    return { status: reply.status, body: await reply.json() };
  }

  /// Sends a request that must succeed. Tries again while a shard has no leader.
  async ask(method, path, body, node) {
    let reply;
    await until(
      () => `${method} ${path}: ${JSON.stringify(reply)}`,
      async () => {
        reply = await this.call(method, path, body, node);
        return reply.status !== 503 && reply.status !== 504;
      },
      { pause: 100 },
    );
    assert.equal(reply.status, 200, `${method} ${path}: ${JSON.stringify(reply)}`);
    return reply.body;
  }

  put(user, fields = {}, node) {
    return this.ask("PUT", `users/${encodeURIComponent(user)}`, fields, node);
  }

  /// Issues a token for the user's frontend.
  token(user) {
    return this.ask("POST", `users/${encodeURIComponent(user)}/token`, {});
  }

  /// Creates a group, or adds members.
  group(conv, members) {
    return this.ask("PUT", `conversations/${encodeURIComponent(conv)}`, { members });
  }

  remove(conv) {
    return this.ask("DELETE", `conversations/${encodeURIComponent(conv)}`);
  }

  /// The ids of all users, page by page.
  async users(limit, node) {
    const all = [];
    let next = "";
    do {
      const page = await this.ask("GET", `users?limit=${limit}&after=${encodeURIComponent(next)}`, undefined, node);
      assert(page.users.length <= limit);
      all.push(...page.users.map(({ user }) => user));
      next = page.next;
    } while (next);
    return all;
  }
}

const texts = ({ messages }) => messages.map(({ body }) => body.text);

describe("on one node", () => {
  let node, shop;
  before(async () => {
    node = await Node.start();
    shop = await BackEnd.start(node, "shop");
  });
  after(() => node?.remove());

  /// Creates a user and opens a connection as that user.
  async function enter(user) {
    await shop.put(user);
    return Client.open(node, await shop.token(user));
  }

  test("users with the ids of other systems can talk to each other", async () => {
    const longest = ["X", "y"].map(letter => letter.repeat(64));
    for (const [one, other] of [[mail, auth0], [uuid, mail], longest]) {
      for (const user of [one, other]) await shop.put(user, { restricted: false });
      const a = await enter(one);
      const b = await enter(other);
      const { conv } = await a.ask("conv.create", { kind: "direct", members: [other] });
      await a.send(conv, "hello", { mentions: [other] });
      const [message] = await b.hears(conv, 1);
      assert.equal(message.from, one);
      assert.deepEqual(message.mentions, [other]);
      const row = await until("the conversation in the list", async () =>
        (await b.ask("conv.list")).conversations.find(row => row.conv === conv),
      );
      assert.equal(row.peer, one);
      assert.equal((await b.ask("contact.add", { user: one })).status, "online");
      await Promise.all([a.close(), b.close()]);
    }
  });

  test("two ids that differ only in case are two users", async () => {
    await shop.put("kim", { name: "small" });
    await shop.put("Kim", { name: "large" });
    assert.equal((await shop.ask("GET", "users/kim")).name, "small");
    assert.equal((await shop.ask("GET", "users/Kim")).name, "large");
  });

  test("a human user never becomes a bot, or the reverse", async () => {
    await node.register("pat");
    for (const [user, first, other] of [
      ["pat", "admin", "service"],
      ["robot", "service", "member"],
    ]) {
      assert.equal((await shop.put(user, { role: first })).role, first);
      const { status, body } = await shop.call("PUT", `users/${user}`, { role: other });
      assert.equal(status, 409);
      assert.equal(body.code, "conflict");
    }
  });

  test("a disabled user is locked out, also after a crash, and can be enabled", async () => {
    const [account] = await node.accounts("dan");
    const c = await Client.open(node, account);
    await shop.put("dan", { disabled: true });
    assert.equal((await c.end()).code, 4101);
    await node.kill();
    await node.up();
    const login = (user, secret) => node.post("/api/v1/login", { user, password: secret });
    const rejected = await login("dan", password);
    assert.equal(rejected.status, 401);
    assert.deepEqual(rejected, await login("nobody", password));
    const again = await Client.connect(node);
    assert.equal(await again.rejection("hello", { token: account.token }), "bad_token");
    assert.equal((await shop.call("POST", "users/dan/token", {})).status, 403);
    await shop.put("dan", { disabled: false });
    const fresh = await node.login("dan");
    await (await Client.open(node, fresh)).close();
    const old = await Client.connect(node);
    assert.equal(await old.rejection("hello", { token: account.token }), "bad_token");
  });

  test("a deleted conversation is gone for its members, also after a crash", async () => {
    const conv = "a:order-1";
    const a = await enter(mail);
    await shop.group(conv, [mail]);
    await a.sendMany(conv, 300, i => `old ${i}`);
    assert.deepEqual(await shop.remove(conv), {});
    await a.event("conv.removed", event => event.ev === "conv.removed" && event.conv === conv);
    await node.kill();
    await node.up();
    const back = await Client.open(node, await shop.token(mail));
    assert.equal(await back.rejection("conv.info", { conv }), "conv_not_found");
    assert.equal(await back.rejection("msg.history", { conv }), "conv_not_found");
    await until("the list without it", async () => {
      const { conversations } = await back.ask("conv.list");
      return !conversations.some(row => row.conv === conv);
    });
    assert.deepEqual(await shop.remove(conv), {}); // a retry succeeds too
    await back.close();
  });

  test("a new conversation inherits nothing from a deleted one with the same id", async () => {
    const conv = "a:order-2";
    const a = await enter(mail);
    await shop.put(auth0);
    await shop.group(conv, [mail]);
    const { seq: seen } = await a.send(conv, "old", { cid: "first" });
    await a.close(); // this client misses everything that follows
    await shop.remove(conv);
    assert.equal((await shop.group(conv, [mail, auth0])).created, true);
    const b = await enter(auth0);
    await b.send(conv, "new");
    const back = await Client.open(node, await shop.token(mail));
    const page = await until("the new conversation", async () => {
      const found = await back.ask("sync", { since: { [conv]: seen } });
      return found.conversations.some(row => row.conv === conv) && found;
    });
    const row = page.conversations.find(one => one.conv === conv);
    assert.deepEqual(page.gone, [conv]); // `gone` makes the client discard its copy of the deleted conversation
    assert.deepEqual(texts(row), ["new"]);
    assert.equal(row.complete, true);
    assert.equal(row.unread, 1);
    assert.deepEqual(texts(await back.ask("msg.history", { conv })), ["new"]);
    // In the new conversation, the same idempotency key creates a new message.
    const { seq } = await back.send(conv, "newer", { cid: "first" });
    assert.equal(seq, row.head + 1);
    await until("the list with it", async () => {
      const { conversations } = await back.ask("conv.list");
      return conversations.some(one => one.conv === conv);
    });
    await Promise.all([back.close(), b.close()]);
  });
});

describe("on three nodes", () => {
  let cluster, shop;
  before(async () => {
    cluster = await Cluster.start(3);
    shop = await BackEnd.start(cluster.nodes[0], "shop");
  });
  after(() => cluster?.remove());

  test("every node lists all users in order", async () => {
    const names = Array.from({ length: 130 }, (_, i) => `user-${i}@example.com`);
    await parallel(names, 8, user => shop.put(user));
    for (const node of cluster.nodes) {
      const found = await until(
        "the key on each node",
        async () => (await shop.call("GET", "users", undefined, node)).status === 200 && shop.users(50, node),
        { pause: 200 },
      );
      assert.deepEqual(found, found.toSorted());
      assert.deepEqual(
        found.filter(user => user.endsWith("@example.com")),
        names.toSorted(),
      );
    }
  });

  test("disabling a user closes their connections on all nodes", async () => {
    await shop.put(uuid);
    const account = await shop.token(uuid);
    const sessions = await Promise.all(cluster.nodes.map(node => Client.open(node, account)));
    await shop.put(uuid, { disabled: true });
    for (const c of sessions) assert.equal((await c.end()).code, 4101);
  });

  test("permissions and their changes apply on all nodes", async () => {
    const conv = "a:order-2";
    const users = ["buyer", "seller", "stranger"];
    for (const user of users) await shop.put(user);
    await shop.group(conv, ["buyer", "seller"]);
    const account = await shop.token("buyer");
    const sessions = await Promise.all(cluster.nodes.map(node => Client.open(node, account)));
    await shop.put("buyer", { rights: { send: false } });
    for (const c of sessions) {
      await c.event("its rights", ({ ev }) => ev === "rights.changed");
      await assert.rejects(c.send(conv, "hello"), { code: "forbidden" });
      const { profiles } = await c.ask("profile.get", { users });
      assert.deepEqual(
        profiles.map(({ user }) => user),
        ["buyer", "seller"],
      );
      await c.close();
    }
  });

  test("a conversation stays deleted when its leader is killed", async () => {
    const conv = "a:order-3";
    await shop.put(mail);
    await shop.group(conv, [mail]);
    const account = await shop.token(mail);
    const a = await Client.open(cluster.nodes[0], account);
    await a.sendMany(conv, 50, i => `old ${i}`);
    await a.close();
    await shop.remove(conv);
    for (const node of cluster.nodes.slice(1)) {
      // Kill each of the other nodes in turn, because either may be the leader of the conversation's shard.
      await node.kill();
      const c = await Client.open(cluster.nodes[0], account);
      await until(
        "no such conversation",
        async () => {
          const code = await c.rejection("conv.info", { conv });
          assert(["conv_not_found", "unavailable", "timeout"].includes(code), code);
          return code === "conv_not_found";
        },
        { pause: 100 },
      );
      await c.close();
      await node.up();
    }
  });
});
