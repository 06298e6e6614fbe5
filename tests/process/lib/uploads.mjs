// Uploads files with the stock tus-js-client, and downloads them.
import assert from "node:assert/strict";
import tus from "tus-js-client";
import { longMs, within } from "./wait.mjs";

/// Uploads a file and returns its id. `metadata` is { conv?, filename?, filetype? }. `options` are
/// passed to tus-js-client. An error has the `status` of the last response.
export const upload = (node, token, bytes, metadata = {}, options = {}) =>
  within(
    2 * longMs,
    "an upload",
    new Promise((resolve, reject) => {
      const transfer = new tus.Upload(Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes), {
        endpoint: `${node.http}/api/v1/uploads`,
        metadata,
        retryDelays: [0, 100, 300, ...Array(60).fill(1000)], // outlasts a slow election
        ...options,
        headers: { authorization: `Bearer ${token}`, ...options.headers },
        onSuccess: () => resolve(transfer.url.split("/").at(-1)),
        onError: error =>
          reject(Object.assign(new Error(error.message), { status: error.originalResponse?.getStatus() })),
      });
      transfer.start();
    }),
  );

/// The signed URL of a file, or undefined if the user may not read it.
export async function addressOf(node, token, id) {
  const reply = await fetch(`${node.http}/api/v1/commands`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify({ op: "file.link", ids: [id] }),
  });
  const response = await reply.json();
  assert(response.ok, JSON.stringify(response));
  return response.ok.links.map(({ path }) => node.http + path)[0];
}

/// The bytes of a file, as a Buffer.
export async function download(node, token, id) {
  const address = await addressOf(node, token, id);
  assert(address, `no link for ${id}`);
  const reply = await fetch(address);
  assert.equal(reply.status, 200);
  return Buffer.from(await reply.arrayBuffer());
}
