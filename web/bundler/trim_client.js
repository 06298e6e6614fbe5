// Leaves `CaucusClient.stream` out of the pages, which only read streamed messages.
// Rollup cannot drop a method, but without this one it drops the writer's modules.

import { readFileSync } from "node:fs";

const STREAM_METHOD = /^  async stream\(.*?^  }\n/ms;

export const trimClient = {
  name: "trim-client",
  // Not `transform`: the cache would pass its result on to the public caucus.js.
  load(id) {
    if (!id.endsWith("/clients/javascript/caucus.js")) return null;
    this.addWatchFile(id);
    const code = readFileSync(id, "utf8");
    if (!STREAM_METHOD.test(code)) this.error("caucus.js has changed: the method `stream` was not found");
    return code.replace(STREAM_METHOD, "");
  },
};
