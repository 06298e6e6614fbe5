// Decodes a token without verifying it. Only the server checks the signature.

/** Returns the claims of a JWT, or {} for anything else, such as an API key. */
export function claimsOf(token) {
  try {
    const [, claims] = token.split(".");
    const base64 = claims.replaceAll("-", "+").replaceAll("_", "/");
    return JSON.parse(atob(base64)) ?? {};
  } catch {
    return {};
  }
}
