// Tests which input is charged to the rate limit of the client's IP prefix (net/socket/input_meter.hpp).
import assert from "node:assert/strict";
import { once } from "node:events";
import { after, before, test } from "node:test";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";
import { Visitor, makeFrame, repeat, visitorArgs } from "./visitor.mjs";

let node,
  token,
  visitors = 0;

before(async () => {
  // An IP prefix has a burst of 30 cost units (60 KiB), and regains 15 units per second.
  node = await Node.start({ args: [...visitorArgs, "--connects-per-second", "5"] });
  [{ token }] = await node.accounts("ann");
});
after(() => node?.remove());

function visit(t, isProxied) {
  const who = new Visitor(node, `127.2.0.${++visitors}`, isProxied);
  t.after(() => who.leave());
  return who;
}

const bearer = () => ({ authorization: `Bearer ${token}` });
/// Returns whether the IP prefix is throttled. This request counts against the user's rate limit
/// instead of the prefix's, so it does not affect the result.
const isThrottled = async who => (await who.ask("GET", "/api/v1/sync", undefined, bearer())).status === 429;
const sendFrames =
  (hasHello, ...frames) =>
  async who => {
    const socket = await who.upgrade();
    if (hasHello) {
      socket.write(makeFrame(0x81, JSON.stringify({ op: "hello", rid: 1, token })));
      await once(socket, "data");
    }
    socket.write(Buffer.concat(frames));
  };
const many = (first, text = "") => repeat(makeFrame(first, text), Math.ceil(500_000 / (6 + text.length)));
const chunked = "Transfer-Encoding: chunked\r\n\r\n";

for (const [name, send] of Object.entries({
  "pongs before hello": sendFrames(false, many(0x8a)),
  "pings after hello": sendFrames(true, many(0x89)),
  "empty fragments": sendFrames(true, makeFrame(0x01, "["), many(0x00)),
  "input after a close": sendFrames(true, makeFrame(0x82, "x"), many(0x81, "x".repeat(1000))),
  "refused commands": sendFrames(true, many(0x81, '{"op":"none"}'.padEnd(60_000))),
  "empty arrays": sendFrames(true, many(0x81, "[]")),
  "unfinished messages before hello": async who => {
    // Open all sockets first, because a throttled IP prefix cannot open more.
    for (const socket of await Promise.all([1, 2, 3, 4].map(() => who.upgrade())))
      socket.write(makeFrame(0x01, " ".repeat(65_000)));
  },
  "header lines": who => who.askRaw("GET /healthz", `${"a:\r\n".repeat(1900)}\r\n`),
  "chunk framing": who => void who.askRaw("POST /hooks/x", chunked + "1\r\na\r\n".repeat(100_000)),
}))
  test(`an IP prefix is charged for ${name}`, async t => {
    for (const who of [visit(t, false), visit(t, true)]) {
      assert(!(await isThrottled(who)));
      await send(who);
      await until("the site's debt", () => isThrottled(who));
    }
  });

test("large commands and chunked bodies are not charged to the IP prefix", async t => {
  const who = visit(t, false);
  const client = await who.connect(token);
  const { conv } = await client.ask("conv.create", { kind: "group", members: [] });
  const text = "x".repeat(15_000);
  for (let i = 0; i < 30; ++i) {
    await client.send(conv, text);
    const request = who.begin("POST", `/api/v1/conversations/${conv}/messages`, {
      ...bearer(),
      cookie: "x".repeat(6000),
      ...(i % 2 && { "transfer-encoding": "chunked" }),
    });
    assert.equal((await request.end(JSON.stringify({ cid: `h${i}`, body: { text } })).response()).status, 200);
  }
});

test("a large hello is served even if it must wait for the IP prefix's rate limit", async t => {
  const who = visit(t, true);
  await Promise.all(
    [1, 2].map(async () => {
      const client = await who.connect();
      client.raw(JSON.stringify({ op: "hello", token }).padEnd(50_000));
      await client.ask("conv.list");
    }),
  );
});
