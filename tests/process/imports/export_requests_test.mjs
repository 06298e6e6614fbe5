// Counts the requests of a user's export and the connections of paginated admin commands, and checks that the export's
// shortcuts lose nothing.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { call } from "../lib/back_end.mjs";
import { caucus } from "../lib/caucus.mjs";
import { Importer } from "../lib/importer.mjs";
import { tempDir } from "../lib/node.mjs";
import { removalEnds } from "../lib/removals.mjs";
import { adminToken } from "../lib/token.mjs";
import { parallel } from "../lib/wait.mjs";

const dir = tempDir();
const range = length => [...Array(length).keys()];
const users = range(250).map(i => `user${i}`);
let server;
const ask = (op, fields) => server.service.ask(op, fields);

/// Imports `count` messages. Ann has written those at the indexes `own`, as replies to the conversation's first.
async function fill(conv, count, own) {
  const all = range(count).map(i => ({
    from: own.includes(i) ? "ann" : "bob",
    ts: 1.7e12 + i,
    cid: `m${i}`,
    body: { text: `m${i}` },
    ...(own.includes(i) && { reply_to_key: { from: "bob", cid: "m0" } }),
  }));
  for (let i = 0; i < count; i += 64) await ask("msg.import", { conv, messages: all.slice(i, i + 64) });
}

before(async () => {
  server = await Importer.start({ args: ["--commands-per-second", "0", "--user-commands-per-second", "0"] });
  await parallel(["ann", "bob", ...users], 16, user => ask("user.put", { user, restricted: false }));
  await parallel(range(300), 16, i => ask("conv.put", { conv: `a:other${i}`, members: ["bob"] }));
  await ask("conv.put", { conv: "a:member", members: ["ann", "bob", ...users] });
  await fill("a:member", 6000, [1, 5000]);
  await ask("conv.put", { conv: "a:member", title: "A system message has no number" });
  await ask("msg.send", { as: "ann", conv: "a:member", cid: "last", body: { text: "last" } });
  await ask("conv.put", { conv: "a:never-joined", members: ["bob"] });
  await fill("a:never-joined", 1000, [150, 999]);
  await ask("conv.put", { conv: "a:hidden", members: ["bob"], history: "joined" });
  await fill("a:hidden", 300, [200]);
  await ask("conv.put", { conv: "a:hidden", members: ["ann"] });
  // Edits take seqs, so that pages which start at fixed seqs overlap.
  const conv = "a:left";
  await ask("conv.put", { conv, members: ["ann", "bob"] });
  for (const i of range(260)) {
    const as = i % 50 === 49 ? "ann" : "bob";
    const { seq } = await ask("msg.send", { as, conv, cid: `m${i}`, body: { text: "draft" } });
    if (i % 3 === 0) await ask("msg.edit", { as, conv, seq, body: { text: "edited" } });
  }
  await ask("conv.leave", { as: "ann", conv });
});
after(async () => {
  await server?.remove();
  rmSync(dir, { recursive: true, force: true });
});

/// Runs the CLI through a proxy, and returns its counts. `change` may rewrite the body of each request.
async function countTraffic(args, change = body => body) {
  const counts = { connections: 0, requests: 0, bytes: 0 };
  const proxy = createServer(async (asked, response) => {
    ++counts.requests;
    const body = change(`${Buffer.concat(await asked.toArray())}`);
    const headers = { ...asked.headers, "content-length": Buffer.byteLength(body) };
    request(server.node.http + asked.url, { method: asked.method, headers }, reply => {
      reply.on("data", data => (counts.bytes += data.length));
      reply.pipe(response.writeHead(reply.statusCode, reply.headers));
    }).end(body);
  });
  proxy.on("connection", () => ++counts.connections);
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${proxy.address().port}`;
  const { code, text } = await caucus(...args, "--url", url).finally(() => proxy.close());
  assert.equal(code, 0, text);
  return counts;
}

async function exportAnn(name, change) {
  const counts = await countTraffic(["export", join(dir, name), "--user", "ann", "--key", server.key], change);
  const linesOf = path =>
    readFileSync(join(dir, name, path), "utf8")
      .trim()
      .split("\n")
      .map(JSON.parse);
  const found = linesOf("conversations.jsonl").map(({ conv, messages }) => [
    conv,
    linesOf(messages).map(({ number, reply_to }) => [number, reply_to]),
  ]);
  const numbered = (numbers, replyTo) => numbers.map(number => [number, replyTo]);
  assert.deepEqual(Object.fromEntries(found), {
    "a:hidden": numbered([201], 1),
    "a:left": numbered([50, 100, 150, 200, 250]),
    "a:member": [...numbered([2, 5001], 1), ...numbered([6001])],
    "a:never-joined": numbered([151, 1000], 1),
  });
  return counts;
}

test("a user's export batches its reads, and downloads little of the other members' messages", async () => {
  const { requests, bytes } = await exportAnn("filtered");
  assert(requests <= 45, `${requests} requests`);
  assert(bytes <= 600e3, `${bytes} bytes`);
});

test("a user's export reads no conversation without that user", async () => {
  let sent = "";
  await exportAnn("own", body => {
    sent += body;
    return body;
  });
  assert(!sent.includes('"conv":"a:other'));
});

test("a conversation involves a former member who only reacted or voted", async () => {
  const listFor = async involving => {
    const { groups, next } = await ask("group.list", { with_direct: true, involving });
    assert(!next);
    return groups.map(({ conv }) => conv);
  };
  const conv = "a:poll";
  await ask("conv.put", { conv, members: ["bob", "user0", "user1", "user2"] });
  const poll = { as: "bob", conv, cid: "p", body: { text: "Tea?" }, actions: [{ id: "yes", label: "Yes" }] };
  const { seq } = await ask("msg.send", poll);
  await ask("msg.react", { as: "user0", conv, seq, reaction: "👍", on: true });
  await ask("msg.act", { as: "user1", conv, seq, action: "yes", cid: "v" });
  assert.deepEqual(await listFor("user2"), ["a:member", conv]);
  await ask("conv.remove", { conv: "a:member", members: ["user0", "user1", "user3"] });
  await ask("conv.remove", { conv, members: ["user0", "user1", "user2"] });
  assert.deepEqual(await parallel(["user0", "user1", "user3"], 1, listFor), [[conv], [conv], []]);

  // The filter would show where an erased user has written.
  await ask("user.remove", { user: "user0", messages: "erase" });
  await removalEnds(server.service, "user0");
  assert.equal((await ask("group.list", { with_direct: true, involving: "user0" })).groups.length, 100);
});

test("a user's export is the same if the server rejects the filter for conversations", () =>
  exportAnn("unfiltered", body => body.replace('"involving":"ann"', '"involving":1')));

for (const [verb, field] of [
  ["rejects", '"filter":"unknown"'],
  ["ignores", '"unknown":"own"'],
])
  test(`a user's export is the same if the server ${verb} the history filter`, async () => {
    const { requests } = await exportAnn(verb, body => body.replaceAll('"filter":"own"', field));
    assert(requests <= 45, `${requests} requests`);
  });

test("admin erasures checks hundreds of accounts in one request", async () => {
  assert.equal((await countTraffic(["admin", "erasures", "--data", server.node.data])).requests, 1);
});

test("a page of erasures stays within its limit", async () => {
  // The first 100 accounts include some that stay, so the next 100 would overfill the page.
  await parallel(users.toSorted().slice(10, 110), 16, user => ask("user.remove", { user, messages: "keep" }));
  const { body } = await call(server.node, adminToken(server.node), "GET", "admin/erasures");
  assert.equal(body.erasures.length, 100);
});

for (const words of [["list-second-factors"], ["invite-all"], ["explain", "a:member", "1"], ["scrub"]])
  test(`admin ${words[0]} sends all its requests on one connection`, async () => {
    const { connections, requests } = await countTraffic(["admin", ...words, "--data", server.node.data]);
    assert(requests > 1);
    assert.equal(connections, 1);
  });
