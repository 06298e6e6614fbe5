// Tests the WebSocket subprotocol `caucus.v1.cbor`, which encodes the JSON protocol's objects as CBOR. CBOR and JSON
// clients must be able to chat with each other.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { encode } from "cborg";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";

let node, ann, bob;
let a, b, conv; // Ann uses CBOR, Bob JSON

const open = (account, hello) => Client.open(node, account, hello, 20000, "caucus.v1.cbor");

/// Uses every type of value that JSON has.
const body = {
  text: 'é 😀 "\\\n\u0000',
  numbers: [0, -1, 23, 24, 2 ** 32, -(2 ** 40), 1.5, -0.1, 1e300, 5e-324],
  rest: { yes: true, no: false, nothing: null, empty: [{}, [], ""] },
  many: Array.from({ length: 300 }, (_, i) => i),
};

before(async () => {
  node = await Node.start();
  [ann, bob] = await node.accounts("ann", "bob");
  a = await open(ann);
  b = await Client.open(node, bob);
  ({ conv } = await a.ask("conv.create", { kind: "direct", members: ["bob"] }));
});
after(() => node?.remove());

describe("a client with CBOR and one with JSON", () => {
  const heard = (client, seq) =>
    client.event(`message ${seq}`, e => e.ev === "message" && e.conv === conv && e.seq === seq);

  test("get the same events, whoever writes", async () => {
    for (const [i, from] of [a, b].entries()) {
      const { seq } = await from.ask("msg.send", { conv, cid: `c${i}`, body });
      const told = await heard(a, seq);
      assert.deepEqual(told.body, body);
      assert.deepEqual(told, await heard(b, seq));
    }
  });

  test("read the same history", async () => {
    const page = await a.ask("msg.history", { conv });
    assert.equal(page.messages.length, 2);
    assert.deepEqual(page, await b.ask("msg.history", { conv }));
  });

  test("get the same response to a retry with the same `cid`", async () => {
    const sent = { conv, cid: "again", body: { n: [1.5, "x"] } };
    assert.deepEqual(await a.ask("msg.send", sent), await a.ask("msg.send", sent));
  });

  test("get a burst of messages in order", async () => {
    const before = a.messages(conv).length;
    await b.sendMany(conv, 300, i => `m${i}`);
    const all = await a.hears(conv, before + 300);
    assert.deepEqual(
      all.map(({ seq }) => seq),
      all.map((_, i) => i + 1),
    );
    assert.deepEqual(all, await b.hears(conv, all.length));
  });
});

describe("a connection with CBOR", () => {
  test("can resume", async () => {
    const c = await open(ann);
    const { conversations } = await c.ask("sync", { since: { [conv]: 1 } });
    assert.equal(conversations[0].messages[0].seq, 2);
    await c.close();
  });

  test("accepts an array of commands", async () => {
    const c = await open(ann);
    c.raw(encode([5, 6].map(rid => ({ op: "conv.info", rid, conv }))));
    await c.when("two answers", () => c.events.filter(e => e.ok).length === 2);
    await c.close();
  });

  test("learns why a command is rejected", async () => {
    const c = await open(ann);
    for (const x of [NaN, Buffer.from("bytes")])
      assert.equal(await c.rejection("msg.send", { conv, cid: "c", body: { x } }), "bad_request");
    await c.close();
  });

  test("learns why a frame is rejected, and is closed after many bad ones", async () => {
    const c = await open(ann);
    const frames = [
      Buffer.alloc(65536, 0x7f),
      Buffer.alloc(65536, 0x81),
      Buffer.from(JSON.stringify({ op: "conv.list", rid: 1 })),
    ];
    for (const frame of frames) c.raw(frame);
    await c.when("the refusals", () => c.events.filter(e => e.ev === "error").length === frames.length);
    for (const { code } of c.events.filter(e => e.ev === "error")) assert.equal(code, "bad_request");
    for (let i = 0; i < 30; ++i) c.raw(Buffer.from([0xff]));
    assert.equal((await c.end()).code, 4200);
  });

  test("is closed with 1003 after a text message", async () => {
    const c = await open(ann);
    c.raw("{}");
    assert.equal((await c.end()).code, 1003);
  });
});
