// Key pairs for tests that sign tokens or run a service with a key of its own.
// biome-ignore lint/style/noRestrictedImports: this is the safe wrapper
import { createPrivateKey, createPublicKey, generateKeyPairSync } from "node:crypto";

const OPTIONS = { rsa: { modulusLength: 2048 }, ec: { namedCurve: "P-256" } };

/// Returns a new `{ publicKey, privateKey }` of KeyObjects. `type` is "rsa" (2,048 bits) or "ec" (P-256).
///
/// The keys take a detour through PEM. A KeyObject straight from generateKeyPairSync shares a lock
/// with the job that made it, so Node.js 20 deadlocks if it collects that job during an export.
export function keyPair(type) {
  const { privateKey } = generateKeyPairSync(type, {
    ...OPTIONS[type],
    publicKeyEncoding: { type: "spki", format: "pem" },
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
  });
  return { publicKey: createPublicKey(privateKey), privateKey: createPrivateKey(privateKey) };
}
