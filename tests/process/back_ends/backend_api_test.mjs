// Tests the REST API as a backend uses it: users, groups, events, and batches of commands.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const order = "a:order-1234";
const eva = "eva+shop@example.org"; // has characters that a URL must escape

let node, shop, bob;

/// Sends a request with a bearer token. Returns { status, body, headers }.
async function call(token, method, path, body, headers = {}) {
  const reply = await fetch(node.http + path, {
    method,
    headers: { authorization: `Bearer ${token}`, ...headers },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  return { status: reply.status, body: await reply.json(), headers: reply.headers };
}

/// Creates an API key, and waits until the node accepts it.
async function keyOf(name, role = "service") {
  const { key } = await until(
    `the key ${name}`,
    async () => {
      const { status, body } = await call(adminToken(node), "POST", "/api/v1/admin/keys", { name, role });
      return status === 200 && body;
    },
    { pause: 200 },
  );
  await until(`${name} to log in`, async () => (await call(key, "GET", "/api/v1/users")).status === 200, {
    pause: 200,
  });
  return key;
}

/// Sends a request as the shop's backend, expects success, and returns the response body.
async function ask(method, path, body, headers) {
  const reply = await call(shop, method, `/api/v1/${path}`, body, headers);
  assert.equal(reply.status, 200, `${method} ${path}: ${JSON.stringify(reply.body)}`);
  return reply.body;
}

/// Sends a request that should be rejected, and returns the HTTP status and error code.
async function rejection(method, path, body, headers) {
  const { status, body: problem } = await call(shop, method, `/api/v1/${path}`, body, headers);
  assert(status >= 400, `${method} ${path} was accepted`);
  assert.equal(problem.status, status);
  return `${status} ${problem.code}`;
}

const part = encodeURIComponent;
const userPath = user => `users/${part(user)}`;
const convPath = conv => `conversations/${part(conv)}`;

before(async () => {
  node = await Node.start();
  bob = await Client.open(node, (await node.accounts("bob"))[0]);
  shop = await keyOf("shop", "service");
});
after(() => node?.remove());

describe("users", () => {
  test("are created, changed and read", async () => {
    const fields = { name: "Eva", data: { customer: 7 } };
    const made = await ask("PUT", userPath(eva), fields);
    assert.equal(made.is_new, true);
    const again = await ask("PUT", userPath(eva), fields);
    assert.equal(again.is_new, undefined);
    assert.equal(again.created, made.created);
    const changed = await ask("PUT", userPath(eva), { name: "Eva B." });
    assert.deepEqual(changed, { ...again, name: "Eva B." });
    assert.deepEqual(await ask("GET", userPath(eva)), changed);
    const bare = await ask("PUT", userPath(eva), { data: {} });
    assert.equal(bare.data, undefined);
  });

  test("may have any id that is not a path", async () => {
    for (const user of ["12345", "auth0|5f7c8ec7c33c6c004bbafe82", "A.b~c=", "true"]) {
      assert.equal((await ask("PUT", userPath(user))).user, user);
      assert.equal((await ask("GET", userPath(user))).user, user);
    }
    for (const bad of ["a%2Fb", "a%20b", "%C3%A9", "%00", "x".repeat(65)])
      assert.equal(await rejection("PUT", `users/${bad}`), "400 bad_request", bad);
    assert.equal(await rejection("GET", "users/nobody"), "404 user_not_found");
  });

  test("are listed in pages", async () => {
    const all = [];
    let after = "";
    do {
      const page = await ask("GET", `users?limit=2&after=${part(after)}`);
      assert(page.users.length <= 2);
      all.push(...page.users.map(({ user }) => user));
      after = page.next;
    } while (after);
    assert.deepEqual(all, all.toSorted());
    for (const user of [eva, "bob", "12345"]) assert(all.includes(user), user);
    assert.equal(new Set(all).size, all.length);
  });

  test("log in with a token of the backend, until they are disabled", async () => {
    const account = await ask("POST", `${userPath(eva)}/token`, { ttl_s: 600 });
    assert.equal(account.user, eva);
    const client = await Client.open(node, account);
    assert(client.session.token_s <= 600);
    assert.equal((await ask("PUT", userPath(eva), { disabled: true })).disabled, true);
    await client.end();
    assert.equal((await call(account.token, "GET", "/api/v1/sync")).status, 401);
    await ask("PUT", userPath(eva), { disabled: false });
    assert.equal(await rejection("POST", "users/nobody/token"), "404 user_not_found");
  });

  test("keep the password that they had in another system", async () => {
    const password_hash = "$argon2id$v=19$m=256,t=2,p=2$c29tZXNhbHQ$" + "bQk8UB/VmZZF4Oo79iDXuL5/0ttZwg2f/5U52iv1cDc"; // of "password"
    await ask("PUT", "users/mia", { password_hash });
    const login = password => node.post("/api/v1/login", { user: "mia", password });
    assert.equal((await login("password")).status, 200);
    assert.equal((await login("passwort")).status, 401);
    assert.equal(
      await rejection("PUT", "users/mia", { password_hash: password_hash.replace("m=256", "m=4000000") }),
      "400 bad_request",
    );
  });

  test("get their name back from a squatter", async () => {
    const [outsider] = await node.accounts("vip");
    const client = await Client.open(node, outsider);
    assert.equal(await rejection("POST", "users/vip/token"), "403 forbidden");
    await ask("PUT", "users/vip", { password_hash: "" });
    await client.end();
    assert.equal((await call(outsider.token, "GET", "/api/v1/sync")).status, 401);
    const account = await ask("POST", "users/vip/token", { ttl_s: 600 });
    const own = await Client.open(node, account);
    await ask("PUT", "users/vip", { password_hash: "" }); // a retry must not log the user out again
    await own.ask("conv.list");
    await own.close();
    // The token cannot be renewed, because the backend controls its lifetime.
    assert.equal((await call(account.token, "POST", "/api/v1/token", {})).status, 403);
  });
});

test("a request with an empty on-behalf-of user does not run as the service", async () => {
  assert.equal(await rejection("GET", "sync?as="), "400 bad_request");
  assert.equal(await rejection("GET", "sync", undefined, { "caucus-user": "" }), "400 bad_request");
  assert.equal(
    await rejection("POST", "commands", { op: "conv.list", as: null }, { "caucus-user": "bob" }),
    "400 bad_request",
  );
});

test("a long poll for events fails when its API key is removed", async () => {
  const key = await keyOf("short", "service");
  const waiting = call(key, "GET", "/api/v1/events?wait_s=30");
  assert.equal((await call(adminToken(node), "DELETE", "/api/v1/admin/keys/short")).status, 200);
  assert.equal((await waiting).status, 401);
});

describe("conversations", () => {
  const fields = { title: "Order", members: [eva, "bob"], data: { order: 1234 } };

  test("are created idempotently with an id from the application", async () => {
    assert.deepEqual(await ask("PUT", convPath(order), fields), { conv: order, created: true });
    assert.deepEqual(await ask("PUT", convPath(order), fields), { conv: order, created: false });
    const { head, members, title, data } = await ask("GET", convPath(order));
    assert.deepEqual({ head, members, title, data }, { head: 0, members: 2, title: "Order", data: { order: 1234 } });
    assert.equal(await rejection("PUT", convPath(order), { data: [] }), "400 bad_request");
    assert.equal(await rejection("PUT", convPath(order), { data: { x: "x".repeat(4096) } }), "413 too_large");
  });

  test("get and lose members", async () => {
    await ask("PUT", "users/carl");
    const carl = `${convPath(order)}/members/carl`;
    assert.equal((await ask("PUT", carl)).changed, true);
    assert.equal((await ask("PUT", carl)).changed, false);
    assert.equal((await ask("GET", convPath(order))).members, 3);
    assert.equal((await ask("DELETE", carl)).changed, true);
    assert.equal((await ask("GET", convPath(order))).members, 2);
    assert.equal(await rejection("PUT", `${convPath(order)}/members/nobody`), "404 user_not_found");
  });

  test("get messages from the backend, and from users for whom it acts", async () => {
    const path = `${convPath(order)}/messages`;
    const message = { cid: "c1", body: { text: "hello" } };
    const sent = await ask("POST", path, message, { "caucus-user": eva });
    assert.deepEqual(await ask("POST", path, message, { "caucus-user": eva }), sent);
    await ask("POST", path, { cid: "c2", body: {} });
    const { messages } = await ask("GET", `${path}?after=${sent.seq - 1}`);
    assert.deepEqual(
      messages.map(({ from }) => from),
      [eva, "shop"],
    );
    await bob.event("the message", ({ ev, cid }) => ev === "message" && cid === "c1");
    for (const nobody of ["a b", ""])
      assert.equal(await rejection("POST", path, message, { "caucus-user": nobody }), "400 bad_request", nobody);
  });

  test("can be put again if they are deleted meanwhile", async () => {
    const path = `/api/v1/${convPath("a:busy")}`;
    for (let i = 0; i < 5; ++i) {
      await ask("PUT", convPath("a:busy"), { members: ["bob"] });
      const [, ...put] = await Promise.all([
        call(shop, "DELETE", path),
        ...["x", "y"].map(title => call(shop, "PUT", path, { title })),
      ]);
      for (const { status, body } of put) assert([200, 503].includes(status), JSON.stringify(body));
    }
  });

  test("are deleted", async () => {
    await ask("PUT", convPath("a:short"), { members: ["bob"] });
    for (const _ of ["first try", "retry"]) assert.deepEqual(await ask("DELETE", convPath("a:short")), {});
    assert.equal(await rejection("GET", convPath("a:short")), "404 conv_not_found");
  });
});

describe("many commands in one request", () => {
  const commands = (list, headers) => ask("POST", "commands", list, headers);

  test("are answered in their order", async () => {
    const list = Array.from({ length: 64 }, (_, i) =>
      i % 2 === 0
        ? { op: "msg.send", conv: order, cid: `many-${i}`, body: { i }, rid: 7 }
        : { op: "msg.history", conv: order, limit: 1 },
    );
    const responses = await commands(list);
    assert.equal(responses.length, 64);
    const seqs = responses
      .filter((_, i) => i % 2 === 0)
      .map(({ re, ok }) => {
        assert.equal(re, 7);
        return ok.seq;
      });
    assert.deepEqual(
      seqs,
      seqs.map((_, i) => seqs[0] + i),
    );
    for (const { re, ok } of responses.filter((_, i) => i % 2 === 1)) {
      assert.equal(re, undefined);
      assert.equal(ok.messages.length, 1);
    }
  });

  test("fail one by one", async () => {
    // Use the global `fetch`, which skips contract validation, because some of these requests are
    // invalid.
    const reply = await globalThis.fetch(`${node.http}/api/v1/commands`, {
      method: "POST",
      headers: { authorization: `Bearer ${shop}` },
      body: JSON.stringify([
        { op: "presence.watch", users: ["bob"] },
        { op: "conv.info", conv: order },
        { op: "no.such.op", rid: 1 },
        { op: "hello", token: "x" },
        7,
        { op: "conv.info", conv: "g:nothing", rid: 2 },
      ]),
    });
    assert.equal(reply.status, 200);
    const responses = await reply.json();
    assert.deepEqual(
      responses.map(({ ok, err }) => (ok ? "ok" : err.code)),
      ["bad_request", "ok", "unknown_op", "bad_request", "bad_request", "conv_not_found"],
    );
    assert.deepEqual(
      responses.map(({ re }) => re),
      [undefined, undefined, 1, undefined, undefined, 2],
    );
  });

  test("may be a single one, with its status", async () => {
    const response = await commands({ op: "conv.info", conv: order, rid: 3 });
    assert.equal(response.re, 3);
    assert.equal(response.ok.conv, order);
    const { status, body } = await call(shop, "POST", "/api/v1/commands", {
      op: "conv.info",
      conv: "g:nothing",
      rid: 3,
    });
    assert.equal(status, 404);
    assert.equal(body.code, "conv_not_found");
    assert.equal(body.re, 3);
    assert.equal(body.err.code, "conv_not_found");
  });

  test("are rejected as a whole if the request is wrong", async () => {
    const one = { op: "conv.list" };
    for (const body of [[], "x", 7, Array(65).fill(one)])
      assert.equal(await rejection("POST", "commands", body), "400 bad_request");
    assert.equal((await call("x", "POST", "/api/v1/commands", [one])).status, 401);
    assert.equal((await call(shop, "GET", "/api/v1/commands")).status, 405);
  });
});

describe("the event feed", () => {
  test("waits for events, and continues at a cursor", async () => {
    const { events, next } = await ask("GET", "events");
    assert.deepEqual(events, []);
    const waiting = ask("GET", `events?wait_s=20&types=message&after=${part(next)}`);
    await bob.send(order, "news");
    const page = await waiting;
    assert.equal(page.events[0].ev, "message");
    assert.equal(page.events[0].from, "bob");
    assert.notEqual(page.next, next);
    const again = await ask("GET", `events?types=message&after=${part(next)}`);
    // Compare the events without their cursors, which may differ because the event feed advanced during
    // the first request's long poll.
    const { cursor, ...event } = page.events[0];
    assert.deepEqual(again.events[0], { ...event, cursor: again.events[0].cursor });
    const { events: later } = await ask("GET", `events?types=message&after=${part(cursor)}`);
    assert.deepEqual(later, []);
  });

  test("misses nothing without a cursor while it waits", async () => {
    const waiting = ask("GET", "events?wait_s=20&types=user.changed");
    // Without a cursor, the feed starts when the request arrives. So keep making changes until the
    // request returns.
    let done = false;
    const change = (async () => {
      for (let i = 0; !done; ++i) {
        await ask("PUT", "users/carl", { name: `Carl ${i}` });
        await new Promise(resolve => setTimeout(resolve, 300));
      }
    })();
    const { events } = await waiting.finally(() => {
      done = true;
    });
    await change;
    assert.equal(events[0].ev, "user.changed");
    assert.equal(events[0].user, "carl");
  });

  test("rejects a malformed cursor", async () => {
    assert.equal(await rejection("GET", "events?after=nonsense"), "400 bad_request");
  });
});

test("ordinary users cannot use the backend API", async () => {
  const [{ token }] = await node.accounts("dora");
  for (const [method, path] of [
    ["PUT", "users/eve"],
    ["GET", "users/bob"],
    ["GET", "users"],
    ["POST", "users/bob/token"],
    ["PUT", "conversations/a:x"],
    ["DELETE", convPath(order)],
    ["GET", "events"],
  ]) {
    const { status, body } = await call(token, method, `/api/v1/${path}`);
    assert.equal(`${status} ${body.code}`, "403 forbidden", `${method} ${path}`);
  }
  assert.equal((await call(token, "GET", "/api/v1/sync", undefined, { "caucus-user": "bob" })).status, 403);
  assert.equal((await call(token, "GET", `/api/v1/${convPath(order)}`)).status, 404);
});

test("a path rejects unsupported methods", async () => {
  const { status, headers } = await call(shop, "POST", `/api/v1/${convPath(order)}`, {});
  assert.equal(status, 405);
  assert.equal(headers.get("allow"), "GET, PUT, DELETE");
  assert.equal((await call(shop, "GET", "/api/v1/users/a/b/c")).status, 404);
});
