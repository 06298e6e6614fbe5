// Tests how uploads handle failures, against an in-memory tus server.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { describe, it } from "node:test";

import { Upload } from "../../../clients/javascript/client/upload.js";
import { connected, oneConversation } from "../support/client.mjs";
import { FakeTimers } from "../support/fake_timers.mjs";

const BYTES = randomBytes(300_000);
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

describe("an upload", () => {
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
