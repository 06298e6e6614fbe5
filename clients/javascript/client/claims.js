// Reads what a token says. Only the node checks whether it is true.

/** Returns the claims of a JWT; {} for anything else, such as a key. */
export function claimsOf(token) {
  try {
    const [, claims] = token.split(".");
    const base64 = claims.replaceAll("-", "+").replaceAll("_", "/");
    return JSON.parse(atob(base64)) ?? {};
  } catch {
    return {};
  }
}
