// A simulated user who sends files, and later checks that all of them can be downloaded.
import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { adminAt, caucus, signingKeyOf } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { download, upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";

export const objectsIn = directory => readdirSync(directory).filter(name => /^[0-9a-f]{64}/.test(name));

/// Returns the output of a run of `caucus` that must succeed.
export async function succeeds(run) {
  const { code, text } = await run;
  assert.equal(code, 0, text);
  return text;
}

/// Waits until `caucus admin status` prints `pattern`, and returns that run.
export function statusSays(node, pattern) {
  let last;
  return until(
    () => `${pattern} in ${last.text}`,
    async () => pattern.test((last = await adminAt(node, "status")).text) && last,
  );
}

/// Returns the options that encrypt backups with a new key.
export function makeBackupKey(t) {
  const dir = tempDir();
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, "key"), randomBytes(32).toString("hex"));
  return ["--backup-key-file", join(dir, "key")];
}

/// Backs up `node`, and starts another one from that backup.
export async function startRestored(t, node, args = []) {
  const dir = tempDir();
  const [backup, data] = [join(dir, "backup"), join(dir, "data")];
  await succeeds(adminAt(node, "backup", "--dir", backup));
  await succeeds(caucus("admin", "restore", "--from", backup, "--data", data, ...signingKeyOf(node)));
  const restored = await Node.start({ data, args });
  t.after(() => restored.remove().finally(() => rmSync(dir, { recursive: true })));
  return restored;
}

export class Album {
  /// { id, bytes, seq } of each file that was sent.
  files = [];

  static async begin(node) {
    const album = new Album();
    await node.register("ann");
    album.account = await node.login("ann");
    album.conv = (await album.ask(node, "conv.create", { kind: "group", title: "Album", members: [] })).conv;
    return album;
  }

  async ask(node, op, fields) {
    const client = await Client.open(node, this.account);
    return client.ask(op, fields).finally(() => client.terminate());
  }

  send(node, fields) {
    return this.ask(node, "msg.send", { conv: this.conv, cid: randomUUID(), body: {}, ...fields });
  }

  async add(node, size = 1000) {
    const bytes = randomBytes(size);
    const id = await upload(node, this.account.token, bytes, { conv: this.conv, filename: "a.bin" });
    const { seq } = await this.send(node, { files: [{ id }] });
    this.files.push({ id, bytes, seq });
  }

  async check(node) {
    for (const { id, bytes } of this.files) assert(bytes.equals(await download(node, this.account.token, id)), id);
  }

  /// Waits until the `hello` response reports that uploads are disabled for `reason`.
  untilOff(node, reason) {
    return until(`uploads to be off: ${reason}`, async () => {
      const client = await Client.open(node, this.account);
      client.terminate();
      return reason.test(client.session.uploads.off ?? "");
    });
  }
}
