// Tests how uploads size their chunks and handle failures, against an in-memory tus server.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { describe, it } from "node:test";

import { Upload } from "../../../clients/javascript/client/upload.js";
import { connected, oneConversation } from "../support/client.mjs";
import { FakeTimers } from "../support/fake_timers.mjs";

const [KIB, MIB] = [1024, 1024 * 1024];
/** Three chunks on a fast network. */
const BYTES = randomBytes(1_300_000);
const reject = (status, code) => new Response(JSON.stringify({ code }), { status });

/** Runs an upload. `fault(number, request)` may replace the response after the server has processed
 * a request. */
async function upload(fault, signal) {
  const timers = new FakeTimers();
  const files = [];
  const methods = [];
  async function fetch(url, request) {
    const { method, body, headers } = request;
    const id = method === "POST" ? files.push(Buffer.alloc(0)) - 1 : url.split("/").at(-1);
    if (headers["Upload-Offset"] === files[id].length) files[id] = Buffer.concat([files[id], Buffer.from(body)]);
    return (
      fault(methods.push(method), request) ||
      new Response(null, {
        headers: { Location: `uploads/${id}`, "Upload-Offset": files[id].length },
      })
    );
  }
  let outcome;
  new Upload("c", new Blob([BYTES]), {
    fetch,
    timers,
    signal,
    random: () => 0.5,
    findTarget: () => ({ base: "" }),
  })
    .run()
    .then(
      ({ id }) => {
        outcome = files[id];
      },
      error => {
        outcome = error;
      },
    );
  while (!outcome) await timers.advance(1000);
  return { outcome, methods: methods.join(" ") };
}

/**
 * Uploads `size` bytes with a round trip of `roundTripMs`. `bytesPerS(offset)` is the speed of the uplink. The server
 * discards a chunk whose request times out. Returns the number of requests, the size of each chunk, and the reported progress.
 */
async function uploadAt(size, bytesPerS, roundTripMs = 50) {
  const timers = new FakeTimers();
  const seen = { requests: 0, chunks: [], progress: [] };
  let offset = 0;
  async function fetch(_url, { body, signal }) {
    const length = body?.byteLength ?? 0;
    ++seen.requests;
    if (body) seen.chunks.push(length);
    await new Promise((resolve, reject) => {
      timers.set(resolve, roundTripMs + (1000 * length) / bytesPerS(offset));
      signal?.addEventListener("abort", () => reject(signal.reason));
    });
    offset += length;
    return new Response(null, { headers: { Location: "uploads/1", "Upload-Offset": offset } });
  }
  // Unlike a real Blob, this one is read before the fake clock moves on.
  const blob = { size, slice: (start, end) => ({ arrayBuffer: async () => new ArrayBuffer(end - start) }) };
  const onProgress = sent => seen.progress.push(sent);
  const options = { fetch, timers, onProgress, random: () => 0.5, findTarget: () => ({ base: "" }) };
  await Promise.all([new Upload("c", blob, options).run(), timers.advance(3_600_000)]);
  return seen;
}

describe("an upload", () => {
  it("of 3 MiB takes five requests, none above 1 MiB, and reports its progress after each", async () =>
    assert.deepEqual(await uploadAt(3 * MIB, () => MIB), {
      requests: 5,
      chunks: [128 * KIB, MIB, MIB, 896 * KIB],
      progress: [0, 128 * KIB, 1152 * KIB, 2176 * KIB, 3 * MIB],
    }));

  it("does not mistake a long round trip for a slow uplink", async () =>
    assert.equal((await uploadAt(3 * MIB, () => MIB, 300)).requests, 5));

  it("keeps its chunks small on a slow uplink", async () =>
    assert.deepEqual((await uploadAt(4 * MIB, () => 8 * KIB)).chunks, Array(32).fill(128 * KIB)));

  it("returns to small chunks after a large one times out", async () => {
    const { chunks } = await uploadAt(1152 * KIB, offset => (offset === 0 ? MIB : 8 * KIB));
    assert.deepEqual(chunks, [128 * KIB, MIB, ...Array(8).fill(128 * KIB)]);
  });

  const faults = {
    "a lost answer": () => Promise.reject(new Error("reset")),
    "a silent node": ({ signal }) =>
      new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason))),
    "a conflict": () => reject(409, "conflict"),
  };
  for (const [name, fault] of Object.entries(faults))
    it(`continues after ${name}`, async () =>
      assert.deepEqual(await upload((number, request) => number === 3 && fault(request)), {
        outcome: BYTES,
        methods: "POST PATCH PATCH HEAD PATCH",
      }));

  it("begins again if its node has died", async () =>
    assert.deepEqual(await upload(number => ({ 2: reject(503), 3: reject(404) })[number]), {
      outcome: BYTES,
      methods: "POST PATCH HEAD POST PATCH PATCH PATCH",
    }));

  it("fails over from a hung node before its second request times out", async t => {
    const node = oneConversation();
    const { client, timers } = await connected(node, { url: ["ws://hung/ws", "ws://other/ws"] });
    node.intercept = () => client.url.includes("hung");
    const created = new Response(null, { headers: { Location: "uploads/1", "Upload-Offset": 0 } });
    const { fetch } = globalThis;
    t.after(() => Object.assign(globalThis, { fetch }));
    globalThis.fetch = async (url, request) => (url.includes("hung") ? faults["a silent node"](request) : created);
    await timers.advance(1000);
    node.tell({ ev: "presence", user: "ben" }); // postpones the probe of an idle connection
    const uploaded = client.upload("c", new Blob([]));
    assert.equal((await Promise.race([uploaded, timers.advance(80_000)]))?.id, "1");
  });

  it("fails at once if the quota is exceeded", async () => {
    const { outcome, methods } = await upload(() => reject(429, "quota_exceeded"));
    assert.deepEqual([outcome.code, methods], ["quota_exceeded", "POST"]);
  });

  it("gives up after repeated restarts", async () => {
    const { outcome } = await upload(number => number % 3 === 0 && reject(404, "gone"));
    assert.equal(outcome.code, "gone");
  });

  it("is deleted when it is cancelled", async () => {
    const control = new AbortController();
    const { outcome, methods } = await upload(number => number === 2 && control.abort(), control.signal);
    assert.deepEqual([outcome.name, methods], ["AbortError", "POST PATCH DELETE"]);
  });
});
