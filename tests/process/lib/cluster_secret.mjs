// A cluster secret shared by all nodes that this test process starts.
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tempDir } from "./node.mjs";

const dir = tempDir();
process.on("exit", () => rmSync(dir, { recursive: true, force: true }));
writeFileSync(join(dir, "cluster.secret"), randomBytes(32).toString("hex"));

export const secretArgs = ["--cluster-secret-file", join(dir, "cluster.secret")];
