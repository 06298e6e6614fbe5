// Runs a bundled app against a real node, in a JavaScript context that has only the globals of React Native. The
// engine is V8, not Hermes, and Node.js provides the network.

import assert from "node:assert/strict";
import { createContext, runInContext } from "node:vm";

import { Node } from "../process/lib/node.mjs";

/** A stand-in for the native module that holds the bytes of React Native's blobs. */
class BlobModule {
  #blobs = new Map();
  getConstants = () => ({});
  createFromParts = (parts, id) => this.#blobs.set(id, Buffer.from(parts.map(({ data }) => data).join("")));

  /** As on iOS, a blob's own type replaces the Content-Type header. */
  fetch = (url, options) => {
    if (!options?.body?.data) return fetch(url, options);
    const { blobId, offset, size, type } = options.body.data;
    const headers = { ...options.headers, "Content-Type": type || "application/octet-stream" };
    return fetch(url, { ...options, headers, body: this.#blobs.get(blobId).subarray(offset, offset + size) });
  };
}

/** Older versions of React Native have neither `throwIfAborted` nor `reason`. */
class BareAbortController extends AbortController {
  constructor() {
    super();
    Object.defineProperties(this.signal, { throwIfAborted: {}, reason: {} });
  }
}

/** Runs `bundle`, which must define the global `main` as a function like `runScenario`, and checks the result. */
export async function checkApp(t, bundle, WebSocket) {
  const node = await Node.start();
  const clients = [];
  t.after(() => {
    for (const client of clients) client.close();
    return node.remove();
  });
  const blobs = new BlobModule();
  const phone = createContext({
    ...{ setTimeout, clearTimeout, queueMicrotask, console, TextEncoder, atob, btoa, WebSocket },
    AbortController: BareAbortController,
    fetch: blobs.fetch,
    nativeModuleProxy: { BlobModule: blobs },
  });
  runInContext(`globalThis.window = globalThis.global = globalThis;\n${bundle}`, phone);
  const [{ token }] = await node.accounts("ann", "bob");
  const result = JSON.parse(JSON.stringify(await phone.main({ url: node.ws, token, clients })));
  assert.deepEqual(result, {
    errors: [],
    cached: ["file"],
    texts: ["file", "offline", "early", "茶🎉 streamed"],
    isFileIntact: true,
    abortError: "AbortError",
  });
}
