// Makes the same session tokens as a node: JWTs (RFC 7519) with HS256, signed
// with the secret in the node's data folder.
import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const part = object => Buffer.from(JSON.stringify(object)).toString("base64url");

/// The newest key. In the file, 16 bytes follow each key but the first.
export function keyOf(node) {
  if (node.tokenKey) return node.tokenKey; // of a test that wipes the folder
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

/// The same token as it would be `seconds` after its login.
export function aged(node, token, seconds) {
  const found = JSON.parse(Buffer.from(token.split(".")[1], "base64url"));
  for (const time of ["iat", "exp", "auth_time"]) if (time in found) found[time] -= seconds;
  return sign(found, keyOf(node));
}

/// A token for operators. The node must have created its secret already.
export function adminToken(node, seconds = 300) {
  const { iss, iat, exp } = claims("", seconds);
  return sign({ iss, iat, exp, role: "admin" }, keyOf(node));
}

/// A token for a registered user, without a login, which would cost a password
/// hash.
export function mint(node, user, seconds = 3600) {
  return { user, token: sign(claims(user, seconds), keyOf(node)) };
}
