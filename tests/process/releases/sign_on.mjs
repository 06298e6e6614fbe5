// The smallest OpenID Connect provider that a node accepts. Its port is fixed,
// because the stored identities depend on the issuer.
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { part } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const port = 10093;
const issuer = `http://127.0.0.1:${port}`;
export const signOnArgs = ["--oidc", `issuer=${issuer},client_id=chat`];

const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const pages = {
  "/.well-known/openid-configuration": { issuer, authorization_endpoint: `${issuer}/auth`,
    token_endpoint: `${issuer}/token`, jwks_uri: `${issuer}/keys` },
  "/keys": { keys: [{ ...publicKey.export({ format: "jwk" }), kid: "k", alg: "RS256" }] },
};

/// Runs until the process ends. Waits if another run of the tests has the port.
export const startProvider = () => until(`port ${port}`, () => {
  const server = createServer(({ url }, response) =>
    response.setHeader("connection", "close").end(JSON.stringify(pages[url])));
  return once(server.listen(port, "127.0.0.1").unref(), "listening").catch(() => null);
}, { ms: 600000 });

/// Logs the provider's only person in. Returns { user, token }. `nowMs` is the
/// time of the node's clock.
export async function signOn(node, nowMs) {
  const attempt = { redirect_uri: `${node.http}/`, verifier: "v".repeat(43) };
  const url = await until("the node to reach the provider", async () =>
    (await node.post("/api/v1/oidc/start", { ...attempt, state: "s" })).body.url);
  const iat = Math.floor(nowMs / 1000);
  const signed = `${part({ alg: "RS256", kid: "k" })}.${part({ iss: issuer, aud: "chat",
    sub: "7", preferred_username: "sam", name: "Sam", iat, exp: iat + 3600,
    nonce: new URL(url).searchParams.get("nonce") })}`;
  const signature = sign("sha256", Buffer.from(signed), privateKey).toString("base64url");
  pages["/token"] = { id_token: `${signed}.${signature}`, access_token: "a", token_type: "Bearer" };
  const { status, body } = await node.post("/api/v1/oidc/finish", { ...attempt, code: "c" });
  assert.equal(status, 200, JSON.stringify(body));
  return body;
}
