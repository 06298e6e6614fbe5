// Tests that an account created by a backend or an import can be claimed (taken over by its user) only
// once: through an identity provider, an activation link, or a backend's token.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addKey, backEnd, call, password_hash } from "../lib/back_end.mjs";
import { caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, password, tempDir } from "../lib/node.mjs";
import { claims, sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const secret = randomBytes(32).toString("hex");
const dir = tempDir();
let node, key, shop;

before(async () => {
  writeFileSync(join(dir, "secret"), secret, { mode: 0o600 });
  node = await Node.start({
    args: [
      "--registration",
      "open",
      "--default-groups",
      "a:gone,a:hall",
      "--jwt-issuer",
      `issuer=idp,secret=${join(dir, "secret")}`,
    ],
  });
  key = await addKey(node, "shop");
  shop = backEnd(node, key);
});
after(async () => {
  await node?.remove();
  rmSync(dir, { recursive: true, force: true });
});

const path = user => `users/${encodeURIComponent(user)}`;
const invite = async user => (await caucus("admin", "invite", user, "--data", node.data)).text.trim();
const register = async (user, activation) =>
  (await node.post("/api/v1/register", { user, password, activation })).status;

/// The ways for a user to take over a pre-created account. Each function returns whether it gained access.
const ways = {
  async provider(user, more = {}) {
    const client = await Client.connect(node);
    const token = sign({ ...claims(user, 60), iss: "idp", ...more }, secret);
    const isIn = await client.ask("hello", { token }).then(
      () => true,
      () => false,
    );
    client.terminate();
    return isIn;
  },
  async activation(user, activation) {
    return (
      (await register(user, activation ?? (await invite(user)))) === 201 &&
      (await node.post("/api/v1/login", { user, password })).status === 200
    );
  },
  async token(user) {
    return (await call(node, key, "POST", `${path(user)}/token`, {})).status === 200;
  },
};

for (const [first, claim] of Object.entries(ways))
  test(`the ${first} claims an account, and then nothing else does`, async () => {
    const user = `Dora+${first}@shop.example`;
    assert.equal((await shop("PUT", path(user), { name: "Dora" })).claimed, false);
    assert(await claim(user));
    const { claimed, name } = await shop("GET", path(user));
    assert.deepEqual({ claimed, name }, { claimed: true, name: "Dora" });
    for (const other of Object.keys(ways))
      assert.equal(await ways[other](user), other === first && first !== "activation", other);
  });

test("every way of claiming an account joins the default groups", async () => {
  const conv = "a:hall";
  const bot = await Client.open(node, { user: "shop", token: key });
  await bot.ask("conv.put", { conv });
  const claimants = Object.keys(ways).map(way => `new-${way}`);
  for (const user of [...claimants, "new-absent", "new-removed"]) await shop("PUT", path(user), { restricted: false });
  await shop("PUT", path("new-customer"), { password_hash });
  for (const op of ["conv.add", "conv.remove"]) await bot.ask(op, { conv, members: ["new-removed"] });
  await ways.token("new-removed");
  await addKey(node, "new-key", "admin");
  for (const [way, claim] of Object.entries(ways)) assert(await claim(`new-${way}`));
  await register("new-self");
  await ways.provider("new-unknown");
  await shop("PUT", path("new-imported"), { password_hash, origin: "slack" });
  const wanted = [...claimants, "new-self", "new-unknown", "new-imported"].sort();
  const joined = async () =>
    (await bot.ask("conv.members", { conv })).members.map(({ user }) => user).filter(user => user.startsWith("new-"));
  await until("the joins", async () => (await joined()).length >= wanted.length);
  assert.deepEqual(await joined(), wanted);
  await shop("PUT", path("new-paused"), { password_hash, restricted: false, disabled: true });
  for (const user of ["new-customer", "new-paused"]) {
    await shop("PUT", path(user), { restricted: false, disabled: false });
    await until(`${user} to join`, async () => (await joined()).includes(user));
  }
  bot.terminate();
});

test("exactly one of several concurrent claims wins", async () => {
  for (const user of ["r1", "r2", "r3", "r4"]) {
    await shop("PUT", path(user));
    const activation = await invite(user);
    const wins = await Promise.all([ways.activation(user, activation), ways.provider(user), ways.token(user)]);
    assert.equal(wins.filter(Boolean).length, 1, `${wins}`);
  }
});

test("open registration claims nothing", async () => {
  await shop("PUT", path("ann"));
  assert.equal(await register("ann"), 409);
  assert.equal(await register("ann", await invite("eve")), 409);
  assert.equal(await register("Ann", await invite("eve")), 400);
  assert.equal((await shop("GET", path("ann"))).claimed, false);
});

test("a disabled account and an API key's account cannot be claimed", async () => {
  await shop("PUT", path("off"), { disabled: true });
  for (const user of ["off", "shop"])
    for (const [way, claim] of Object.entries(ways)) assert.equal(await claim(user), false, `${way} for ${user}`);
});

test("after the removal of a password, only a new activation link works", async () => {
  const old = await invite("bea");
  assert(await ways.activation("bea", old));
  await shop("PUT", path("bea"), { password_hash: "" });
  assert.equal(await ways.activation("bea", old), false);
  assert.equal(await ways.provider("bea"), false);
  assert(await ways.activation("bea"));
});

test("with an origin, user.put changes only that origin's accounts", async () => {
  await node.register("root");
  const put = (user, fields) => call(node, key, "PUT", path(user), fields);
  const before = await shop("GET", path("root"));
  const taken = await put("root", { origin: "redis", name: "X", password_hash });
  assert.equal(taken.body.code, "conflict");
  assert.deepEqual(await shop("GET", path("root")), before);
  assert.equal((await put("cy", { origin: "redis" })).body.origin, "redis");
  assert.equal((await put("cy", { origin: "slack" })).body.code, "conflict");
  assert.equal((await put("cy", { origin: "redis", name: "Cy" })).body.name, "Cy");
  for (const origin of ["", null, "x".repeat(65)])
    assert.equal((await put("root", { origin })).body.code, "bad_request");
});

test("a token whose nbf is a string is rejected", async () => {
  assert.equal(await ways.provider("tim", { nbf: "4000000000" }), false);
  assert(await ways.provider("tim", { nbf: 1 }));
});
