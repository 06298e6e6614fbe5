// Nothing that a client sends can crash or block the node, or fill its memory.
import assert from "node:assert/strict";
import { connect } from "node:net";
import { after, before, describe, test } from "node:test";
import { badFrames } from "../lib/faults/bad_frames.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken, claims, keyOf, part, sign } from "../lib/token.mjs";
import { longMs, until, within } from "../lib/wait.mjs";

let node, ann, bob, eve, a, b, conv;

before(async () => {
  node = await Node.start();
  [ann, bob, eve] = await node.accounts("ann", "bob", "eve");
  [a, b] = await Promise.all([ann, bob].map(x => Client.open(node, x)));
  ({ conv } = await a.ask("conv.create", { kind: "direct", members: ["bob"] }));
  await a.send(conv, "the only message");
});
after(() => node?.remove());

/// Checks that other clients are served as usual.
async function othersAreServed() {
  assert(node.alive, node.said);
  b.events.length = 0;
  const before = await a.ask("msg.history", { conv, limit: 1 });
  const { seq } = await a.send(conv, "still here");
  assert.equal(seq, before.messages.at(-1).seq + 1);
  await b.event("the message", e => e.seq === seq);
}

/// Returns the code of the first error on a connection, in a reply or an event.
async function firstError(client) {
  const wrong = await client.when("an error", () => client.events.find(e => e.err || e.ev === "error"));
  const { code, text } = wrong.err ?? wrong;
  assert.equal(typeof text, "string");
  return code;
}

describe("a bad frame gets an error and the connection stays open", () => {
  test("for each kind of bad frame", async t => {
    for (const [what, text, expected] of badFrames(conv))
      await t.test(what, async () => {
        const c = await Client.open(node, ann);
        c.raw(text);
        assert.equal(await firstError(c), expected);
        const { conversations } = await c.ask("conv.list");
        assert.equal(conversations.length, 1);
        c.terminate();
      });
    await othersAreServed();
  });

  test("a bad command does not affect the others in its frame", async () => {
    const c = await Client.open(node, ann);
    c.raw(`[{"op":"conv.list","rid":101},{"op":1,"rid":102},` + `{"op":"conv.list","rid":103}]`);
    await c.when("three answers", () => [101, 102, 103].every(rid => c.events.some(e => e.re === rid)));
    assert(c.events.find(e => e.re === 101).ok);
    assert(c.events.find(e => e.re === 102).err);
    assert(c.events.find(e => e.re === 103).ok);
    c.terminate();
  });

  test("fifty bad commands get fifty errors and the connection stays open", async () => {
    const c = await Client.open(node, ann);
    for (let rid = 101; rid <= 150; ++rid) c.raw(JSON.stringify({ op: "msg.send", rid, conv, cid: "\ud83d" }));
    await c.when("the last answer", () => c.events.some(e => e.re === 150));
    assert.equal(c.events.filter(e => e.err).length, 50);
    await c.close();
  });

  test("none of the bad messages is stored", async () => {
    const page = await a.ask("msg.history", { conv, limit: 100 });
    const texts = new Set(page.messages.map(m => m.body.text));
    assert.deepEqual([...texts], ["the only message", "still here"]);
  });
});

test("half an emoji arrives as U+FFFD over JSON, CBOR and HTTP", async () => {
  const talk = await a.ask("conv.create", { kind: "group", members: ["bob"], title: "cut \ud83d" });
  const body = { text: "cut \ud83d" };
  const c = await Client.open(node, ann, {}, 20000, "caucus.v1.cbor");
  await a.ask("msg.send", { conv: talk.conv, cid: "json", body });
  await c.ask("msg.send", { conv: talk.conv, cid: "cbor", body });
  const reply = await fetch(`${node.http}/api/v1/conversations/${talk.conv}/messages`, {
    method: "POST",
    headers: { authorization: `Bearer ${ann.token}` },
    body: JSON.stringify({ cid: "http", body }),
  });
  assert.equal(reply.status, 200, await reply.text());
  const page = await a.ask("msg.history", { conv: talk.conv });
  const texts = page.messages.filter(m => m.body).map(m => m.body.text);
  assert.equal(texts.length, 3);
  for (const text of texts) assert.match(text, /^cut \ufffd+$/u);
  assert.equal((await a.ask("conv.info", { conv: talk.conv })).title, "cut \ufffd");
  await c.close();
});

describe("before hello", () => {
  test("every op is rejected", async () => {
    const c = await Client.connect(node);
    assert.equal(await c.rejection("conv.list"), "hello_required");
    assert.equal(await c.rejection("msg.send", { conv, cid: "c", body: {} }), "hello_required");
    const ok = await c.ask("hello", { token: ann.token });
    assert.equal(ok.user, "ann");
    c.terminate();
  });

  test("a bad token is rejected and the connection closed", async t => {
    const [head, body] = ann.token.split(".");
    const key = keyOf(node);
    const good = claims("ann", 3600);
    const rows = {
      "not a token": "rubbish",
      "an empty one": "",
      "one without a signature": `${head}.${body}.`,
      "one of another key": sign(good, "another secret, 32 bytes long!!!"),
      "one that says alg none": `${part({ alg: "none", typ: "JWT" })}.${part(good)}.`,
      "one that says another algorithm": sign(good, key, "HS512"),
      "one for nobody": sign({ ...good, sub: undefined }, key),
      "an operator's": adminToken(node),
      "one with a role": sign({ ...good, role: "admin" }, key),
    };
    for (const [what, token] of Object.entries(rows))
      await t.test(what, async () => {
        const c = await Client.connect(node);
        c.raw(JSON.stringify({ op: "hello", rid: 1, token }));
        assert(["bad_token", "bad_request"].includes(await firstError(c)));
        if (token !== "") assert.equal((await c.end()).code, 4101);
        c.terminate();
      });
  });

  test("an expired token is rejected and the connection closed", async () => {
    const good = await Client.connect(node);
    await good.ask("hello", { token: sign(claims("ann", 60), keyOf(node)) });
    good.terminate();
    const c = await Client.connect(node);
    const late = sign(claims("ann", -1), keyOf(node));
    assert.equal(await c.rejection("hello", { token: late }), "token_expired");
    assert.equal((await c.end()).code, 4101);
  });

  test("a connection without hello is closed after ten seconds", async () => {
    const begin = Date.now();
    const c = await Client.connect(node);
    assert.equal((await c.end()).code, 4100);
    assert(Date.now() - begin > 8000, "that was too early");
  });
});

describe("the connection is closed", () => {
  test("with 1003 after a binary frame", async () => {
    const c = await Client.open(node, ann);
    c.raw(Buffer.from([1, 2, 3]), { binary: true });
    assert.equal((await c.end()).code, 1003);
  });

  test("with 1007 after text that is not UTF-8", async () => {
    const c = await Client.open(node, ann);
    c.raw(Buffer.from([0x22, 0xc3, 0x28, 0x22]), { binary: false });
    assert.equal((await c.end()).code, 1007);
  });

  test("with 1009 after a frame above 64 KiB", async () => {
    const c = await Client.open(node, ann);
    c.raw(JSON.stringify({ op: "conv.list", rid: 1, x: "y".repeat(65536) }));
    assert.equal((await c.end()).code, 1009);
  });

  test("with 4200 after repeated garbage", async () => {
    const c = await Client.open(node, ann);
    for (let i = 0; i < 30; ++i) c.raw("garbage");
    assert.equal((await c.end()).code, 4200);
    await othersAreServed();
  });
});

describe("a flood", () => {
  test("of commands gets errors that ask for a retry later", async () => {
    // Flood as Eve, because the flood exhausts the user's rate limit, and Ann must still be served
    // afterwards.
    const c = await Client.open(node, eve);
    const { conv } = await c.ask("conv.create", { kind: "direct", members: ["eve"] });
    const list = JSON.stringify(Array.from({ length: 64 }, (_, i) => ({ op: "typing", rid: i + 1, conv, on: true })));
    const rejected = () => c.events.filter(e => e.err);
    // A slow node needs a larger burst to reach the rate limit.
    await until(
      "a refusal",
      () => {
        for (let i = 0; i < 150; ++i) c.raw(list);
        return rejected().length > 0;
      },
      { pause: 500 },
    );
    for (const { err } of rejected()) {
      assert(["rate_limited", "too_many_in_flight"].includes(err.code));
      assert.equal(err.retry, true);
    }
    c.terminate();
    await othersAreServed();
  });

  test("of bytes that are not HTTP does not disturb others", async () => {
    await Promise.all(
      Array.from({ length: 20 }, async (_, i) => {
        const socket = connect(node.port, "127.0.0.1");
        socket.on("error", () => {});
        socket.write(i % 2 ? "\x16\x03\x01\x02\x00\x01".repeat(100) : `GET / HTTP/1.1\r\nX: ${"a".repeat(100000)}`);
        // The node closes an incomplete HTTP request only after 30 s (`limits::http_timeout`).
        await within(
          2 * longMs,
          "the socket to be closed",
          new Promise(closed => {
            socket.on("close", closed);
            socket.resume();
          }),
        );
      }),
    );
    await othersAreServed();
  });

  test("of garbage does not fill the memory", async t => {
    const big = `{"op":"msg.send","rid":1,"conv":"${"x".repeat(60000)}"}`;
    const round = async () => {
      const c = await Client.open(node, ann);
      for (let i = 0; i < 18; ++i) c.raw(i % 2 ? big : big.slice(0, -1));
      await c.when("all errors", () => c.events.filter(e => e.err || e.ev === "error").length === 18);
      c.terminate();
    };
    const rounds = async count => {
      for (let i = 0; i < count; ++i) await round();
    };
    await rounds(40); // fills caches and pools
    const before = node.rss();
    await rounds(200); // over 200 MB of garbage
    const grown = await until("memory to come down", () => {
      const now = node.rss() - before;
      return now < 24 << 20 ? [now] : null;
    });
    t.diagnostic(`grown by ${grown[0] >> 10} KiB`);
    await othersAreServed();
  });
});
