// Tests every way to obtain and use a token against every way to lock an account out. Also tests
// author names in imported messages, and imported password hashes.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { addKey, call, password_hash } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node, password, tempDir } from "../lib/node.mjs";
import { removalEnds } from "../lib/removals.mjs";
import { adminToken, claims, keyOf, sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";
import { logInWithSso, startProvider } from "./provider.mjs";

const secret = "s".repeat(32);
const directory = tempDir();
let node, shop, invite;

before(async () => {
  writeFileSync(`${directory}/secret`, secret, { mode: 0o600 });
  node = await Node.start({
    args: [
      "--registration",
      "open",
      "--oidc",
      await startProvider(),
      "--jwt-issuer",
      `issuer=idp,secret=${directory}/secret`,
    ],
  });
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  invite = (await shop.ask("invite.create")).code;
});
after(async () => {
  await node?.remove();
  rmSync(directory, { recursive: true });
});

const post = async (path, body) => (await node.post(`/api/v1/${path}`, body)).body;
const jwt = (sub, iat = Date.now() / 1000) => sign({ iss: "idp", sub, iat, exp: iat + 600, jti: randomUUID() }, secret);
const works = async token => (await call(node, token ?? "none", "GET", "sync")).status === 200;

async function registerAndLogIn(user, fields) {
  await post("register", { user, password, ...fields });
  return (await post("login", { user, password })).token;
}

/// The ways to obtain a token. Each function creates the account if it can, and returns a token or
/// nothing.
const ways = {
  password: user => registerAndLogIn(user),
  invite: user => registerAndLogIn(user, { invite }),
  activation: user =>
    registerAndLogIn(user, { activation: sign({ ...claims(user, 600), role: "invitation" }, keyOf(node)) }),
  refresh: async user => (await call(node, await registerAndLogIn(user), "POST", "token", {})).body.token,
  async reset(user) {
    await post("register", { user, password });
    const { code, link } = (await call(node, adminToken(node), "POST", `admin/users/${user}/reset`)).body;
    return link && (await post(`resets/${code}`, { password })).token;
  },
  back_end: user =>
    shop
      .ask("user.put", { user, restricted: false })
      .then(() => shop.ask("user.token", { user }))
      .then(
        ({ token }) => token,
        () => undefined,
      ),
  issuer: user => jwt(user),
  sign_on: async user => (await logInWithSso(node, { sub: user, name: user })).token,
};

const disable = (user, disabled = true) => shop.ask("user.put", { user, disabled });
const remove = messages => async user => {
  await shop.ask("user.remove", { user, messages });
  await removalEnds(shop, user);
};

/// The ways to revoke a user's access, as [name, whether the user stays locked out, a function that
/// revokes it].
const sanctions = [
  ["logout", false, (_, token) => call(node, token, "POST", "logout", {})],
  ["everywhere", false, (_, token) => call(node, token, "POST", "logout", { everywhere: true })],
  ["ended", false, user => shop.ask("user.logout", { user })],
  ["enabled-again", false, user => disable(user).then(() => disable(user, false))],
  ["disabled", true, user => disable(user)],
  ["removed", true, remove("keep")],
  ["erased", true, remove("erase")],
];

/// Reads all operations that can reject a token from the OpenAPI document, so that future
/// operations are covered too.
function readOperations() {
  const text = readFileSync(new URL("../../../docs/reference/openapi.yaml", import.meta.url), "utf8");
  return text
    .split(/^components:/m)[0]
    .split(/^  (?=\/)/m)
    .slice(1)
    .flatMap(item =>
      item
        .split(/^    (?=(?:get|put|post|patch|delete):)/m)
        .slice(1)
        .filter(operation => /^      security:/m.test(operation))
        .map(operation => [operation.split(":")[0].toUpperCase(), item.split(":")[0]]),
    );
}

const headersOf = token => ({
  authorization: `Bearer ${token}`,
  "tus-resumable": "1.0.0",
  "upload-length": "100",
  "upload-offset": "0",
  "upload-metadata": `filename ${btoa("a.png")},filetype ${btoa("image/png")}`,
});

async function beginUpload(token) {
  const reply = await fetch(`${node.http}/api/v1/uploads`, { method: "POST", headers: headersOf(token) });
  assert.equal(reply.status, 201, await reply.text());
  return reply.headers.get("location").split("/").at(-1);
}

/// The required fields of requests that are validated before their token.
const bodies = {
  "/api/v1/password": { password, new_password: password },
  "/api/v1/email/confirm": { address: "a@example.com", code: "1" },
  "/api/v1/invites/{code}/email": { address: "a@example.com" },
};

async function checkAllReject(user, token, upload) {
  const values = { user, conv: `d:${user}:${user}`, id: upload, period: "day" };
  const operations = readOperations();
  assert(operations.length > 30);
  const responded = [];
  for (const [method, path] of operations) {
    const reply = await fetch(
      node.http + path.replace("logins/{id}", "logins/others").replace(/{(\w+)}/g, (_, name) => values[name] ?? "1"),
      {
        method,
        headers: {
          ...headersOf(token),
          ...(method === "PATCH" && { "content-type": "application/offset+octet-stream" }),
        },
        body: method === "GET" ? undefined : JSON.stringify(bodies[path] ?? {}),
      },
    );
    const text = await reply.text();
    if (![401, 403].includes(reply.status)) responded.push(`${method} ${path}: ${text}`);
  }
  assert.equal(responded.length, 0, `${user}: ${responded.join("\n")}`);
}

for (const [row, [sanction, staysOut, impose]] of sanctions.entries())
  test(`the sanction "${sanction}" holds for every kind of token`, () =>
    Promise.all(
      Object.entries(ways).map(async ([way, getToken], column) => {
        const user = `${sanction}.${way}`;
        const token = await getToken(user);
        const session = await Client.open(node, { user, token });
        // To save time, test uploads and all endpoints for only some combinations of revocation and token type. Each
        // revocation and each token type is still covered.
        const upload = column % sanctions.length === row && (await beginUpload(token));
        await impose(user, token);
        assert.equal((await session.end()).code, 4101, user);
        await assert.rejects(Client.open(node, { user, token }), /hello/);
        assert(!(await works(token)), user);
        if (upload) await checkAllReject(user, token, upload);
        assert(!(await works(jwt(user, Date.now() / 1000 + 11 * 86400))), user);
        if (!staysOut) return assert(await works(await getToken(user)), user);
        // An SSO identity with the same name is a different user, and gets a separate account.
        for (const [other, tryToken] of Object.entries(ways))
          if (other !== "sign_on" || way === "sign_on")
            assert(!(await works(await tryToken(user))), `${user} is back by ${other}`);
      }),
    ));

test("an author name in imported messages can be claimed only with authorisation", async () => {
  const conv = "a:old";
  await shop.ask("conv.put", { conv });
  const authors = ["ceo", "cfo", "cto", "billing", "builds~bot", "hook~abc"];
  await shop.ask("msg.import", {
    conv,
    messages: authors.map(from => ({
      from,
      ts: 1500000000000,
      cid: "1",
      body: {},
      reactions: [{ reaction: "👍", users: ["fan"] }],
    })),
  });
  for (const user of ["ceo", "fan"]) {
    for (const fields of [{}, { invite }])
      assert.equal((await post("register", { user, password, ...fields })).code, "user_exists");
    assert.equal((await logInWithSso(node, { sub: user, name: user })).user, `${user}2`);
  }
  for (const program of authors.slice(-2)) assert(!(await works(jwt(program))), program);
  for (const token of [ways.activation("ceo"), ways.back_end("cfo"), jwt("cto"), addKey(node, "billing")])
    assert(await works(await token));
});

test("the first login replaces a weak hash, and revokes no token", async t => {
  const real = await Node.start({ realHashes: true });
  t.after(() => real.remove());
  const key = await addKey(real, "shop");
  const put = () => call(real, key, "PUT", "users/ann", { password_hash });
  const logIn = () => real.post("/api/v1/login", { user: "ann", password: "password" });
  await put();
  const { token } = (await logIn()).body;
  await until("the new hash", () => spawnSync("grep", ["-rq", "m=65536,t=2", real.data]).status === 0);
  assert.equal((await put()).status, 200); // a backend repeats its request
  assert.equal((await call(real, token, "GET", "sync")).status, 200);
  assert.equal((await logIn()).status, 200);
});
