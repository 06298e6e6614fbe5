// Creates certificates with the openssl command, as an operator would.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { tempDir } from "./node.mjs";

/// Makes NAME.pem and NAME.key in `dir`, for NAME and 127.0.0.1. First makes
/// the CA `ca`.pem, if there is none. `wrap` is a command prefix for openssl.
export function issueCertificate(dir, name, days = 365, wrap = [], ca = "ca") {
  const make = (file, ...args) =>
    execFileSync(
      "env",
      [
        ...wrap,
        "openssl",
        "req",
        "-x509",
        "-noenc",
        "-newkey",
        "ec",
        "-pkeyopt",
        "group:P-256",
        "-subj",
        `/CN=${file}`,
        "-keyout",
        `${file}.key`,
        "-out",
        `${file}.pem`,
        ...args,
      ],
      { cwd: dir, stdio: "pipe" },
    );
  mkdirSync(dir, { recursive: true });
  if (!existsSync(join(dir, `${ca}.pem`))) make(ca, "-days", "3650", "-addext", "keyUsage=keyCertSign");
  make(
    name,
    "-days",
    `${days}`,
    "-CA",
    `${ca}.pem`,
    "-CAkey",
    `${ca}.key`,
    "-addext",
    "basicConstraints=CA:FALSE",
    "-addext",
    `subjectAltName=DNS:${name},IP:127.0.0.1`,
  );
}

/// Creates one certificate for the cluster links of all nodes. Returns its directory, which the
/// caller must remove, and the caucusd arguments that use it.
export function makeCerts() {
  const dir = tempDir();
  issueCertificate(dir, "node");
  return {
    dir,
    args: ["--tls-ca", join(dir, "ca.pem"), "--tls-cert", join(dir, "node.pem"), "--tls-key", join(dir, "node.key")],
  };
}
