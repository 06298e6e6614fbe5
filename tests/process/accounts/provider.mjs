// A fake OpenID Connect provider that returns whichever claims a test specifies.
import { sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { keyPair } from "../lib/keys.mjs";
import { part } from "../lib/token.mjs";

const { publicKey, privateKey } = keyPair("ec");

/// Returns the request handler of the provider `issuer`. The authorisation code is the ID token itself.
export const serveProvider = issuer => async (request, response) => {
  let form = "";
  for await (const piece of request) form += piece;
  response.setHeader("connection", "close").end(
    JSON.stringify({
      issuer,
      authorization_endpoint: issuer,
      token_endpoint: issuer,
      jwks_uri: issuer,
      keys: [publicKey.export({ format: "jwk" })],
      id_token: new URLSearchParams(form).get("code"),
    }),
  );
};

/// Starts a provider that runs until the process exits. Returns a value for `--oidc`: its `issuer` and
/// `client_id`, followed by `rules`.
export async function startProvider(rules = ",invite=false") {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const issuer = `http://127.0.0.1:${server.address().port}`;
  server.on("request", serveProvider(issuer));
  return `issuer=${issuer},client_id=chat${rules}`;
}

/// Starts an SSO login with these claims. Returns the fields for `oidc.finish`, or an error.
export async function ssoAttempt(node, claims) {
  const attempt = { redirect_uri: `${node.http}/`, verifier: "v".repeat(43) };
  const { body } = await node.post("/api/v1/oidc/start", { ...attempt, state: "s" });
  if (!body.url) return body;
  const { origin, searchParams } = new URL(body.url);
  const text = `${part({ alg: "ES256" })}.${part({
    iss: origin,
    aud: "chat",
    exp: Date.now() / 1000 + 600,
    nonce: searchParams.get("nonce"),
    ...claims,
  })}`;
  const signature = sign("sha256", Buffer.from(text), { key: privateKey, dsaEncoding: "ieee-p1363" });
  return { ...attempt, code: `${text}.${signature.toString("base64url")}` };
}

/// Logs in through SSO with these claims. Returns the response body: { user, token }, or an error.
export async function logInWithSso(node, claims, fields = {}) {
  const attempt = await ssoAttempt(node, claims);
  return attempt.verifier ? (await node.post("/api/v1/oidc/finish", { ...attempt, ...fields })).body : attempt;
}
