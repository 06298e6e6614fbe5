// Tests the choice of a voice message's format, and the duration that is added to WebM.

import assert from "node:assert/strict";
import { it } from "node:test";

import { chooseFormat, withDuration } from "../../../web/voice/formats.js";

const HEADER = "1a45dfa3 84 42868101";
const LIVE_SEGMENT = "18538067 01ffffffffffffff";
const SCALE = "2ad7b1 83 0f4240";
const CLUSTER = "1f43b675 01ffffffffffffff e78100";
const REPAIRED_INFO = `1549a966 4012 ${SCALE} 4489 88 4097700000000000`;

async function assertBecomes(before, after) {
  const [input, expected] = [before, after].map(hex => Buffer.from(hex.replaceAll(" ", ""), "hex"));
  assert.deepEqual(Buffer.from(await (await withDuration(new Blob([input]), 1500)).arrayBuffer()), expected);
}

it("prefers AAC, then WebM", () => {
  const extensionFor = pattern => chooseFormat(type => pattern.test(type))?.extension;
  assert.deepEqual([/./, /opus/, /ogg/, /flac/].map(extensionFor), ["m4a", "webm", "ogg", undefined]);
});

it("adds a missing duration, and replaces a duration of 0", async () => {
  for (const [lead, info] of [
    ["", `1549a966 87 ${SCALE}`],
    ["114d9b74 0100000000000000", `1549a966 0100000000000012 ${SCALE} 4489 88 0000000000000000`],
  ])
    await assertBecomes(...[info, REPAIRED_INFO].map(one => `${HEADER} ${LIVE_SEGMENT} ${lead} ${one} ${CLUSTER}`));
});

it("changes no file that has offsets or a size, or is not WebM", async () => {
  for (const file of [
    `${HEADER} 18538067 8c 1549a966 87 ${SCALE}`,
    `${HEADER} ${LIVE_SEGMENT} 114d9b74 83 4dbb80 1549a966 87 ${SCALE}`,
    `${HEADER} ${LIVE_SEGMENT} 1549a966 87 2ad7`,
    "0000001c 66747970 69736f6d",
    "",
  ])
    await assertBecomes(file, file);
});
