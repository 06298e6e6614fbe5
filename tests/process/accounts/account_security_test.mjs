// Tests login auditing, actions that require a recent login, session lifetimes and the password policy.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { enroll, wrongCodeOf } from "../lib/authenticator.mjs";
import { addKey, backEnd, call, password_hash } from "../lib/back_end.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node, password } from "../lib/node.mjs";
import { setupCode } from "../lib/setup.mjs";
import { adminToken, aged } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

let node, key, shop;
const operate = (...request) => backEnd(node, adminToken(node))(...request);
const post = async (path, fields, token = "") => (await call(node, token, "POST", path, fields)).body;
const logged = line => until(`${line}`, () => line.test(node.said));
const daysUntil = ms => Math.round((ms - Date.now()) / 86_400_000);

before(async () => {
  node = await Node.start({ args: ["--trusted-proxy", "127.0.0.1"] });
  await node.post("/api/v1/register", { user: "root", password, setup: await setupCode(node) });
  key = await addKey(node, "shop");
  shop = backEnd(node, key);
  await node.accounts("ann", "bob");
});
after(() => node?.remove());

test("a failed login is audited with the client's address, and cannot forge a field", async () => {
  await fetch(`${node.http}/api/v1/login`, {
    method: "POST",
    body: JSON.stringify({ user: "bob", password: "x" }),
    headers: { "content-type": "application/json", "x-forwarded-for": "192.0.2.7" },
  });
  await logged(/msg=audit op=account.login user=bob address=192.0.2.7 outcome=bad_credentials/);
  await post("login", { user: "x outcome=ok", password });
  await logged(/msg=audit op=account.login address=127.0.0.1 outcome=bad_credentials/);
});

test("a denied admin request is audited", async () => {
  for (const token of [(await node.login("bob")).token, key, "wrong"])
    await post("admin/keys", { name: "x", role: "service" }, token);
  await logged(/msg=audit by=bob op=key.add credential=login:\d+ address=127.0.0.1 outcome=forbidden/);
  await logged(/msg=audit by=shop op=key.add credential=key address=127.0.0.1 outcome=forbidden/);
  await logged(/msg=audit op=key.add address=127.0.0.1 outcome=bad_token/);
  await post("commands", { op: "user.put", user: "bob", role: "admin" }, (await node.login("bob")).token);
  await logged(/msg=audit by=bob role=member op=user.put user=bob new_role=admin .* outcome=forbidden/);
});

test("a flood of anonymous failures is rate-limited, and hides no wrong code or 2FA change", async () => {
  await until("dropped lines", async () => {
    await post("login", { user: "?", password });
    return node.said.includes("msg=audit_lines_dropped");
  });
  const proof = { user: "ann", password };
  const { secret, recovery_codes } = await enroll(node, proof);
  for (let i = 0; i < 10; ++i) await post("login", { ...proof, otp: wrongCodeOf(secret) });
  await post("login", { ...proof, otp: recovery_codes[0] });
  await post("second-factor/disable", { ...proof, otp: recovery_codes[1] });
  await logged(/op=second_factor.disable user=ann otp=recovery_code address=127.0.0.1 outcome=ok/);
  assert.match(node.said, /op=second_factor.enable user=ann .* outcome=ok/);
  assert.match(node.said, /op=account.login user=ann otp=recovery_code credential=login:\d+ .* outcome=ok/);
  assert.equal(node.said.match(/user=ann otp=totp address=127.0.0.1 outcome=(bad_otp|rate_limited)/g).length, 10);
  assert.deepEqual(await node.counters("wrong_otps"), [10]);
  for (const text of [password, secret, ...recovery_codes]) assert(!node.said.includes(text));
});

test("an action on behalf of a user names the key", async () => {
  await post("commands", { op: "msg.act", as: "bob", conv: "a:none", seq: 1, action: "yes", cid: "c" }, key);
  await logged(/audit_result by=shop .*op=msg.act as=bob .*credential=key address=127.0.0.1 .*outcome=conv_not_found/);
});

test("the join of a node is audited", async t => {
  const cluster = await Cluster.start(2);
  t.after(() => cluster.remove());
  await until("the audit line", () =>
    cluster.nodes.some(({ said }) => /role=node op=node.join node=\d+ address="127\S+" outcome=ok/.test(said)),
  );
});

test("a weak password is rejected wherever it is set, but an existing one logs in", async () => {
  const user = { user: "cvandermeer", name: "Carol Smith" };
  await shop("PUT", `users/${user.user}`, { name: user.name, password_hash });
  const { token } = await post("login", { user: user.user, password: "password" });
  const { code } = await operate("POST", `admin/users/${user.user}/reset`);
  for (const weak of ["password", user.user, user.name])
    for (const [path, fields] of [
      ...[{}, { invite: "x" }, { setup: "x" }].map(link => ["register", { ...user, ...link, password: weak }]),
      ["password", { password: "password", new_password: weak }],
      [`resets/${code}`, { password: weak }],
    ])
      assert.match((await post(path, fields, token)).detail, /This password is too/, `${path}: ${weak}`);
});

test("a stolen token grants no access, even after a renewal or its owner's re-authentication", async () => {
  await operate("PUT", "admin/settings/registration", { value: "invite" });
  const stolen = aged(node, (await node.login("root")).token, 301);
  assert.equal((await post("login", { user: "bob", password, token: stolen })).code, "bad_token");
  const owner = await post("login", { user: "root", password, token: stolen });
  const { token } = await post("token", {}, stolen);
  await shop("PUT", "conversations/a:room", { members: ["root"] });
  for (const command of [
    { op: "invite.create" },
    { op: "invite.create", conv: "a:room" },
    { op: "hook.create", conv: "a:room", name: "x" },
    { op: "conv.put", conv: "a:room", check: "" },
    { op: "conv.delete", conv: "a:room" },
    { op: "user.reset", user: "bob" },
    { op: "user.remove", user: "ann", messages: "keep" },
    ...[{ role: "admin" }, { operator: true }, { disabled: false }, { restricted: false }].map(change => ({
      op: "user.put",
      user: "bob",
      ...change,
    })),
  ]) {
    const { err } = await post("commands", command, token);
    assert.deepEqual([err?.code, err?.reason], ["forbidden", "login_too_old"], JSON.stringify(command));
    assert.equal((await post("commands", command, owner.token)).err, undefined);
  }
  assert.equal((await post("admin/keys", { name: "thief", role: "service" }, token)).reason, "login_too_old");
  await logged(/op=key.add key=thief .*credential=login:.* outcome=login_too_old/);
});

test("the grants of a group owner's stolen token can be traced and revoked", async () => {
  await operate("PUT", "admin/settings/registration", { value: "open" });
  const [owner, guest] = await node.accounts("olga", "gus");
  const root = await node.login("root");
  async function run({ token }, op, fields) {
    const { ok, err } = await post("commands", { op, ...fields }, token);
    assert.equal(err, undefined, op);
    return ok;
  }
  const { conv } = await run(owner, "conv.create", { kind: "group", title: "Plans", members: [] });
  await run(owner, "conv.add", { conv, members: ["bob"] });
  await run(owner, "conv.update", { conv, members: ["bob"], role: "admin" });
  await run(owner, "conv.update", { conv, open: true });
  const hook = await run(owner, "hook.create", { conv, name: "Backdoor" });
  const { id, code } = await run(owner, "invite.create", { conv });
  await run(guest, "invite.accept", { code });
  await post("register", { user: "mole", password, invite: code });

  async function assertBlocked() {
    assert.equal((await run(root, "invite.list", { conv })).invites[0].state, "revoked");
    assert.equal((await post("register", { user: "late", password, invite: code })).code, "forbidden");
    const { status } = await fetch(node.http + hook.path, { method: "POST", body: '{"text":"x"}' });
    assert([403, 404].includes(status), `${status}`);
  }
  await run(root, "user.put", { user: "olga", disabled: true });
  await run(root, "user.logout", { user: "olga" });
  await assertBlocked();
  const [suspended] = (await run(root, "invite.list", { conv })).invites;
  await run(root, "invite.revoke", { id });
  await run(root, "hook.revoke", { conv, id: (await run(root, "hook.list", { conv })).hooks[0].id });
  await run(root, "conv.update", { conv, open: false });
  await run(root, "conv.remove", { conv, members: ["bob", "gus", "mole"] });
  await run(root, "user.put", { user: "olga", disabled: false });
  await assertBlocked();
  assert.equal((await call(node, owner.token, "GET", "logins")).status, 401);
  assert.equal((await run(root, "invite.list", { conv })).invites[0].suspended, undefined);
  assert.equal(suspended.suspended, true);

  for (const action of [
    `conv.add conv=${conv} members=bob`,
    `conv.update conv=${conv} members=bob new_role=admin`,
    `conv.update conv=${conv} open=true`,
    `hook.create conv=${conv}`,
    `invite.create conv=${conv}`,
  ])
    await logged(new RegExp(`by=olga role=member op=${action} credential=.* outcome=ok`));
  await logged(new RegExp(`by=gus role=member op=invite.accept invite=${id} .* outcome=ok`));
  await logged(new RegExp(`op=account.register invite=${id} user=mole .*outcome=ok`));
  for (const secret of [code, hook.path]) assert(!node.said.includes(secret));
});

test("session-lifetime applies to password logins and old signing keys, but not to backends", async () => {
  const first = await post("login", { user: "root", password });
  assert.equal(daysUntil(first.expires_ms), 30);
  await operate("PUT", "admin/settings/session-lifetime", { value: "90d" });
  assert.equal(daysUntil((await post("token", {}, first.token)).expires_ms), 90);
  await shop("PUT", "users/customer", {});
  assert.equal(daysUntil((await shop("POST", "users/customer/token", {})).expires_ms), 7);
  await operate("POST", "admin/token-key/rotate", {});
  // The last 8 bytes of token.key are the time at which the previous signing keys expire.
  assert.equal(daysUntil(Number(readFileSync(join(node.data, "token.key")).subarray(-8).readBigUInt64LE())), 90);
});

test("after a signing key is revoked, its sessions are not listed, and a retry finds its invite link", async () => {
  const invite = async () => (await post("commands", { op: "invite.create", cid: "once" }, key)).ok.code;
  const code = await invite();
  await operate("POST", "admin/token-key/rotate", { now: true });
  assert.equal(await invite(), code);
  const { token } = await node.login("root");
  assert.equal((await backEnd(node, token)("GET", "logins")).logins.length, 1);
});
