// Tests that every entry point follows the key rotations of a JWT issuer with a `jwks_url`.
import assert from "node:assert/strict";
import { randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { keyPair } from "../lib/keys.mjs";
import { Node } from "../lib/node.mjs";
import { part } from "../lib/token.mjs";

/// Returns a new public key, and a token that is signed with the private key.
function newKey(kid = randomUUID()) {
  const { publicKey, privateKey } = keyPair("ec");
  const iat = Math.floor(Date.now() / 1000);
  const text = `${part({ alg: "ES256", kid })}.${part({ iss: "id", sub: "ann", iat, exp: iat + 600 })}`;
  const signature = sign("sha256", Buffer.from(text), { key: privateKey, dsaEncoding: "ieee-p1363" });
  return { jwk: { ...publicKey.export({ format: "jwk" }), kid }, token: `${text}.${signature.toString("base64url")}` };
}

let node;
let published = newKey();
let kept = [];
let status = 200;
const issuer = createServer((_, response) =>
  response.writeHead(status, { connection: "close" }).end(JSON.stringify({ keys: [published.jwk, ...kept] })),
);

/// Replaces the issuer's key, and returns a token for the new key. `oldKeys` stay published.
function rotate(kid, ...oldKeys) {
  kept = oldKeys;
  published = newKey(kid);
  return published.token;
}

const configure = () =>
  adminAt(
    node,
    "settings",
    "jwt-issuer",
    `issuer=id,audience=none,jwks_url=http://127.0.0.1:${issuer.address().port}/keys`,
  );
const statusOf = async (token, path = "sync") =>
  (await fetch(`${node.http}/api/v1/${path}`, { headers: { authorization: `Bearer ${token}` } })).status;

before(async () => {
  await once(issuer.listen(0, "127.0.0.1").unref(), "listening");
  node = await Node.start();
  assert.equal((await configure()).code, 0);
});
after(() => node?.remove());

test("the first token with a new key is accepted, and the removed key is rejected", async () => {
  const client = await Client.connect(node);
  const old = rotate("reused");
  await Promise.all(client.askTogether([{ op: "hello", token: old }, { op: "sync" }]));
  const token = rotate("reused", published.jwk);
  const [, ...statuses] = await Promise.all([
    client.ask("token.renew", { token }),
    statusOf(token),
    statusOf(token, "logins"),
  ]);
  assert.deepEqual(statuses, [200, 403]); // 403: authenticated, but a JWT user has no session list
  assert.doesNotMatch(node.said, /token_refused/);
  assert.equal(await statusOf(rotate()), 200);
  assert.equal(await statusOf(old), 401);
  await client.end(); // its key is gone too
});

test("while the issuer is down, known keys work and unknown keys get a retryable error", async () => {
  const known = published.token;
  const token = rotate();
  status = 502;
  const client = await Client.connect(node);
  const [{ text }, ...errors] = await Promise.all([configure(), client.rejection("hello", { token }), statusOf(token)]);
  assert.match(text, /cannot fetch the keys of id: jwks_url: status 502/);
  assert.deepEqual(errors, ["unavailable", 503]);
  assert.equal(await statusOf(known), 200);
  status = 200;
  assert.equal((await client.ask("hello", { token })).user, "ann");
  await node.prints(/jwks_unavailable.*status 502/);
  await client.close();
});
