// The conditions of a production deployment, for the `day` and `shard` benchmarks.
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { globalAgent } from "node:https";
import { join } from "node:path";
import { secretArgs } from "../../tests/process/lib/cluster_secret.mjs";
import { tempDir } from "../../tests/process/lib/node.mjs";
import { makeCertificate } from "../../tests/process/lib/tls.mjs";
import { sized } from "../smoke.mjs";

/// Shorter than the node's default, so that the measurement contains several backups.
export const BACKUP_INTERVAL_S = sized(60, 1);
const PUSH_SERVICE_DELAY_MS = 80;
/// The default grows with the machine's memory.
const BLOCK_CACHE_MIB = 256;
/// The key exchange that browsers use. A machine's own OpenSSL configuration may prefer a much slower one.
const TLS_GROUP = "X25519";
const OPENSSL_CONF = `openssl_conf = init
[init]
ssl_conf = ssl
[ssl]
system_default = defaults
[defaults]
Groups = ${TLS_GROUP}:P-256
`;

const dir = tempDir();
const { args: clientTlsArgs, ca } = makeCertificate(dir, "node");
globalAgent.options.ca = ca;
process.env.SSL_CERT_FILE = join(dir, "ca.pem");

/// Returns { cluster, pushService }: the options for `withNodes` and for `startPushService`. `isLenient` selects the
/// conditions of 1.1.0's figures: no TLS between nodes or to the push service, no push delay, and the machine's own
/// cache size and TLS group.
export function production({ isLenient = false } = {}) {
  const backups = ["--backup-to", join(dir, randomUUID()), "--backup-interval", `${BACKUP_INTERVAL_S}s`];
  if (isLenient) return { cluster: { ca, args: [...clientTlsArgs, ...backups] } };
  process.env.OPENSSL_CONF = join(dir, "openssl.cnf");
  writeFileSync(process.env.OPENSSL_CONF, OPENSSL_CONF);
  const [cert, key] = ["node.pem", "node.key"].map(name => readFileSync(join(dir, name)));
  return {
    cluster: { ca, args: [...clientTlsArgs, ...backups, ...secretArgs, "--block-cache-mib", `${BLOCK_CACHE_MIB}`] },
    pushService: { tls: { cert, key, ecdhCurve: TLS_GROUP }, delayMs: PUSH_SERVICE_DELAY_MS },
  };
}
