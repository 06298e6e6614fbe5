// Tests that JWTs from an external issuer are accepted only if they are signed with a key that the
// operator configured.
import assert from "node:assert/strict";
import { createHmac, randomBytes, sign } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { keyPair } from "../lib/keys.mjs";
import { Node, freePort, password, run, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const rsa = keyPair("rsa");
const ec = keyPair("ec");
const secret = randomBytes(48);
const dir = tempDir();
const jwks = join(dir, "jwks.json");

const encoded = what => Buffer.from(JSON.stringify(what)).toString("base64url");

/// Returns a JWT. `signature(text)` makes its signature.
function jwt(header, claims, signature) {
  const now = Math.floor(Date.now() / 1000);
  const text = `${encoded({ typ: "JWT", ...header })}.${encoded({ aud: "chat", iat: now, exp: now + 60, ...claims })}`;
  return `${text}.${signature(text).toString("base64url")}`;
}

const hs256 = (claims, key = secret) =>
  jwt({ alg: "HS256" }, claims, text => createHmac("sha256", key).update(text).digest());
const rs256 = (claims, key = rsa, kid = "r") =>
  jwt({ alg: "RS256", kid }, claims, text => sign("sha256", text, key.privateKey));
const es256 = claims =>
  jwt({ alg: "ES256", kid: "e" }, claims, text =>
    sign("sha256", text, { key: ec.privateKey, dsaEncoding: "ieee-p1363" }),
  );

function writeJwks(...keys) {
  writeFileSync(
    jwks,
    JSON.stringify({
      keys: keys.map(([kid, pair]) => ({ ...pair.publicKey.export({ format: "jwk" }), kid, use: "sig" })),
    }),
  );
}

let node;

before(async () => {
  writeJwks(["r", rsa], ["e", ec]);
  writeFileSync(join(dir, "secret"), secret.toString("base64"), { mode: 0o600 });
  writeFileSync(join(dir, "ec.pem"), ec.publicKey.export({ type: "spki", format: "pem" }));
  node = await Node.start({
    realHashes: true,
    args: [
      "--registration",
      "open",
      "--jwt-issuer",
      `issuer=https://id.example,audience=chat,jwks=${jwks}`,
      "--jwt-issuer",
      `issuer=shop,audience=chat,user=name,secret64=${join(dir, "secret")}`,
      "--jwt-issuer",
      `issuer=pem,audience=chat,key=${join(dir, "ec.pem")}`,
    ],
  });
});
after(async () => {
  await node?.remove();
  rmSync(dir, { recursive: true, force: true });
});

const open = (user, token) => Client.open(node, { user, token });

async function isRejected(token, code = "bad_token") {
  const c = await Client.connect(node);
  assert.equal(await c.rejection("hello", { token }), code);
  assert.equal((await c.end()).code, 4101);
}

test("a user of an external issuer can connect; the first time creates the account", async () => {
  const iss = "https://id.example";
  const one = await open("rita", rs256({ iss, sub: "rita" }));
  const two = await open("emil", es256({ iss, sub: "emil" }));
  const three = await open("sam", hs256({ iss: "shop", name: "sam" }));
  const four = await open("pia", es256({ iss: "pem", sub: "pia" }));
  const { conv } = await one.ask("conv.create", { kind: "group", members: ["emil", "sam", "pia"], title: "all" });
  await four.send(conv, "hello");
  for (const c of [one, two, three]) {
    await c.hears(conv, 1);
    await c.close();
  }
  await four.close();
  await (await open("rita", rs256({ iss, sub: "rita" }))).close();
  const login = await node.post("/api/v1/login", { user: "rita", password });
  assert.equal(login.status, 401);
  const taken = await node.post("/api/v1/register", { user: "rita", password });
  assert.equal(taken.status, 409);
});

test("an account can be used only with tokens of the source that created it", async () => {
  const iss = "https://id.example";
  await node.register("carol"); // may be a different person from the JWT issuer's "carol"
  await isRejected(rs256({ iss, sub: "carol" }));
  const carol = await node.login("carol");
  await (await open("carol", carol.token)).close();
  await (await open("dan", rs256({ iss, sub: "dan" }))).close();
  await isRejected(hs256({ iss: "shop", name: "dan" }));
  assert.equal((await node.post("/api/v1/register", { user: "dan", password })).status, 409);
  await (await open("dan", rs256({ iss, sub: "dan" }))).close();
  const metrics = await node.metrics();
  assert.match(metrics, /^caucus_tokens_refused_total\{reason="owner"\} 2$/m);
});

test("if two sources create the same user at once, one of them gets the account", async () => {
  const iss = "https://id.example";
  for (let i = 0; i < 5; ++i) {
    const user = `race${i}`;
    const c = await Client.connect(node);
    const [made, rejection] = await Promise.all([
      node.post("/api/v1/register", { user, password }),
      c.ask("hello", { token: rs256({ iss, sub: user }) }).then(
        () => null,
        error => error.code,
      ),
    ]);
    c.terminate();
    assert.equal(made.status === 201, rejection === "bad_token", `${made.status} and ${rejection}`);
    assert(made.status === 201 || made.status === 409);
  }
});

test("a wrong password takes equally long for every kind of user", async () => {
  const iss = "https://id.example";
  // Background load can only increase a measured time. So compare the minimum times, and take more
  // samples on a busy machine.
  const least = { known: Infinity, theirs: Infinity, nobody: Infinity };
  const areEqual = () => {
    const all = Object.values(least);
    return Math.max(...all) < 2 * Math.min(...all);
  };
  for (let round = 0; round < 10 && !areEqual(); ++round) {
    await node.register(`known${round}`);
    const theirs = `theirs${round}`;
    await (await open(theirs, rs256({ iss, sub: theirs }))).close();
    for (
      let i = 0;
      i < 5;
      ++i // after 5 wrong guesses, a user's logins are slowed down
    )
      for (const kind of Object.keys(least)) {
        const begin = performance.now();
        const { status } = await node.post("/api/v1/login", { user: `${kind}${round}`, password: "a wrong guess" });
        least[kind] = Math.min(least[kind], performance.now() - begin);
        assert.equal(status, 401);
      }
  }
  assert(areEqual(), JSON.stringify(least));
});

test("tokens with a wrong signature or wrong claims are rejected", async () => {
  const iss = "https://id.example";
  const other = keyPair("rsa");
  const pem = rsa.publicKey.export({ type: "spki", format: "pem" });
  const now = Math.floor(Date.now() / 1000);
  await isRejected(rs256({ iss, sub: "rita" }, other));
  await isRejected(hs256({ iss, sub: "rita" }, pem));
  await isRejected(hs256({ iss, sub: "rita" }));
  await isRejected(jwt({ alg: "none" }, { iss, sub: "rita" }, () => Buffer.alloc(0)));
  await isRejected(rs256({ iss, sub: "rita", aud: "else" }));
  await isRejected(rs256({ iss: "nobody", sub: "rita" }));
  await isRejected(rs256({ iss: "caucus", sub: "rita" }));
  await isRejected(rs256({ iss, sub: "Not A Name" }));
  await isRejected(rs256({ iss, sub: "rita", nbf: now + 600 }));
  await isRejected(rs256({ iss, sub: "rita", exp: now - 1 }), "token_expired");
});

test("external tokens can be revoked, but not exchanged for new ones", async () => {
  const token = hs256({ iss: "shop", name: "lou", iat: Math.floor(Date.now() / 1000) - 2 });
  const ask = async (path, body) =>
    (
      await fetch(`${node.http}/api/v1/${path}`, {
        method: "POST",
        headers: { authorization: `Bearer ${token}` },
        body: JSON.stringify(body),
      })
    ).status;
  const c = await open("lou", token);
  assert.equal(await ask("token", {}), 403);
  assert.equal(await ask("logout", { everywhere: true }), 200);
  assert.equal((await c.end()).code, 4101);
  await isRejected(token);
  await until("one of a later second to be good", async () => {
    const later = await Client.connect(node);
    const good = await later.ask("hello", { token: hs256({ iss: "shop", name: "lou" }) }).then(
      () => true,
      () => false,
    );
    later.terminate();
    return good;
  });
});

test("SIGHUP loads new keys, and keeps the old ones if the file is invalid", async () => {
  const iss = "https://id.example";
  const next = keyPair("rsa");
  const token = () => rs256({ iss, sub: "nina" }, next, "n");
  await isRejected(token());
  writeFileSync(jwks, "no keys");
  process.kill(node.pid, "SIGHUP");
  await until("the mistake to be said", () => /msg=key_files_kept/.test(node.said));
  await (await open("rita", rs256({ iss, sub: "rita" }))).close();
  writeJwks(["n", next]);
  process.kill(node.pid, "SIGHUP");
  await until("the new keys to be said", () => /msg=key_files_reloaded/.test(node.said));
  await (await open("nina", token())).close();
  await isRejected(rs256({ iss, sub: "rita" }));
});

test("with an external issuer, registration is closed by default", async () => {
  const closed = await Node.start({ args: ["--jwt-issuer", `issuer=pem,key=${join(dir, "ec.pem")}`] });
  try {
    const mode = await fetch(`${closed.http}/api/v1/register`);
    assert.deepEqual(await mode.json(), { registration: "closed", setup: true });
    const { status, body } = await closed.post("/api/v1/register", { user: "carol", password });
    assert.equal(status, 403);
    assert.equal(body.code, "forbidden");
    await closed.stop();
    assert.doesNotMatch(closed.said, /msg=setup/, "a product needs no operator link");
  } finally {
    await closed.remove();
  }
});

test("a node refuses to start with keys that it cannot use", async () => {
  const data = join(dir, "data");
  for (const words of [
    "issuer=a",
    "issuer=caucus,key=k",
    "key=k",
    "issuer=a,key=/no/such",
    `issuer=a,secret=${join(dir, "ec.pem")}`,
  ]) {
    const { code, stderr } = await run([
      "--data",
      data,
      "--listen",
      `127.0.0.1:${await freePort()}`,
      "--jwt-issuer",
      words,
    ]);
    assert.equal(code, 2, stderr);
    assert.equal(stderr.trim().split("\n").length, 1, stderr);
    assert.match(stderr, /jwt-issuer/);
  }
});
