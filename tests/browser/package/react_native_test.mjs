// Tests that the SDK needs only the APIs of React Native. ./dev check react-native runs the same scenario with Metro.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";

import WebSocket from "ws";

import { checkApp } from "../../react_native/phone.mjs";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const SDK = join(ROOT, "clients/javascript");
const { buildSync } = createRequire(join(ROOT, "web/"))("esbuild");

const APP = `
import { runScenario } from "../../tests/react_native/scenario.js";
import * as hooks from "./react.js";
import { CaucusStore } from "./store.js";

globalThis.hooks = hooks;
globalThis.Blob = function ([text], { type }) {
  nativeModuleProxy.BlobModule.createFromParts([{ data: text }], "id");
  const slice = (offset, end, type) => ({ data: { blobId: "id", offset, size: end - offset, type } });
  return { size: new TextEncoder().encode(text).length, type, slice };
};
globalThis.main = options => runScenario(options, (client, conv, onChange) => {
  const store = new CaucusStore(client);
  store.subscribe(() => onChange(store.conversation(conv)));
  onChange(store.conversation(conv));
});`;

function bundle(contents) {
  return buildSync({
    stdin: { contents, resolveDir: SDK },
    alias: { "caucus-chat": join(SDK, "caucus.js") },
    nodePaths: [join(ROOT, "tests/browser/node_modules")],
    bundle: true,
    minifyWhitespace: true,
    write: false,
  }).outputFiles[0].text;
}

it("chats, uploads and restarts with only the globals of React Native", { timeout: 60_000 }, t =>
  checkApp(t, bundle(APP), WebSocket),
);

it("uses no API that React Native lacks, even in code that the scenario skips", () => {
  const code = bundle(
    'export { CaucusClient, login, waitForDecision } from "./caucus.js"; export * from "./store.js";',
  );
  const missing =
    /structuredClone|new URL|AbortSignal\.|\.throwIfAborted|ReadableStream|DOMException|\b(window|document|navigator|location)\.\w|\.(toSorted|groupBy|withResolvers|fromAsync)\(|static\{/g;
  assert.deepEqual(code.match(missing), null);
});
