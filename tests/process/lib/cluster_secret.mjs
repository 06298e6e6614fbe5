// A cluster secret for the nodes of this process.
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tempDir } from "./node.mjs";

const dir = tempDir();
process.on("exit", () => rmSync(dir, { recursive: true, force: true }));
writeFileSync(join(dir, "cluster.secret"), randomBytes(32).toString("hex"));

export const secretArgs = ["--cluster-secret-file", join(dir, "cluster.secret")];
