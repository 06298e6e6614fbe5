// The `Bot` class of both SDKs replies exactly once to each message and click, across crashes and a failover.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { CaucusServer, click } from "../../../clients/javascript/server.js";
import { addKey, call } from "../lib/back_end.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Example } from "../lib/example.mjs";
import { Node } from "../lib/node.mjs";
import { snapshot } from "../lib/snapshot.mjs";
import { parallel, until } from "../lib/wait.mjs";

const LANGUAGES = ["mjs", "py"];
const range = length => [...Array(length).keys()];

/// A group with the user Ann and a bot.
class Chat {
  static async open(caucus, bot, name, members = ["ann", bot]) {
    const conv = `a:${bot}-${name}`;
    await caucus.putConversation(conv, { members });
    return Object.assign(new Chat(), { conv, bot, ann: caucus.asUser("ann") });
  }

  say(text, options) {
    return this.ann.send(this.conv, { text }, options);
  }

  async replies() {
    const messages = [];
    for (let page = { to_seq: 0, more: true }; page.more; messages.push(...page.messages))
      page = await this.ann.history(this.conv, { after: page.to_seq, limit: 100 });
    return messages.filter(({ from, body }) => from === this.bot && body);
  }

  /// Waits for the last of `texts`, checks that the bot has sent exactly these texts, and returns its messages.
  async expect(...texts) {
    let replies;
    const found = () => replies.map(({ body }) => body.text);
    await until(
      () => `"${texts.at(-1)}" in ${this.conv}, after ${found()}`,
      async () => (replies = await this.replies()) && found().includes(texts.at(-1)),
    );
    assert.deepEqual(found(), texts);
    return replies;
  }
}

async function createBackend(node) {
  const caucus = new CaucusServer({ url: node.http, key: await addKey(node, "shop") });
  await caucus.putUser("ann", { restricted: false });
  return caucus;
}

/// Sends 5 messages. Even rounds request an approval, and odd rounds grant it.
async function sendRound(chat, round, expected) {
  if (round % 2 === 1) {
    const text = `deploy ${round - 1}.0`;
    const approval = await until(text, async () => (await chat.replies()).find(({ body }) => body.text === text));
    assert.deepEqual(approval.for, ["ann", "bob"]);
    await click(chat.ann, approval, "yes");
    expected.push(`Approved: ${text}`);
  }
  for (const i of range(5)) {
    const isRequest = round % 2 === 0 && i === 0;
    const text = `${isRequest ? "deploy" : "hello"} ${round}.${i}`;
    await chat.say(text);
    expected.push(isRequest ? text : `Unknown command: ${text}`);
  }
}

test("the guide's bots reply once to 500 messages and 50 approvals, with ten kills and a failover", async t => {
  const cluster = await Cluster.start(3);
  t.after(() => cluster.remove());
  const [victim, survivor] = cluster.nodes;
  const caucus = await createBackend(survivor);
  const bots = await parallel(LANGUAGES, 1, async language => {
    const name = `deploy-${language}`;
    const key = await addKey(survivor, name, "member");
    for (const node of cluster.nodes)
      await until("the key", async () => (await call(node, key, "GET", "sync")).status === 200);
    const env = {
      CAUCUS_KEY: key,
      CAUCUS_APPROVERS: "ann,bob",
      CAUCUS_URL: cluster.nodes.map(node => node.http).join(),
    };
    const program = await Example.install(t, victim, env, "docs/guides/bots.md", `deploy.${language}`);
    assert(program.lines <= 22);
    program.start();
    const chats = await parallel(range(10), 10, i => Chat.open(caucus, name, i));
    return { program, chats, expected: chats.map(() => []) };
  });

  for (const round of range(10))
    await parallel(bots, 2, async ({ program, chats, expected }) => {
      const earlier = expected[round].length;
      const crash = async () => {
        await until("a reply", async () => (await chats[round].replies()).length > earlier, { pause: 10 });
        if (round === 8) {
          // The bots are connected to this node, and must finish the round without a restart.
          if (victim.alive) await victim.kill();
          await sending;
          await parallel(chats, 1, (chat, i) => chat.expect(...expected[i]));
        }
        await program.kill();
        program.start();
      };
      const sending = parallel(chats, 10, (chat, i) => sendRound(chat, round, expected[i]));
      await Promise.all([sending, crash()]);
    });

  for (const { chats, expected } of bots) {
    assert.equal(expected.flat().length, 550);
    await parallel(chats, 10, chat => chat.say("end"));
    await parallel(chats, 1, (chat, i) => chat.expect(...expected[i], "Unknown command: end"));
  }
});

for (const language of LANGUAGES)
  describe(`scripted_bot.${language}`, () => {
    let node, caucus;
    before(async () => {
      node = await Node.start({ args: ["--user-commands-per-second", "0"] });
      caucus = await createBackend(node);
    });
    after(() => node?.remove());

    async function install(t, name) {
      const env = { CAUCUS_KEY: await addKey(node, name, "member"), RUN: "1" };
      return Example.install(t, node, env, `tests/process/clients/scripted_bot.${language}`);
    }

    test("finishes interrupted handlers, and handles what happened while it was down", async t => {
      const bot = await install(t, "one");
      const [twice, streamed, chat] = await parallel(range(3), 3, i => Chat.open(caucus, "one", i));
      await twice.say("twice");
      await twice.say("next");
      await streamed.say("stream");
      bot.start();
      await twice.expect("first in 1");
      await streamed.expect("begun in 1");
      await chat.say("ask"); // the two hanging handlers do not block this conversation
      const [approval] = await chat.expect("sure?");
      await bot.kill();

      const { ann, conv } = chat;
      await click(ann, approval, "yes");
      await click(ann, await chat.say("forged", { actions: approval.actions, once: true }), "yes");
      await ann.deleteMessage(conv, (await chat.say("deleted")).seq);
      const open = await ann.command("msg.send", { conv, cid: "open", body: { text: "slow" }, stream: true });
      await chat.say("thread", { reply_to: approval.seq, thread_only: true });
      const joined = await Chat.open(caucus, "one", "joined", ["ann"]);
      await joined.say("before the join");
      await caucus.addMembers(joined.conv, ["one"]);
      for (const i of range(70)) await joined.say(`${i}`);
      const many = await parallel(range(105), 8, i => Chat.open(caucus, "one", `many-${i}`));
      await parallel(many, 8, one => one.say("hi"));

      bot.start({ RUN: "2" });
      const [first, second] = await twice.expect("first in 1", "second in 2", "re next");
      assert.equal(second.reply_to, first.seq);
      await streamed.expect("begun in 1 then 2");
      await joined.expect(...range(70).map(i => `re ${i}`));
      await parallel(many, 4, one => one.expect("re hi"));
      const texts = ["sure?", "sure? yes", "re forged", "re thread"];
      const { thread, thread_only } = (await chat.expect(...texts)).at(-1);
      assert.deepEqual([thread, thread_only], [approval.seq, true]);
      await ann.command("msg.append", { conv, seq: open.seq, offset: 4, text: "ly" });
      await ann.command("msg.close", { conv, seq: open.seq });
      await chat.expect(...texts, "re slowly");
    });

    test("reports errors, saves its position when it stops, and rejects a wrong key", async t => {
      const bot = await install(t, "two");
      const chat = await Chat.open(caucus, "two", 0);
      for (const text of ["throw", "retry", "stop", "later", "stop"]) await chat.say(text);
      for (const env of [{}, {}, { CAUCUS_KEY: "wrong" }]) {
        bot.start(env);
        assert.equal(await bot.ends(), 0);
      }
      await chat.expect("re stop", "re later", "re stop");
      const patterns = [/reported.*permanent/g, /reported.*temporary/g, /handling stop/g, /ended bad_token/g];
      assert.deepEqual(
        patterns.map(pattern => bot.output.match(pattern)?.length),
        [1, 5, 2, 1],
      );
    });

    test("mentions nobody in relayed text, and tells the chat about clicks that it cannot handle", async t => {
      const bot = await install(t, "seven");
      const [relay, chat] = await parallel(range(2), 2, i => Chat.open(caucus, "seven", i));
      const text = "relay @ann @everyone";
      await relay.say(text);
      bot.start();
      const replies = await relay.expect(text, text, text, text, "explicit");
      assert.deepEqual(
        replies.flatMap(reply => reply.mentions_all ?? reply.mentions ?? []),
        ["ann"],
      );

      const { seq } = await chat.say("ask");
      await chat.say("ask", { reply_to: seq, thread_only: true });
      for (const text of ["risk", "stop"]) await chat.say(text);
      const [plain, inThread, risky] = await chat.expect("sure?", "sure?", "risky?", "re stop");
      await bot.ends();
      for (const request of [plain, inThread]) {
        await click(chat.ann, request, "yes");
        await caucus.deleteMessage(chat.conv, request.seq);
      }
      await click(chat.ann, risky, "throw");
      bot.start();
      const gone = "The text of a decided request is no longer available, so the decision is ignored.";
      const failed = "An error occurred while handling the click. The action may be incomplete.";
      await chat.expect("risky?", "re stop", gone, gone, failed);
    });

    test("skips another bot's replies, but not its other messages or a user's imitation", async t => {
      const bot = await install(t, "four");
      const other = new CaucusServer({ url: node.http, key: await addKey(node, "other", "member") });
      const chat = await Chat.open(caucus, "four", 0, ["ann", "four", "other"]);
      bot.start();
      await other.send(chat.conv, { text: "request" });
      const [{ cid }] = await chat.expect("re request");
      await other.send(chat.conv, { text: "reply" }, { cid });
      await chat.say("imitation", { cid });
      await chat.expect("re request", "re imitation");
    });

    test("warns about buttons that no member can click, and keeps serving when more handlers hang than `concurrency`", async t => {
      const bot = await install(t, "six");
      const chat = await Chat.open(caucus, "six", 0);
      for (const text of ["for ann", "for typo"]) await chat.say(text);
      bot.start();
      await until("the warning", () => bot.output.includes("buttons that are for typo"));
      assert.doesNotMatch(bot.output, /buttons that are for ann/);
      await chat.say("hurry");
      await chat.expect("for ann", "for typo", "re hurry");
      for (const name of [1, 2, 3, 4]) {
        const other = await Chat.open(caucus, "six", name);
        await other.say("slow");
        const { conv, seq } = await other.say("twice");
        await other.expect("re slow", "first in 1");
        await until("the warning", () => bot.output.includes(`a handler has blocked ${conv} at seq ${seq} `));
      }
    });

    // Python itself warns about a coroutine that is never awaited.
    if (language === "mjs")
      test("reports an unawaited reply that fails before the handler returns", async t => {
        const bot = await install(t, "five");
        const chat = await Chat.open(caucus, "five", 0);
        for (const text of ["unawaited", "stop"]) await chat.say(text);
        bot.start();
        assert.equal(await bot.ends(), 0);
        assert.deepEqual(bot.output.match(/reported [\w ]+/g), ["reported unknown option misspelt"]);
      });

    test("handles messages that reuse seqs after a rollback of the server", async t => {
      const bot = await install(t, "three");
      const chat = await Chat.open(caucus, "three", 0);
      const rollBack = await snapshot(node);
      bot.start();
      await chat.say("lost");
      await chat.expect("re lost");
      // The next handler starts once the reply is acknowledged. The bot would resend an unacknowledged reply.
      await chat.say("throw");
      await until("the next handler", () => bot.output.includes("handling throw"));
      await rollBack();
      await chat.say("new");
      await chat.expect("re new");
    });
  });
