// Creates the same tokens as a node: JWTs (RFC 7519) with HS256, signed with the signing key in the
// node's data directory.
import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const part = object => Buffer.from(JSON.stringify(object)).toString("base64url");

/// Returns the newest signing key. In token.key, every key except the first is followed by 16 bytes
/// of metadata.
export function keyOf(node) {
  if (node.tokenKey) return node.tokenKey; // set by tests that wipe the data directory
  const ring = readFileSync(join(node.data, "token.key"));
  return ring.length > 32 ? ring.subarray(-48, -16) : ring;
}

/// The claims of a token for `user` that is valid for `seconds` from now.
export function claims(user, seconds) {
  const now = Math.floor(Date.now() / 1000);
  return { iss: "caucus", sub: user, iat: now - 60, exp: now + seconds };
}

/// Signs a token with HS256, even if its header names another `alg`.
export function sign(what, key, alg = "HS256") {
  const text = `${part({ alg, typ: "JWT" })}.${part(what)}`;
  const mac = createHmac("sha256", key).update(text).digest("base64url");
  return `${text}.${mac}`;
}

/// Returns a copy of the token that is backdated by `seconds`.
export function aged(node, token, seconds) {
  const found = JSON.parse(Buffer.from(token.split(".")[1], "base64url"));
  for (const time of ["iat", "exp", "auth_time"]) if (time in found) found[time] -= seconds;
  return sign(found, keyOf(node));
}

/// Returns an operator token. The node must already have created its signing key.
export function adminToken(node, seconds = 300) {
  const { iss, iat, exp } = claims("", seconds);
  return sign({ iss, iat, exp, role: "admin" }, keyOf(node));
}

/// Signs a token for a registered user directly, which avoids the password hashing of a login.
export function mint(node, user, seconds = 3600) {
  return { user, token: sign(claims(user, seconds), keyOf(node)) };
}
