// Tests an issuer's rules for every combination of configuration, claims and entry point.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, run } from "../lib/node.mjs";
import { sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";
import { logInWithSso, startProvider } from "./provider.mjs";

const secret = "s".repeat(32);
const now = () => Math.floor(Date.now() / 1000);
let node, shop, issuer, provider, secretFile;
let serial = 0;

const combinations = (...lists) => lists.reduce((rows, list) => rows.flatMap(row => list.map(x => [...row, x])), [[]]);
const jwt = claims => sign({ iss: issuer, iat: now(), exp: now() + 600, jti: `${++serial}`, ...claims }, secret);
const open = claims => Client.open(node, { user: claims.login, token: jwt(claims) });
const roleOf = async user => (await shop.ask("user.info", { user })).role ?? "member";
const issuerSetting = (name, fields) => `issuer=${name},secret=${secretFile},user=login${fields}`;

/// Returns claims that satisfy every rule.
function newUser(more) {
  const login = `u${++serial}`;
  const email = `${login}@acme.example`;
  return { login, sub: `id-${login}`, aud: "chat", groups: ["staff"], email, email_verified: true, ...more };
}

async function admin(...args) {
  const { code, text } = await adminAt(node, ...args);
  assert.equal(code, 0, text);
}

/// Appends fields to each setting. Without `ssoFields`, SSO is off.
async function configure(jwtFields, ssoFields) {
  await admin("settings", "oidc", ssoFields === undefined ? "none" : `${provider},user=login${ssoFields}`);
  await admin("settings", "jwt-issuer", ...[issuer, "other"].map(name => issuerSetting(name, jwtFields)));
}

const succeeds = request =>
  request.then(
    () => true,
    error => (error.code === "bad_token" ? false : assert.fail(error)),
  );

async function passes(path, claims) {
  const { status } = await call(node, jwt(claims), "GET", path);
  assert([200, 401].includes(status), `${path}: ${status}`);
  return status === 200;
}

/// Each returns whether the claims are accepted. `client` is an open connection of the account's owner.
const entryPoints = {
  socket: claims => succeeds(open(claims).then(client => client.close())),
  rest: claims => passes("sync", claims),
  accountRoute: claims => passes("second-factor", claims),
  renewal: (claims, client) => succeeds(client.ask("token.renew", { token: jwt(claims) })),
  sso: async claims => (await logInWithSso(node, claims)).user === claims.login,
};
const allEntries = Object.keys(entryPoints);
const jwtEntries = allEntries.filter(name => name !== "sso");

/// Each case is [changes to the owner's claims, whether they are accepted].
async function check(owner, entries, cases) {
  const client = await open(owner);
  for (const [entry, [changes, isAccepted]] of combinations(entries, cases)) {
    const claims = { ...owner, ...changes };
    assert.equal(await entryPoints[entry](claims, client), isAccepted, `${entry}: ${JSON.stringify(claims)}`);
  }
  await client.close();
}

describe("issuer rules", () => {
  before(async () => {
    node = await Node.start({ args: ["--logins-per-minute", "10000"] });
    shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
    provider = await startProvider("");
    issuer = /issuer=([^,]+)/.exec(provider)[1];
    secretFile = join(node.data, "secret");
    writeFileSync(secretFile, secret, { mode: 0o600 });
  });
  after(() => node.remove());

  for (const [audience, hasSso] of combinations([undefined, "api"], [false, true]))
    test(`a JWT works only for its audience (audience: ${audience}, SSO: ${hasSso})`, async () => {
      await configure(audience ? `,audience=${audience}` : "", hasSso ? "" : undefined);
      const ours = audience ?? (hasSso ? "chat" : undefined);
      const values = [undefined, "", [], "api", "chat", "lunch-app", ["lunch-app", "api"]];
      await check(
        newUser({ aud: ours }),
        jwtEntries,
        values.map(aud => [{ aud }, [aud].flat().includes(ours)]),
      );
    });

  const restrictions = ["", ",group=staff", ",domain=acme.example"];
  for (const [ofJwt, ofSso] of combinations(restrictions, restrictions))
    test(`restrictions apply to every login (jwt-issuer${ofJwt}; oidc${ofSso})`, async () => {
      await configure(`,audience=chat${ofJwt}`, ofSso);
      const lacks = rule => !(ofJwt + ofSso).includes(rule);
      await check(newUser(), allEntries, [
        [{}, true],
        [{ groups: ["guests"] }, lacks("group")],
        [{ groups: undefined }, lacks("group")],
        [{ email: "eve@else.example" }, lacks("domain")],
        [{ email_verified: false }, lacks("domain")],
      ]);
    });

  test("a JWT creates an account although SSO needs an invitation by default", async () => {
    await configure(",audience=chat", "");
    assert.equal(await entryPoints.sso(newUser()), false);
    for (const entry of ["socket", "rest", "accountRoute"]) assert(await entryPoints[entry](newUser()), entry);
  });

  for (const [invite, trustsUser] of combinations([false, true], [false, true]))
    test(`a JWT gets a new or imported account only if SSO would (invite: ${invite}, trust_user: ${trustsUser})`, async () => {
      await configure(",audience=chat", `,invite=${invite},trust_user=${trustsUser}`);
      const logins = [["sso", {}], ...combinations(["socket", "rest", "accountRoute"], [{}, { sub: undefined }])];
      for (const [[entry, changes], isImported] of combinations(logins, [false, true])) {
        const claims = newUser(changes);
        if (isImported) await shop.ask("user.put", { user: claims.login });
        assert.equal(await entryPoints[entry](claims), isImported ? trustsUser : !invite, `${entry} ${isImported}`);
      }
    });

  for (const hasSso of [false, true])
    test(`an account opens only for its first sub, until an operator rebinds it (SSO: ${hasSso})`, async () => {
      await configure(",audience=chat", hasSso ? "" : undefined);
      const others = [{ sub: "eve" }, { sub: undefined }, { sub: "" }, { iss: "other" }].map(claims => [claims, false]);
      for (const entry of jwtEntries) {
        const owner = newUser();
        const unbound = await open({ ...owner, sub: undefined });
        assert(await entryPoints[entry](owner, unbound));
        assert.equal(await entryPoints.rest({ ...owner, sub: "eve" }), false, `${entry} binds`);
        await check(owner, jwtEntries, [...others, [{}, true]]);
      }
      const owner = newUser();
      const subs = [1, 2, 3, 4].map(n => `${owner.sub}-${n}`);
      const results = await Promise.all(subs.map(sub => entryPoints.rest({ ...owner, sub })));
      assert.equal(results.filter(Boolean).length, 1, "concurrent first logins");
      await admin("sso", "link", owner.login, "--issuer", issuer, "--sub", owner.sub, "--replace");
      await check(owner, jwtEntries, [...others, [{ sub: subs[results.indexOf(true)] }, false], [{}, true]]);
    });

  test("every login can demote, but only SSO promotes", async () => {
    await configure(",audience=chat", ",admin=boss");
    for (const [entry, role, groups] of combinations(allEntries, ["member", "admin"], [["boss"], [], undefined])) {
      const owner = newUser();
      const client = await open(owner);
      await shop.ask("user.put", { user: owner.login, role });
      assert(await entryPoints[entry]({ ...owner, groups }, client));
      const isAdmin = groups?.length > 0 && (role === "admin" || entry === "sso");
      assert.equal(await roleOf(owner.login), isAdmin ? "admin" : "member", `${entry} ${role} ${groups}`);
      await until("the open connection to get the role", () =>
        client.ask("user.list").then(
          () => isAdmin,
          () => !isAdmin,
        ),
      );
      await client.close();
    }
  });

  test("an SSO login is as recent as its auth_time", async () => {
    await configure(",audience=chat", ",admin=staff,invite=false");
    const recent = [now(), 1e30, undefined];
    for (const auth_time of [...recent, now() - 5 * 86400, 0, -1, "now"]) {
      const client = await Client.open(node, await logInWithSso(node, newUser({ auth_time })));
      const promotion = client.ask("user.put", { user: newUser().login, role: "admin" });
      await (recent.includes(auth_time) ? promotion : assert.rejects(promotion, { code: "forbidden" }));
      await client.close();
    }
  });

  test("status, the log and --check-config name missing settings and claims", async () => {
    await configure("", ",group=staff");
    assert(await entryPoints.rest(newUser({ sub: undefined })));
    assert(await entryPoints.sso(newUser()));
    const status = await adminAt(node, "status");
    const options = ["--oidc", `${provider},group=staff`, "--jwt-issuer", issuerSetting(issuer, "")];
    const checked = await run(["--data", node.data, "--check-config", ...options]);
    assert.deepEqual([status.code, checked.code], [1, 0]);
    for (const warning of [/has no audience=, so/, /set the same group=/]) {
      assert.match(status.text, warning);
      assert.match(checked.stdout, warning);
      await node.prints(warning);
    }
    await configure(",audience=chat,group=staff", ",group=staff");
    const fixed = await adminAt(node, "status");
    assert.equal(fixed.code, 0, fixed.text);
    for (const warning of [/always send the claim `sub`/, /always send the claim `auth_time`/]) {
      assert.match(fixed.text, warning);
      await node.prints(warning);
    }
  });
});
