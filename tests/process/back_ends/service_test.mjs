// Tests a backend that uses an API key over WebSocket to create users, tokens and groups, and to
// act on behalf of users. Ordinary users must not be able to.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const order = "a:order-1234";
const eva = "eva@example.org"; // created by the backend, without a password

let node, service, ann, bob;

/// Creates an API key and returns its secret.
async function makeKey(name, role = "service") {
  let reply;
  return until(
    () => `a key for ${name}: ${JSON.stringify(reply)}`,
    async () => {
      const response = await fetch(`${node.http}/api/v1/admin/keys`, {
        method: "POST",
        headers: { authorization: `Bearer ${adminToken(node)}`, "content-type": "application/json" },
        body: JSON.stringify({ name, role }),
      });
      reply = await response.json();
      return response.ok && reply.key;
    },
    { pause: 200 },
  );
}

/// Creates an API key, and connects with it as soon as the node accepts it.
async function openWithKey(name, role) {
  const account = { user: name, token: await makeKey(name, role) };
  return until(`a session of ${name}`, () => Client.open(node, account).catch(() => null), { pause: 200 });
}

before(async () => {
  node = await Node.start();
  [ann, bob] = await Promise.all((await node.accounts("ann", "bob")).map(account => Client.open(node, account)));
  service = await openWithKey("shop", "service");
});
after(() => node?.remove());

const has = (ev, conv) => event => event.ev === ev && event.conv === conv;

test("a member cannot use the backend commands", async () => {
  const { conv } = await ann.ask("conv.create", { kind: "group", members: [], title: "mine" });
  const commands = {
    "user.put": { user: "eve", name: "Eve" },
    "user.info": { user: "bob" },
    "user.list": {},
    "user.token": { user: "bob" },
    "conv.put": { conv: order, title: "no" },
    "conv.delete": { conv },
    "event.list": {},
    "msg.import": { conv, messages: [{ from: "bob", ts: 1, cid: "c1", body: {} }] },
    "msg.send": { as: "bob", conv, cid: "c1", body: {} },
    "conv.info": { as: "ann", conv },
  };
  for (const [op, fields] of Object.entries(commands)) assert.equal(await ann.rejection(op, fields), "forbidden", op);
  assert.equal((await ann.ask("conv.info", { conv })).title, "mine");
});

describe("a service", () => {
  test("creates a user and a token, with which the user logs in", async () => {
    const made = await service.ask("user.put", { user: eva, name: "Eva", data: { customer: 7 } });
    assert.equal(made.user, eva);
    const row = await service.ask("user.info", { user: eva });
    assert.equal(row.name, "Eva");
    assert.deepEqual(row.data, { customer: 7 });
    const { token, expires_ms } = await service.ask("user.token", { user: eva, ttl_s: 600 });
    assert(expires_ms <= Date.now() + 600_000);
    const client = await Client.open(node, { user: eva, token });
    assert(client.session.token_s <= 600);
    assert.equal(await client.rejection("user.info", { user: eva }), "forbidden");
    await client.close();
    assert.equal(await service.rejection("user.token", { user: "nobody" }), "user_not_found");
    for (const user of ["shop", "ann"]) // an API key's own user, and a user with a password
      assert.equal(await service.rejection("user.token", { user }), "forbidden");
  });

  test("creates a group with an id of its choice, idempotently", async () => {
    const group = { conv: order, title: "Order", members: ["ann", eva], open: true, data: { order: 1234 } };
    assert.deepEqual(await service.ask("conv.put", group), { conv: order, created: true });
    const told = await ann.event("the group", has("conv.added", order));
    assert.deepEqual(told.members, ["ann", eva]);
    assert.deepEqual(await service.ask("conv.put", group), { conv: order, created: false });
    const seen = await ann.ask("conv.info", { conv: order });
    assert.equal(seen.head, 0); // the second `conv.put` added no event
    assert.equal(seen.role, "member"); // the group has no owner
    assert.deepEqual(seen.data, { order: 1234 });
  });

  test("changes only the given fields, and the members are notified", async () => {
    await service.ask("conv.put", { conv: order, data: { order: 5 } });
    const told = await ann.event("new data", has("conv.updated", order));
    assert.equal(told.title, "Order");
    assert.deepEqual(told.data, { order: 5 });
    assert.equal(told.from, "shop");
  });

  test("has sole control over who joins its group", async () => {
    for (const op of ["conv.join", "conv.info", "msg.history"])
      assert.equal(await bob.rejection(op, { conv: order }), "conv_not_found", op);
    await service.ask("conv.put", { conv: order, members: ["bob"] });
    await bob.event("the group", has("conv.added", order));
    await bob.ask("conv.info", { conv: order });
    await service.ask("conv.remove", { conv: order, members: ["bob"] });
    assert.equal(await bob.rejection("conv.info", { conv: order }), "conv_not_found");
  });

  test("writes as itself, as a member, and on behalf of any user", async () => {
    const send = (cid, more) => service.ask("msg.send", { conv: order, cid, body: { text: cid }, ...more });
    const first = await send("one", { as: eva });
    assert.deepEqual(await send("one", { as: eva }), first); // a retry
    await send("two", { from: "bob" });
    await assert.rejects(send("no", { as: "bob" }), { code: "conv_not_found" });
    await send("three");
    const heard = await ann.hears(order, 3);
    assert.deepEqual(
      heard.map(({ from, cid }) => [from, cid]),
      [
        [eva, "one"],
        ["bob", "two"],
        ["shop", "three"],
      ],
    );
    assert.equal((await ann.ask("conv.info", { conv: order })).unread, 3);
    await assert.rejects(send("four", { as: "nobody" }), { code: "user_not_found" });
    const { messages } = await service.ask("msg.history", { conv: order });
    assert.equal(messages.at(-1).cid, "three");
    const row = await service.ask("conv.info", { conv: order });
    assert.equal(row.unread, 0);
    assert.equal(row.members, 2);
  });

  test("may do in a group of others what its owner may do", async () => {
    const { conv } = await ann.ask("conv.create", { kind: "group", members: ["bob"], title: "private" });
    const { seq } = await bob.send(conv, "hello");
    await service.ask("msg.delete", { conv, seq });
    await service.ask("conv.update", { conv, title: "moderated" });
    await service.ask("conv.remove", { conv, members: ["ann"] });
    assert.equal(await ann.rejection("conv.info", { conv }), "conv_not_found");
    assert.equal((await bob.ask("conv.info", { conv })).title, "moderated");
  });

  test("does not appear online", async () => {
    const { presence } = await ann.ask("presence.watch", { users: ["shop"] });
    assert.equal(presence[0]?.status ?? "offline", "offline");
  });

  test("cannot use `as` for commands about its own connection", async () => {
    assert.equal(await service.rejection("token.renew", { as: "ann", token: "x" }), "bad_request");
    assert.equal(await service.rejection("presence.watch", { as: "ann", users: ["bob"] }), "bad_request");
  });

  test("deletes a conversation, whose id can be used again", async () => {
    await service.ask("conv.delete", { conv: order });
    await ann.event("the end", has("conv.removed", order));
    for (const client of [ann, service])
      assert.equal(await client.rejection("msg.history", { conv: order }), "conv_not_found");
    await service.ask("conv.put", { conv: order, members: ["bob"] });
    assert.equal(await ann.rejection("conv.info", { conv: order }), "conv_not_found");
    const { messages } = await bob.ask("msg.history", { conv: order });
    assert.deepEqual(messages, []);
  });

  test("locks a user out, and lets her in again", async () => {
    const { token } = await service.ask("user.token", { user: eva });
    const client = await Client.open(node, { user: eva, token });
    await service.ask("user.put", { user: eva, disabled: true });
    await client.end();
    await assert.rejects(Client.open(node, { user: eva, token }), { code: "bad_token" });
    assert.equal(await service.rejection("user.token", { user: eva }), "forbidden");
    await service.ask("user.put", { user: eva, disabled: false });
    await assert.rejects(Client.open(node, { user: eva, token }), { code: "bad_token" }); // needs a new token
    const again = await Client.open(node, await service.ask("user.token", { user: eva }));
    await again.ask("conv.list"); // the connection stays open
    await again.close();
  });

  test("takes an admin's role away, also from an open connection", async () => {
    await service.ask("user.put", { user: eva, role: "admin" });
    const admin = await Client.open(node, await service.ask("user.token", { user: eva }));
    await admin.ask("user.info", { user: "ann" });
    await service.ask("user.put", { user: eva, role: "member" });
    await until("Eva to lose the role", () =>
      admin.ask("user.info", { user: "ann" }).then(
        () => false,
        ({ code }) => code === "forbidden",
      ),
    );
    await admin.close();
  });

  test("is named in the node's log", async () => {
    await until("a line about the service", () =>
      /msg=audit by=shop role=service op=user.put user=eva@example.org/.test(node.said),
    );
  });
});

test("an admin's key manages users and groups, but acts for nobody", async () => {
  const admin = await openWithKey("helpdesk", "admin");
  assert.equal((await admin.ask("user.info", { user: "ann" })).user, "ann");
  assert.equal((await admin.ask("conv.info", { conv: order })).members, 1);
  assert.equal(await admin.rejection("conv.info", { as: "ann", conv: order }), "forbidden");
  assert.equal(await admin.rejection("user.put", { user: "robot", role: "service" }), "forbidden");
  await admin.close();
});

test("removing an API key closes its connections, but no others", async () => {
  const robot = await openWithKey("robot", "service");
  const reply = await fetch(`${node.http}/api/v1/admin/keys/robot`, {
    method: "DELETE",
    headers: { authorization: `Bearer ${adminToken(node)}` },
  });
  assert(reply.ok, `status ${reply.status}`);
  await robot.end();
  assert.equal((await service.ask("user.info", { user: "robot" })).role, "service");
});

test("a retry of conv.create with the same cid makes no second group", async () => {
  const create = (client, cid) => client.ask("conv.create", { kind: "group", members: [], title: "once", cid });
  const { conv } = await create(ann, "c1");
  assert.equal((await create(ann, "c1")).conv, conv);
  assert.notEqual((await create(ann, "c2")).conv, conv);
  assert.notEqual((await create(bob, "c1")).conv, conv);
});
