// Helpers that need Node.js. node.d.ts documents them.

import { open, readFile, rename } from "node:fs/promises";
import { dirname } from "node:path";

async function sync(path, flags, text) {
  const file = await open(path, flags);
  try {
    if (text) await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

export class CursorFile {
  #path;
  #lastSave = Promise.resolve();

  constructor(path) {
    if (!path || typeof path !== "string") throw new TypeError("CursorFile needs a path, as a string");
    this.#path = path;
  }

  async load() {
    const cursor = await readFile(this.#path, "utf8").then(
      text => text.trim(),
      error => (error.code === "ENOENT" ? null : Promise.reject(error)),
    );
    if (cursor === "")
      throw new Error(`${this.#path} is empty. Delete it to start without a cursor, which may skip events.`);
    return cursor ?? "";
  }

  save = cursor => (this.#lastSave = this.#lastSave.catch(() => {}).then(() => this.#write(cursor)));

  async #write(cursor) {
    if (!cursor || typeof cursor !== "string") throw new TypeError("the cursor must be a non-empty string");
    await sync(`${this.#path}.tmp`, "w", cursor);
    await rename(`${this.#path}.tmp`, this.#path);
    if (process.platform !== "win32")
      // Windows cannot fsync a directory.
      await sync(dirname(this.#path), "r");
  }
}
