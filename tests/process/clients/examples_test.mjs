// Each long-running example, exactly as the documents print it, serves three users at
// once, and loses nothing when it is killed at random moments.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { basename, join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { CursorFile } from "../../../clients/javascript/node.js";
import { CaucusServer, click } from "../../../clients/javascript/server.js";
import { addKey } from "../lib/back_end.mjs";
import { freePort, Node, password, tempDir } from "../lib/node.mjs";
import { rest, until } from "../lib/wait.mjs";

const inRepository = path => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const GUIDE = "docs/guides/embed.md";
const USERS = ["ann", "cyd", "sam"];
const ROUNDS = 3;
let node, key, caucus, python;

const model = createServer(async (_, response) => {
  for (const content of ["One ", "two ", "three."]) {
    response.write(`data: ${JSON.stringify({ choices: [{ delta: { content } }] })}\n\n`);
    await rest(60);
  }
  response.end();
});

before(async () => {
  python = execFileSync(inRepository("scripts/deps/python.sh"), { encoding: "utf8" }).trim();
  await once(model.listen(0, "127.0.0.1"), "listening");
  node = await Node.start({ args: ["--webhook-private", "--user-commands-per-second", "0"] });
  key = await addKey(node, "shop");
  caucus = new CaucusServer({ url: node.http, key });
  for (const user of USERS) await caucus.putUser(user, { restricted: false });
  await caucus.putConversation("a:order-1234", { members: USERS });
});

after(async () => {
  model.close();
  await node?.remove();
});

/// Runs an example in its own directory. `source` is the example's file, or the document that
/// contains the listing `name`.
class Example {
  folder = tempDir();
  output = "";
  env = { CAUCUS_KEY: key, CAUCUS_URL: node.http, OPENAI_BASE_URL: `http://127.0.0.1:${model.address().port}` };
  #child;

  static async install(t, source, name = basename(source)) {
    const example = Object.assign(new Example(), { name, port: await freePort() });
    const { folder, port } = example;
    let code = readFileSync(inRepository(source), "utf8");
    if (source.endsWith(".md")) [code] = new RegExp(`^(//|#) ${name}\n.*?(?=\`\`\`)`, "ms").exec(code);
    writeFileSync(
      join(folder, name),
      code.replace(/\b(8080|300\d)\b/g, old => (old === "8080" ? node.port : port)),
    );
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(inRepository("clients/javascript"), join(folder, "node_modules/caucus-chat"));
    symlinkSync(inRepository("tests/process/node_modules/ws"), join(folder, "node_modules/ws"));
    t.after(() => example.kill().finally(() => rmSync(folder, { recursive: true })));
    return example;
  }

  start(env) {
    this.#child = spawn(this.name.endsWith(".py") ? python : process.execPath, [this.name], {
      cwd: this.folder,
      stdio: ["ignore", "pipe", "inherit"],
      env: { ...process.env, ...Object.assign(this.env, env) },
    });
    this.#child.stdout.on("data", bytes => {
      this.output += bytes;
    });
  }

  async kill() {
    assert(this.#child.kill("SIGKILL"), `${this.name} has ended by itself`);
    await once(this.#child, "close");
  }

  creates(file) {
    return until(file, () => existsSync(join(this.folder, file)));
  }

  /// In each round, `addWork(round)` runs while the program is down. The program is killed at a
  /// random moment soon after `progress()` has changed. The program is left running at the end.
  async crashRepeatedly(addWork, progress) {
    for (let round = 0; round < ROUNDS; ++round) {
      await this.kill();
      const before = await progress();
      await addWork(round);
      this.start();
      await until(`${this.name} to work`, async () => (await progress()) !== before, { pause: 2 });
      await rest(randomInt(10) ** 2);
    }
    await this.kill();
    this.start();
  }
}

const forAll = work => Promise.all(USERS.map(user => work(caucus.asUser(user), user)));
const openDirect = bot => forAll(async as => (await as.create({ kind: "direct", members: [bot] })).conv);
const allSay = (convs, text) => forAll((as, user) => as.send(convs[USERS.indexOf(user)], { text }));

/// The messages of `bot` in these conversations that are not deleted.
async function repliesOf(bot, convs) {
  const pages = await forAll((as, user) => as.history(convs[USERS.indexOf(user)], { limit: 100 }));
  return pages.flatMap(({ messages }) => messages).filter(({ from, body }) => from === bot && body);
}

/// Checks that each question gets exactly one complete reply.
async function checkReplies(example, bot, convs, pattern, perRound) {
  const replies = () => repliesOf(bot, convs);
  await example.crashRepeatedly(
    async () => {
      for (let i = 0; i < perRound; ++i) await allSay(convs, "ping");
    },
    async () => (await replies()).length,
  );
  const last = await allSay(convs, "ping");
  let found;
  await until(
    () => `one reply to each question: ${JSON.stringify(found)}`,
    async () =>
      (found = await replies()).length === USERS.length * (ROUNDS * perRound + 1) &&
      found.every(({ stream = "done", body }) => stream === "done" && pattern.test(body.text)) &&
      last.every(({ conv, seq }) => found.some(reply => reply.conv === conv && reply.cid.endsWith(`-${seq}`))),
  );
}

/// Checks that the program prints each message at least once.
async function checkPrinted(example, perRound) {
  const texts = [];
  await example.crashRepeatedly(
    round =>
      forAll(async (_, from) => {
        for (let i = 0; i < perRound; ++i) {
          texts.push(`${example.name} ${from} ${round} ${i}.`);
          await caucus.send("a:order-1234", { text: texts.at(-1) }, { from });
        }
      }),
    () => example.output,
  );
  const missing = () => texts.filter(text => !example.output.includes(text));
  await until(
    () => `${missing().length} more messages`,
    () => missing().length === 0,
  );
}

test("a reader of a CursorFile never sees a partial cursor", async t => {
  const folder = tempDir();
  t.after(() => rmSync(folder, { recursive: true }));
  const cursor = new CursorFile(join(folder, "cursor"));
  assert.equal(await cursor.load(), "");
  await cursor.save("0");
  const saves = [..."123456789"].map(cursor.save);
  for (let text; text !== "9"; ) assert.match((text = await cursor.load()), /^\d$/);
  await Promise.all(saves);
  writeFileSync(join(folder, "cursor"), "");
  await assert.rejects(cursor.load(), /is empty/);
});

for (const name of ["events.mjs", "events.py"])
  test(`the feed reader ${name}, with 500 messages`, async t => {
    const reader = await Example.install(t, GUIDE, name);
    reader.start();
    await reader.creates("cursor.txt");
    await checkPrinted(reader, 56);
  });

test("the webhook receiver", async t => {
  const hook = await Example.install(t, GUIDE, "hook.mjs");
  const { secret } = await caucus.putWebhook("hook", { url: `http://localhost:${hook.port}/` });
  hook.start({ HOOK_SECRET: secret });
  await checkPrinted(hook, 3);
  await caucus.deleteWebhook("hook");
});

for (const name of ["shop.mjs", "shop.py"])
  test(`the backend ${name}`, async t => {
    const shop = await Example.install(t, GUIDE, name);
    const fetchTokens = () =>
      forAll(() =>
        until("a token", () =>
          fetch(`http://localhost:${shop.port}/chat-token`).then(
            reply => reply.text(),
            () => "",
          ),
        ),
      );
    for (const wait of [() => rest(randomInt(400)), fetchTokens]) {
      shop.start();
      await wait();
      await shop.kill();
    }
    shop.start();
    await fetchTokens();
    const { messages } = await caucus.history("a:order-1234");
    assert.equal(messages.filter(({ body }) => body?.text === "Your parcel has left.").length, 1);
  });

test("the moderation webhook", async t => {
  const check = await Example.install(t, GUIDE, "check.mjs");
  const { secret } = await caucus.putWebhook("orders", {
    url: `http://localhost:${check.port}/`,
    check: { timeout_ms: 5000 },
  });
  const say = text =>
    forAll(as =>
      as.send("a:order-1234", { text }).then(
        () => "ok",
        ({ code }) => code,
      ),
    );
  check.start({ CHECK_SECRET: secret });
  await until("the check", () => check.output);
  const [outcomes] = await Promise.all([say("IBAN"), rest(randomInt(30)).then(() => check.kill())]);
  assert.deepEqual(
    outcomes,
    USERS.map(() => "refused"),
  );
  check.output = "";
  check.start();
  await until("the check", () => check.output);
  assert.deepEqual(
    await say("Hello"),
    USERS.map(() => "ok"),
  );
});

test("the bot of the JavaScript README", async t => {
  const bot = await Example.install(t, "clients/javascript/README.md", "bot.mjs");
  await node.register("bot");
  bot.start({ BOT_PASSWORD: password });
  await checkReplies(bot, "bot", await openDirect("bot"), /pong$/, 5);
});

test("the bot of the Python README", async t => {
  const bot = await Example.install(t, "clients/python/README.md", "bot.py");
  bot.start({ CAUCUS_KEY: await addKey(node, "pybot") });
  await bot.creates("position.json");
  await checkReplies(bot, "pybot", await openDirect("pybot"), /^pong$/, 5);
});

test("the assistant, with its approvals", async t => {
  const assistant = await Example.install(t, "examples/assistant/assistant.mjs");
  assistant.start({ CAUCUS_KEY: await addKey(node, "helper") });
  const convs = await openDirect("helper");
  // This message has the same seq in each conversation, so the bot's replies share one idempotency key (`cid`).
  await allSay(convs, "clean up");
  const replies = () => repliesOf("helper", convs);
  await until("buttons for all", async () => (await replies()).length === USERS.length);
  for (const approval of await replies()) {
    await click(caucus.asUser(approval.for[0]), approval, "keep");
    await caucus.deleteMessage(approval.conv, approval.seq);
  }
  await checkReplies(assistant, "helper", convs, /^One two three\.$/, 1);
});

test("the marketplace", async t => {
  const shop = await Example.install(t, "examples/marketplace/shop.py");
  mkdirSync(join(shop.folder, "dist"));
  symlinkSync(inRepository("examples/marketplace/assistant.py"), join(shop.folder, "assistant.py"));
  await new CursorFile(join(shop.folder, "cursor.txt")).save(`@${Date.now()}`); // skips earlier tests' events
  shop.start({ PORT: shop.port, CURSOR_FILE: "cursor.txt" });
  await until("the marketplace", () => shop.output);
  await checkReplies(
    shop,
    "assistant",
    USERS.map(user => `a:help-${user}`),
    /^One two three\.$/,
    1,
  );
});
