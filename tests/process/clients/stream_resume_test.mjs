// Tests that the JavaScript SDK continues or replaces a streamed message that an earlier process
// started, with a real node. clients/python/tests/resume.py has the same cases.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { CaucusServer } from "../../../clients/javascript/server.js";
import { addKey } from "../lib/back_end.mjs";
import { Node } from "../lib/node.mjs";

const cid = "answer";
const notCalled = () => assert.fail("the source was called");
let node, shop, bot, ann, conv;
let conversations = 0;

before(async () => {
  node = await Node.start();
  shop = new CaucusServer({ url: node.http, key: await addKey(node, "shop") });
  await shop.putUser("bot", { rights: { stream: true, delete: true } });
  await shop.putUser("novice", { rights: { stream: true } });
  await shop.putUser("ann", { rights: { cancel: true } });
  [bot, ann] = ["bot", "ann"].map(user => shop.asUser(user));
});
after(() => node.remove());

/// Leaves an unfinished streamed message in a new conversation, as a killed process does.
async function begin(text, from = "bot") {
  conv = `a:help-${++conversations}`;
  await shop.putConversation(conv, { members: ["ann", from] });
  const { seq } = await shop.send(conv, { text: "" }, { cid, from, stream: true });
  await shop.append(conv, seq, 0, text, { from });
  return seq;
}

const shown = async () =>
  (await ann.history(conv)).messages.filter(({ body }) => body).map(({ body, stream }) => `${body.text} (${stream})`);
const finish = text => ["Grüß 🍵 dich".slice(text.length)];
const FINISHED = ["Grüß 🍵 dich (done)"];

test("continue appends to the same message, wherever the restart came", async () => {
  for (const text of ["", "Grüß 🍵", "Grüß 🍵 dich"]) {
    const seq = await begin(text);
    assert.deepEqual(await bot.stream(conv, finish, { cid, resume: "continue" }), {
      conv,
      seq,
      status: "done",
      length: 16,
    });
    assert.deepEqual(await shown(), FINISHED);
  }
});

for (const resume of ["continue", "replace"]) {
  test(`${resume} does not touch a message that is done, stopped or deleted`, async () => {
    for (const [closer, status] of [
      [bot, "done"],
      [ann, "cancelled"],
    ]) {
      const seq = await begin("Grü");
      await closer.closeMessage(conv, seq, status);
      assert.deepEqual(await bot.stream(conv, notCalled, { cid, resume }), { conv, seq, status, length: 4 });
      await shop.deleteMessage(conv, seq);
      await assert.rejects(bot.stream(conv, notCalled, { cid, resume }), { code: "message_not_found" });
      assert.deepEqual(await shown(), []);
    }
  });

  test(`${resume} replaces a failed message, and finds the replacement again`, async () => {
    const seq = await begin("Hal");
    await bot.closeMessage(conv, seq, "failed");
    const end = await bot.stream(conv, finish, { cid, resume });
    assert.deepEqual(await bot.stream(conv, notCalled, { cid, resume }), end);
    assert.deepEqual(await shown(), FINISHED);
  });
}

test("a restart between the replacement and the deletion leaves one message", async () => {
  const seq = await begin("Hal");
  await bot.closeMessage(conv, seq, "failed");
  await bot.send(conv, { text: "" }, { cid: `replaces-${seq}`, stream: true });
  await bot.stream(conv, finish, { cid, resume: "replace" });
  assert.deepEqual(await shown(), FINISHED);
});

test("resume follows a chain of replacements, and leaves a deleted last one", async () => {
  const first = await begin("Hal");
  const second = await bot.send(conv, { text: "" }, { cid: `replaces-${first}`, stream: true });
  await bot.deleteMessage(conv, first);
  await bot.closeMessage(conv, second.seq, "failed");
  const end = await bot.stream(conv, finish, { cid, resume: "replace" });
  assert.deepEqual(await bot.stream(conv, notCalled, { cid, resume: "replace" }), end);
  assert.deepEqual(await shown(), FINISHED);
  await shop.deleteMessage(conv, end.seq);
  await assert.rejects(bot.stream(conv, notCalled, { cid, resume: "replace" }), { code: "message_not_found" });
  assert.deepEqual(await shown(), []);
});

test("without the `delete` permission, the partial message stays above its replacement", async () => {
  await begin("Hal", "novice");
  const end = await shop.asUser("novice").stream(conv, finish, { cid, resume: "replace" });
  assert.deepEqual(await shop.asUser("novice").stream(conv, notCalled, { cid, resume: "replace" }), end);
  assert.deepEqual(await shown(), ["Hal (failed)", ...FINISHED]);
});

test("a writer that another has overtaken gets conflict, and leaves the message open", async () => {
  for (const piece of ["x", "ü"]) {
    // The late writer's `piece` either differs from the other writer's text ("x") or is a prefix of it ("ü").
    const seq = await begin("Gr");
    await assert.rejects(
      bot.stream(
        conv,
        async function* () {
          await bot.append(conv, seq, 2, "üß");
          yield piece;
        },
        { cid, resume: "continue" },
      ),
      { code: "conflict" },
    );
    assert.deepEqual(await shown(), ["Grüß (open)"]);
  }
});

test("a writer that is done does not close the message of one that is ahead", async () => {
  const seq = await begin("Gr");
  await assert.rejects(
    bot.stream(
      conv,
      async function* () {
        await bot.append(conv, seq, 2, "üß");
      },
      { cid, resume: "continue" },
    ),
    { code: "conflict" },
  );
  assert.deepEqual(await shown(), ["Grüß (open)"]);
});

test("a writer that fails does not close the message of one that is ahead", async () => {
  const seq = await begin("Gr");
  await assert.rejects(
    bot.stream(
      conv,
      async function* () {
        await bot.append(conv, seq, 2, "üß");
        throw new Error("the model is gone");
      },
      { cid, resume: "continue" },
    ),
    /the model is gone/,
  );
  assert.deepEqual(await shown(), ["Grüß (open)"]);
});

test("a writer gets conflict if the message is done with another writer's text", async () => {
  await begin("Gr");
  await assert.rejects(
    bot.stream(
      conv,
      async function* () {
        await bot.stream(conv, finish, { cid, resume: "continue" });
        yield "een";
      },
      { cid, resume: "continue" },
    ),
    { code: "conflict" },
  );
  assert.deepEqual(await shown(), FINISHED);
});

test("two instances that replace at once leave one whole answer", async () => {
  await begin("Hal");
  await Promise.allSettled(["One", "Two"].map(text => bot.stream(conv, () => [text], { cid, resume: "replace" })));
  assert.match((await shown()).join(), /^(One|Two) \(done\)$/);
});

test("with a moderation webhook, only the service can resume", async () => {
  for (const resume of ["continue", "replace"]) {
    await begin("Grüß");
    await shop.putConversation(conv, { check: "refuses-all" });
    await assert.rejects(bot.stream(conv, notCalled, { cid, resume }), { code: "forbidden" });
    await shop.stream(conv, finish, { cid, resume, from: "bot" });
    assert.deepEqual(await shown(), FINISHED);
  }
});

test("resume needs a known value, a cid and a function", async () => {
  for (const [source, options] of [
    [finish, { cid, resume: true }],
    [finish, { resume: "replace" }],
    [["text"], { cid, resume: "continue" }],
  ])
    await assert.rejects(bot.stream("a:none", source, options), TypeError);
});
