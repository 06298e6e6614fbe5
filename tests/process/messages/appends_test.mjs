// Tests streamed messages on one node: their cost, and what each kind of reader gets.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node, run } from "../lib/node.mjs";
import { appendedTo, appendsOf, closeOf, joined, storedMessage } from "../lib/streams.mjs";
import { parallel, until } from "../lib/wait.mjs";

let node, accounts, key, ann, bob, bot;

before(async () => {
  node = await Node.start();
  accounts = await node.accounts("ann", "bob");
  key = await addKey(node, "bot");
  [ann, bob, bot] = await Promise.all(
    [...accounts, { user: "bot", token: key }].map(account => Client.open(node, account)),
  );
});
after(() => node?.remove());

const newGroup = async () => (await ann.ask("conv.create", { kind: "group", members: [] })).conv;

/// Starts a streamed message from the bot to Ann.
async function begin(text = "", more = {}) {
  const conv = more.conv ?? (await newGroup());
  return { conv, seq: (await bot.send(conv, text, { stream: true, ...more })).seq };
}

/// Starts `count` streamed messages of 64,000 bytes in a new group.
async function beginLong(count) {
  const conv = await newGroup();
  const messages = await parallel(Array(count).fill(""), 8, text => begin(text, { conv }));
  await parallel(messages, 8, message =>
    Promise.all(
      appendsOf(Array(4).fill("x".repeat(16000))).map(append => bot.ask("msg.append", { ...message, ...append })),
    ),
  );
  return messages;
}

const rowOf = ({ conversations }, conv) => conversations.find(row => row.conv === conv);

test("a message of 300 appends costs two entries, two events and linear bytes", async t => {
  const words = Array.from({ length: 300 }, (_, i) => `${i} `.padStart(i < 190 ? 8 : 7, "w"));
  const text = words.join("");
  const conv = await newGroup();
  const { next } = await bot.ask("event.list");
  const message = await begin("", { conv });
  for (const append of appendsOf(words)) await bot.ask("msg.append", { ...message, ...append });
  assert.deepEqual(await bot.ask("msg.close", message), { status: "done", length: 2290 });
  assert.equal((await closeOf(ann, message)).body.text, text);
  assert.equal(joined(appendedTo(ann, message)), text);
  assert.equal((await ann.ask("conv.info", { conv })).head, 2);
  const { events } = await bot.ask("event.list", { after: next });
  assert.deepEqual(
    events.map(({ ev, body, stream }) => [ev, body.text, stream]),
    [
      ["message", text, "done"],
      ["message.closed", text, "done"],
    ],
  );
  const bytes = JSON.stringify(ann.events.filter(event => event.conv === conv)).length;
  t.diagnostic(`${bytes} bytes for a reader, ${JSON.stringify(events).length} of feed`);
  assert(bytes < 2 * text.length + 100 * words.length);
});

test("pipelined appends keep their order, and are merged", async () => {
  const words = Array.from({ length: 60 }, (_, i) => `é${i}👍"\n`);
  const message = await begin("", { from: "bob" });
  const fields = { ...message, from: "bob" };
  bot.raw(
    JSON.stringify([
      ...appendsOf(words).map(append => ({ op: "msg.append", ...fields, ...append })),
      { op: "msg.close", ...fields },
    ]),
  );
  assert.equal((await closeOf(ann, message)).body.text, words.join(""));
  assert.equal(joined(appendedTo(ann, message)), words.join(""));
  assert(appendedTo(ann, message).length < words.length);
});

test("a rejected writer learns the length, and that a reader has cancelled", async () => {
  const message = await begin("é");
  const rejectionAt = async offset => {
    const {
      status,
      body: { err },
    } = await call(node, key, "POST", "commands", { op: "msg.append", ...message, offset, text: "!" });
    return [status, err.code, err.length, err.status];
  };
  assert.deepEqual(await rejectionAt(3), [409, "gap", 2, undefined]);
  await bot.ask("conv.put", { conv: message.conv, rights: { cancel: false } });
  assert.equal(await ann.rejection("msg.close", message), "forbidden");
  await bot.ask("conv.put", { conv: message.conv, rights: { cancel: true } });
  await ann.ask("msg.close", message);
  assert.deepEqual(await rejectionAt(2), [409, "closed", 2, "cancelled"]);
});

test("an incomplete character is rejected, also in the initial text", async () => {
  const message = await begin();
  const text = "👍"[0];
  assert.equal(await bot.rejection("msg.append", { ...message, offset: 0, text }), "bad_request");
  await assert.rejects(begin(text), { code: "bad_request" });
});

test("reads return the partial text once, but search waits until the stream closes", async () => {
  const message = await begin("Dar");
  const { conv } = message;
  await bot.ask("msg.append", { ...message, offset: 3, text: "jeeling" });
  const open = await storedMessage(ann, message);
  assert.deepEqual([open.body.text, open.stream], ["Darjeeling", "open"]);
  assert.deepEqual((await ann.ask("msg.history", { conv })).messages, [open]);
  assert.deepEqual(rowOf(await ann.ask("conv.list"), conv).last, open);
  const sync = async seq => {
    const row = rowOf(await ann.ask("sync", { since: { [conv]: seq } }), conv);
    return row && [row.messages, row.unfinished];
  };
  assert.deepEqual(await sync(0), [[open], undefined]);
  assert.deepEqual(await sync(1), [[], [open]]);
  const search = async () => (await ann.ask("msg.search", { conv, text: "darj" })).messages;
  assert.deepEqual(await search(), []);
  await bot.ask("msg.close", message);
  assert.equal(await sync(2), undefined);
  await until("the index", async () => (await search()).length === 1);
});

test("a long-polling sync over HTTP waits for an append", async () => {
  const { conv } = await bob.ask("conv.create", { kind: "group", members: [] });
  const message = await begin("", { conv });
  const poll = async wait_s =>
    rowOf((await call(node, accounts[1].token, "POST", "sync", { since: { [conv]: 1 }, wait_s })).body, conv)
      .unfinished[0].body.text;
  // Retry, because any event ends the long poll, and the new group's `conv.added` event may still arrive.
  await until("a poll that waits", async () => {
    const start = Date.now();
    assert.equal(await poll(1), "");
    return Date.now() - start >= 500;
  });
  let text;
  let offset = 0;
  poll(30).then(found => {
    text = found;
  });
  await until(
    "the poll to end",
    async () => (await bot.ask("msg.append", { ...message, offset: offset++, text: "x" })) && text,
    { ms: 20000 },
  );
});

test("with hidden history, a new member receives no appends to an older message", async () => {
  const message = await begin("secret");
  const { conv } = message;
  await ann.ask("conv.update", { conv, history: "joined" });
  await ann.ask("conv.add", { conv, members: ["bob"] });
  await bot.ask("msg.append", { ...message, offset: 6, text: "secret" });
  const row = await until("Bob's list", async () => rowOf(await bob.ask("sync"), conv));
  assert.equal(await bob.rejection("msg.close", message), "message_not_found");
  await bot.ask("msg.close", message);
  await bob.event("the placeholder", event => event.conv === conv && event.from === "~" && event.target === event.seq);
  assert.doesNotMatch(JSON.stringify([row, bob.events]), /secret/);
});

test("sync says so if the unfinished messages do not fit into a page", async () => {
  const [{ conv }] = await beginLong(10);
  const row = rowOf(await ann.ask("sync", { since: { [conv]: 10 }, after: conv.slice(0, -1) }), conv);
  assert.deepEqual([row.unfinished.length, row.more_unfinished], [8, true]);
  await bot.ask("conv.delete", { conv });
});

test("a slow reader is told that appends were left out", async () => {
  const message = await begin();
  await ann.hears(message.conv, 1);
  ann.pause();
  const { conv } = await bot.ask("conv.create", { kind: "group", members: ["ann"] });
  await until("a full socket", async () => {
    await bot.sendMany(conv, 50, () => "x".repeat(16000));
    return (await node.counters("write_queue_degraded"))[0] > 0;
  });
  await bot.ask("msg.append", { ...message, offset: 0, text: "late" });
  ann.resume();
  // A slow reader normally gets only the latest seq (`heads`). Accept the appended text too, because
  // the socket may have drained just in time.
  await ann.when(
    "a sign of the append",
    () => appendedTo(ann, message).length > 0 || ann.events.some(({ heads }) => heads?.[message.conv] === 1),
  );
});

test("--stream-silence must leave time for the SDKs' keep-alive appends", async () => {
  const { code, stderr } = await run(["--stream-silence=2s"]);
  assert.equal(code, 2);
  assert.match(stderr, /is not a duration from 5s to 1h/);
});

test("the message of a silent writer fails and keeps its text, also after a crash", async () => {
  const message = await begin("To be");
  await bot.ask("msg.append", { ...message, offset: 5, text: ", or" });
  await node.kill();
  node.args = ["--stream-silence", "5s"];
  await node.up();
  ann = await Client.open(node, accounts[0]);
  assert.equal(ann.session.limits.stream_silence_s, 5);
  await until("the close", async () => (await storedMessage(ann, message)).stream === "failed");
  assert.equal((await storedMessage(ann, message)).body.text, "To be, or");
});
