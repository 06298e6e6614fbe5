// Tests user accounts with the operator role, password reset links, and `user.logout`.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { enroll } from "../lib/authenticator.mjs";
import { addKey, backEnd, call, password_hash } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, password } from "../lib/node.mjs";
import { setupCode } from "../lib/setup.mjs";
import { until } from "../lib/wait.mjs";

let node, root, shop;
let count = 0;

const connect = async account => Object.assign(await Client.open(node, account), { token: account.token });
const newKey = async (user, role) => connect({ user, token: await addKey(node, user, role) });

/// Registers and connects a user with a password, and applies the given `user.put` fields.
async function newUser(rights = {}) {
  const [account] = await node.accounts(`person-${++count}`);
  await root.ask("user.put", { user: account.user, ...rights });
  return connect(account);
}

const statusAt = async ({ token }, path) => (await call(node, token, "GET", path)).status;
const check = ({ code }) => call(node, "", "GET", `resets/${code}`);
const use = ({ code }, password = "a new password") => node.post(`/api/v1/resets/${code}`, { password });
const logged = line => until(line, () => node.said.includes(`msg=audit ${line} `));

before(async () => {
  node = await Node.start();
  await node.post("/api/v1/register", { user: "root", password, setup: await setupCode(node) });
  root = await connect(await node.login("root"));
  shop = await newKey("shop");
});
after(() => node?.remove());

// -- operators ----------------------------------------------------------------

test("an operator's token can use the operator endpoints, and an admin's cannot", async () => {
  const admin = await newUser({ role: "admin" });
  assert.deepEqual(
    [root, admin].map(({ session }) => [session.role, session.operator]),
    [
      ["admin", true],
      ["admin", undefined],
    ],
  );
  for (const path of ["admin/cluster", "admin/keys", "webhooks"])
    assert.deepEqual([await statusAt(root, path), await statusAt(admin, path)], [200, 403], path);
  await logged("by=root role=operator op=key.list");
  await logged("role=link op=setup user=root");
});

test("a demotion or a logout holds from the next request on", async () => {
  for (const [op, fields, status] of [
    ["user.put", { operator: false }, 403],
    ["user.put", { role: "member" }, 403],
    ["user.put", { disabled: true }, 401],
    ["user.logout", {}, 401],
  ]) {
    const second = await newUser({ operator: true });
    assert.equal(await statusAt(second, "admin/keys"), 200);
    await root.ask(op, { user: second.user, ...fields });
    assert.equal(await statusAt(second, "admin/keys"), status);
    if (status === 401) assert.equal((await second.end()).code, 4101);
    else assert.equal(await second.rejection("user.logout", { user: "root" }), "forbidden");
  }
});

test("no admin or API key can become, take over or lock out an operator", async () => {
  const admin = await newUser({ role: "admin" });
  const senders = [[admin], [await newKey("helpdesk", "admin")], [shop], [shop, "root"]];
  for (const [sender, as] of senders)
    for (const [op, fields] of [
      ["user.put", { user: admin.user, operator: true }],
      ["user.put", { operator: false }],
      ["user.put", { role: "member" }],
      ["user.put", { disabled: true }],
      ["user.put", { password_hash }],
      ["user.put", { password_hash: "" }],
      ["user.token"],
      ["user.reset"],
      ["user.logout"],
    ])
      assert.equal(
        await sender.rejection(op, { user: "root", as, ...fields }),
        "forbidden",
        JSON.stringify([sender.user, op, fields]),
      );
  for (const change of [{ operator: false }, { role: "member" }, { disabled: true }])
    assert.equal(await root.rejection("user.put", { user: "root", ...change }), "forbidden");
});

test("neither an operator's password nor the role can come from an API key", async () => {
  const key = await newKey("importer");
  await key.ask("user.put", { user: "imported", password_hash, role: "admin" });
  for (const user of ["imported", "nobody", "shop"])
    assert.equal(await root.rejection("user.put", { user, operator: true }), "forbidden");
  const { body } = await use(await root.ask("user.reset", { user: "imported" }));
  await root.ask("user.put", { user: "imported", operator: true });
  await backEnd(node, root.token)("POST", "admin/keys/importer/revoke");
  assert.equal(await statusAt(body, "admin/keys"), 200);
});

// -- password reset links -----------------------------------------------------

test("a reset link works once, logs out everywhere, and shows who created it", async () => {
  const [admin, member] = [await newUser({ role: "admin" }), await newUser()];
  const { user } = member;
  const link = await admin.ask("user.reset", { user });
  assert.equal(Math.round((link.expires - Date.now()) / 3_600_000), 24);
  assert.deepEqual((await check(link)).body, { user, by: admin.user });
  assert.equal((await use(link, "short")).status, 400);
  const responses = await Promise.all([use(link), use(link), use(link)]);
  assert.deepEqual(responses.map(({ status }) => status).toSorted(), [200, 403, 403]);
  assert.match((await check(link)).body.detail, /has been used/);

  assert.equal((await member.end()).code, 4101);
  const rejection = (await call(node, member.token, "GET", "sync")).body;
  assert.deepEqual(
    [rejection.code, rejection.reason, rejection.detail],
    ["bad_token", "password_reset", `Your password was reset with a link from ${admin.user}.`],
  );
  assert.equal((await node.post("/api/v1/login", { user, password })).status, 401);
  const { body } = await node.post("/api/v1/login", { user, password: "a new password" });
  assert.equal((await connect(body)).session.password_reset.by, admin.user);
  await logged(`by=${admin.user} role=admin op=user.reset user=${user}`);
  await logged(`by=${admin.user} role=link op=password.reset user=${user}`);
});

test("a link stops working when its creator loses permission, or the account changes", async () => {
  const admin = { role: "admin" };
  for (const [makerRights, ownerRights, whom, op, fields] of [
    [admin, {}, "owner", "user.put", admin],
    [admin, {}, "owner", "user.put", { operator: true }],
    [admin, {}, "owner", "user.put", { disabled: true }],
    [admin, {}, "owner", "user.reset"],
    [admin, {}, "owner", "user.logout"],
    [admin, {}, "maker", "user.logout"],
    [admin, {}, "maker", "user.put", { role: "member" }],
    [admin, {}, "maker", "user.put", { disabled: true }],
    [{ operator: true }, admin, "maker", "user.put", { operator: false }],
  ]) {
    const users = { maker: await newUser(makerRights), owner: await newUser(ownerRights) };
    const link = await users.maker.ask("user.reset", { user: users.owner.user });
    assert.equal((await check(link)).status, 200);
    await root.ask(op, { user: users[whom].user, ...fields });
    assert.equal((await use(link)).status, 403, JSON.stringify([whom, op, fields]));
  }
});

test("resetting a disabled account invalidates its password, so that enabling it does not let a thief in", async () => {
  const admin = await newUser({ role: "admin" });
  const byAdmin = user => admin.ask("user.reset", { user });
  const byTerminal = async user => ({ code: /#reset=(\S+)/.exec((await adminAt(node, "reset-link", user)).text)[1] });
  for (const reset of [byAdmin, byTerminal]) {
    const { user } = await newUser();
    const logIn = async password => (await node.post("/api/v1/login", { user, password })).status;
    await root.ask("user.put", { user, disabled: true });
    const link = await reset(user);
    assert.match(JSON.stringify((await use(link)).body), /account is disabled/);
    await root.ask("user.put", { user, disabled: false });
    assert.deepEqual([await logIn(password), await logIn("!")], [401, 401]);
    assert.equal((await use(link)).status, 200);
    assert.equal(await logIn("a new password"), 200);
  }
  const other = await newUser({ role: "admin" });
  await root.ask("user.put", { user: other.user, disabled: true });
  assert.equal(await admin.rejection("user.reset", { user: other.user }), "forbidden");
  await root.ask("user.put", { user: other.user, disabled: false });
  assert.equal((await node.post("/api/v1/login", { user: other.user, password })).status, 200);
});

test("revoking a stolen key removes its thief's 2FA, also after the password was invalidated", async () => {
  const user = "hijacked";
  await root.ask("user.put", { user });
  const thief = await newKey("hijacker");
  await thief.ask("user.put", { user, password_hash });
  await enroll(node, { user, password: "password" });
  await root.ask("user.put", { user, disabled: true });
  await root.ask("user.reset", { user });
  await root.ask("user.put", { user, disabled: false });
  assert.equal(await root.rejection("user.put", { user, operator: true }), "forbidden");
  assert.equal((await root.ask("user.info", { user })).second_factor, true);
  assert.equal((await adminAt(node, "key", "revoke", "hijacker")).code, 0);
  assert.equal((await root.ask("user.info", { user })).second_factor, undefined);
});

test("a token alone cannot replace its own password", async () => {
  assert.equal(await root.rejection("user.reset", { user: root.user }), "forbidden");
});

test("an admin cannot reset another admin, not even after demoting them", async () => {
  const admin = await newUser({ role: "admin" });
  const { user } = await newUser({ role: "admin" });
  assert.equal(await admin.rejection("user.reset", { user }), "forbidden");
  await admin.ask("user.put", { user, role: "member" });
  assert.equal(await admin.rejection("user.reset", { user }), "forbidden");
  assert.equal((await use(await root.ask("user.reset", { user }))).status, 200);
});

test("after an admin's reset, a promotion needs an operator's reset", async () => {
  const [admin, { user }] = [await newUser({ role: "admin" }), await newUser()];
  const { body } = await use(await admin.ask("user.reset", { user }), password);
  const stolen = await backEnd(node, body.token)("POST", "password", { password, new_password: "covers the tracks" });
  for (const rights of [{ role: "admin" }, { operator: true }])
    for (const sender of [root, admin])
      assert.equal(await sender.rejection("user.put", { user, ...rights }), "forbidden");
  await use(await root.ask("user.reset", { user }));
  await root.ask("user.put", { user, operator: true });
  assert.equal(await statusAt(stolen, "admin/keys"), 401);
});

test("a link is tied to its creator's current tokens, however it was created", async () => {
  const [maker, { user }] = [await newUser({ operator: true }), await newUser()];
  await root.ask("user.logout", { user: maker.user });
  for (const makeLink of [
    session => session.ask("user.reset", { user }),
    ({ token }) => backEnd(node, token)("POST", `admin/users/${user}/reset`),
  ]) {
    const link = await makeLink(await connect(await node.login(maker.user)));
    assert.equal((await check(link)).status, 200);
    await root.ask("user.logout", { user: maker.user });
    assert.equal((await check(link)).status, 403);
  }
});

test("a link is revoked with the session that created it, and with no other", async () => {
  const [maker, { user }] = [await newUser({ role: "admin" }), await newUser()];
  const other = await node.login(maker.user);
  const link = await maker.ask("user.reset", { user });
  await backEnd(node, maker.token)("DELETE", "logins/others");
  assert.equal(await statusAt(other, "logins"), 401);
  assert.equal((await check(link)).status, 200);
  await backEnd(node, (await node.login(maker.user)).token)("DELETE", "logins/others");
  assert.equal((await check(link)).status, 403);
});

test("only an operator's link opens an account without a login method", async () => {
  const [admin, user] = [await newUser({ role: "admin" }), "unclaimed"];
  for (const fields of [{}, { password_hash: "" }]) {
    await shop.ask("user.put", { user, ...fields });
    assert.equal(await admin.rejection("user.reset", { user }), "forbidden");
    const { session } = await connect((await use(await root.ask("user.reset", { user }))).body);
    assert.equal("password_reset" in session, "password_hash" in fields);
    assert.equal((await root.ask("user.info", { user })).claimed, true);
  }
});

test("a link for an unclaimed account stops working once the account is claimed", async () => {
  const { user } = await shop.ask("user.put", { user: "overtaken" });
  const link = await root.ask("user.reset", { user });
  await shop.ask("user.token", { user });
  assert.equal((await use(link)).status, 403);
});

test("an account with another kind of login gets no link", async () => {
  await shop.ask("user.put", { user: "customer" });
  await shop.ask("user.token", { user: "customer" });
  for (const user of ["customer", "shop"]) assert.equal(await root.rejection("user.reset", { user }), "forbidden");
  assert.equal(await root.rejection("user.logout", { user: "shop" }), "forbidden");
});

test("the links of a stolen API key stop working with it, and revoking clears the passwords that they set", async () => {
  const thief = await newKey("stolen", "admin");
  const operate = backEnd(node, root.token);
  await node.accounts("pending", "taken");
  const link = await thief.ask("user.reset", { user: "pending" });
  const { body } = await use(await thief.ask("user.reset", { user: "taken" }));
  await operate("DELETE", "admin/keys/stolen");
  assert.equal((await use(link)).status, 403);
  const { accounts } = await operate("POST", "admin/keys/stolen/revoke");
  assert.deepEqual(
    accounts.map(({ user, made }) => `${user} ${made}`),
    ["pending reset", "taken password"],
  );
  assert.equal(await statusAt(body, "sync"), 401);
  assert.deepEqual((await operate("GET", "admin/keys/stolen/trace")).accounts, []);
});

test("caucus admin reset-link lets an operator back in", async () => {
  const { user } = await newUser({ operator: true });
  const { text } = await adminAt(node, "reset-link", user);
  const [, page, code] = /^(\S+)\/#reset=(\S+)/.exec(text);
  assert.equal(page, node.http);
  const { session } = await connect((await use({ code })).body);
  assert.deepEqual([session.operator, Object.keys(session.password_reset)], [true, ["ts"]]);
  await logged(`role=operator op=user.reset user=${user}`);
  assert.equal((await adminAt(node, "reset-link", "unknown")).code, 1);
});
