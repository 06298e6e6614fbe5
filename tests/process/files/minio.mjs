// Runs MinIO, a real S3 server with versioning and Object Lock. bucket_cases.mjs describes the interface.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { freePort, tempDir } from "../lib/node.mjs";
import { parallel, until } from "../lib/wait.mjs";
import { authorize, md5, sha256 } from "./s3_signature.mjs";

const field = (xml, name) => new RegExp(`<${name}>(.*?)</${name}>`).exec(xml)?.[1];
const lockRule = rule =>
  `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`;

export class Minio {
  key = { AWS_ACCESS_KEY_ID: "caucus", AWS_SECRET_ACCESS_KEY: randomBytes(20).toString("hex") };
  #dir = tempDir();
  #child;

  async start() {
    this.port = await freePort();
    const env = {
      PATH: process.env.PATH,
      HOME: this.#dir,
      MINIO_ROOT_USER: this.key.AWS_ACCESS_KEY_ID,
      MINIO_ROOT_PASSWORD: this.key.AWS_SECRET_ACCESS_KEY,
      MINIO_BROWSER: "off",
      MINIO_UPDATE: "off",
    };
    const args = ["server", "--quiet", "--address", `127.0.0.1:${this.port}`, `${this.#dir}/data`];
    this.#child = spawn("minio", args, { env, stdio: "ignore" });
    await until("MinIO", () => this.#send("GET", "").catch(() => false));
  }

  async #send(method, path, body, more = {}) {
    const url = new URL(`http://127.0.0.1:${this.port}/${path}`);
    const headers = {
      "content-md5": md5(body ?? ""),
      "x-amz-content-sha256": sha256(body ?? ""),
      "x-amz-date": new Date().toISOString().replace(/[-:]|\.\d+/g, ""),
      ...more,
    };
    headers.authorization = authorize(this.key, method, url, { ...headers, host: url.host });
    const response = await fetch(url, { method, headers, body });
    const text = await response.text();
    assert(response.ok, text);
    return text;
  }

  async createBucket(name, { isVersioned, isLocked }) {
    await this.#send("PUT", name, "", isLocked ? { "x-amz-bucket-object-lock-enabled": "true" } : {});
    const retention = "<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>";
    const versioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    if (isLocked) await this.#send("PUT", `${name}?object-lock`, lockRule(retention));
    else if (isVersioned) await this.#send("PUT", `${name}?versioning`, versioning);
  }

  async listVersions(name) {
    const xml = await this.#send("GET", `${name}?versions`);
    assert.equal(field(xml, "IsTruncated"), "false");
    return [...xml.matchAll(/<(Version|DeleteMarker)>(.*?)<\/\1>/g)].map(([, kind, entry]) => ({
      key: field(entry, "Key"),
      id: field(entry, "VersionId"),
      isMarker: kind === "DeleteMarker",
    }));
  }

  putObject(name, key, bytes) {
    return this.#send("PUT", `${name}/${key}`, bytes);
  }

  deleteObject(name, key) {
    return this.#send("DELETE", `${name}/${key}`);
  }

  async endLocks(name) {
    await this.#send("PUT", `${name}?object-lock`, lockRule(""));
    const locked = (await this.listVersions(name)).filter(({ isMarker }) => !isMarker);
    const bypass = { "x-amz-bypass-governance-retention": "true" };
    await parallel(locked, 4, ({ key, id }) =>
      this.#send("PUT", `${name}/${key}?retention&versionId=${id}`, "<Retention></Retention>", bypass),
    );
  }

  async remove() {
    if (this.#child.kill("SIGKILL")) await once(this.#child, "close");
    rmSync(this.#dir, { recursive: true });
  }
}
