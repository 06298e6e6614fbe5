// Imports the small exports in tests/exports into a real node.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const exports = fileURLToPath(new URL("../../exports/", import.meta.url));
let node, service, key, dir, zip;

const run = (kind, file, ...more) =>
  caucus("import", kind, file, "--url", node.http, "--key", key, "--allow-open-registration", ...more);

before(async () => {
  node = await Node.start();
  let made;
  await until(
    () => `a key: ${made?.text}`,
    async () => {
      made = await adminAt(node, "key", "add", "importer", "--role", "service");
      key = made.text.match(/ck_[\w-]{43}/)?.[0];
      return key;
    },
    { pause: 200 },
  );
  service = await until("a session", () => Client.open(node, { user: "importer", token: key }).catch(() => null), {
    pause: 200,
  });
  dir = tempDir();
  zip = join(dir, "slack.zip");
  execFileSync(
    "python3",
    [
      "-m",
      "zipfile",
      "-c",
      zip,
      "users.json",
      "channels.json",
      "groups.json",
      "dms.json",
      "mpims.json",
      "general/",
      "tea-lovers/",
      "D01/",
      "__uploads/",
    ],
    { cwd: join(exports, "slack") },
  );
});
after(async () => {
  await node?.remove();
  if (dir) rmSync(dir, { recursive: true, force: true });
});

const history = async conv =>
  (await service.ask("msg.history", { conv })).messages.filter(({ ev }) => ev === undefined);

test("public channels do not go to a server at which anybody can register", async () => {
  const { code, text } = await caucus("import", "slack", zip, "--url", node.http, "--key", key);
  assert.equal(code, 1);
  assert.match(text, /nothing was imported.*settings registration invite/s);
  assert.equal(await service.rejection("user.info", { user: "ann" }), "user_not_found");
});

test("an export of Slack arrives with its authors and times", async () => {
  const { code, text } = await run("slack", zip);
  assert.equal(code, 0, text);
  assert.match(text, /new: 3 users and 6 messages, in 3 conversations/);
  const general = await history("a:slack-C01");
  assert.deepEqual(
    general.map(({ from, ts, body }) => [from, ts, body.text]),
    [
      ["ann", 1512085950000, "Who wants tea & cake, @bob.jones?"],
      ["cat", 1512085960000, "See [the menu](https://tea.example/menu)"],
      ["bob.jones", 1512172350000, "Me!"],
      ["clock~bot", 1512172360000, "It is five o'clock"],
    ],
  );
  assert(general.every(({ imported }) => imported));
  assert.deepEqual(general[0].mentions, ["bob.jones"]);
  assert.deepEqual([general[0].replies, general[2].thread], [1, general[0].seq]);
  assert.deepEqual(general[0].reactions, { "\u{1F375}": ["bob.jones", "cat"] });
  assert.deepEqual((await service.ask("conv.pins", { conv: "a:slack-C01" })).messages, [general[0]]);
  assert.equal((await history("d:ann:bob.jones")).length, 1);
  assert((await service.ask("user.info", { user: "cat" })).disabled);
  assert.equal((await service.ask("conv.info", { conv: "a:slack-C01" })).topic, "Everything");
});

test("members find the messages, and none is unread", async () => {
  const { token } = await service.ask("user.token", { user: "ann" });
  const ann = await Client.open(node, { user: "ann", token });
  const list = await until("all conversations", async () => {
    const { conversations } = await ann.ask("conv.list");
    return conversations.length === 3 && conversations;
  });
  assert.deepEqual(
    list.map(({ unread }) => unread),
    [0, 0, 0],
  );
  assert(list.every(({ last }) => last.imported));
  // Imported messages count as read, so this new message must be the only unread one.
  await service.ask("msg.send", { conv: "a:slack-C01", cid: "new", body: {} });
  assert.equal((await ann.ask("conv.info", { conv: "a:slack-C01" })).unread, 1);
  await ann.close();
});

test("a newcomer finds and joins the public channels, until they are made private", async () => {
  const newcomer = await Client.open(node, (await node.accounts("newcomer"))[0]);
  const listed = async () => (await newcomer.ask("group.list")).groups.map(({ conv }) => conv);
  const conv = "a:slack-C01";
  assert.deepEqual(await listed(), [conv]);
  await service.ask("conv.put", { conv, open: false });
  await service.ask("conv.put", { conv: "a:order", open: true, members: ["importer"] });
  assert.deepEqual(await listed(), []);
  for (const hidden of [conv, "a:slack-G01", "a:order"])
    assert.equal(await newcomer.rejection("conv.join", { conv: hidden }), "conv_not_found");
  await service.ask("conv.put", { conv, open: true });
  await newcomer.ask("conv.join", { conv });
  assert.equal((await newcomer.ask("conv.info", { conv })).public, true);
  // The owners of a private channel can make it public, like any other group.
  await service.ask("conv.update", { conv: "a:slack-G01", open: true });
  assert.deepEqual((await listed()).toSorted(), [conv, "a:slack-G01"]);
  assert.match((await run("slack", zip)).text, /does not change them:\n {2}a:slack-G01: `open`/);
  assert.deepEqual((await listed()).toSorted(), [conv, "a:slack-G01"]);
});

test("a second import changes nothing", async () => {
  const { head } = await service.ask("conv.info", { conv: "a:slack-C01" });
  const { code, text } = await run("slack", zip);
  assert.equal(code, 0, text);
  assert.match(text, /new: 0 users and 0 messages/);
  assert.match(text, /already present: 6 messages/);
  assert.equal((await service.ask("conv.info", { conv: "a:slack-C01" })).head, head);
});

test("an online member is notified of the latest seq", async () => {
  const { token } = await service.ask("user.token", { user: "ann" });
  const ann = await Client.open(node, { user: "ann", token });
  const conv = "a:slack-G01";
  const old = { from: "gone", ts: 1, cid: "1", body: { text: "old" } };
  assert.deepEqual(await service.ask("msg.import", { conv, messages: [old] }), { conv, added: 1 });
  const told = await ann.event("the new head", ({ ev, heads }) => ev === "heads" && heads[conv]);
  const found = await ann.ask("msg.history", { conv, limit: 1 });
  assert.equal(found.messages[0].seq, told.heads[conv]);
  assert.equal(found.messages[0].ts, 1);
  await ann.close();
});

test("an export of Mattermost arrives", async () => {
  const { code, text } = await run(
    "mattermost",
    join(exports, "mattermost.jsonl"),
    "--users",
    "email",
    "--skip-missing-files",
  );
  assert.equal(code, 0, text);
  assert.match(text, /new: 2 users and 5 messages, in 3 conversations/);
  const square = await history("a:mm-home:town-square");
  assert.deepEqual(
    square.map(({ from, body }) => [from, body.text]),
    [
      ["dan@example.org", "first, @eve."],
      ["eve@example.org", "second"],
      ["eve@example.org", "third"],
    ],
  );
  assert.deepEqual([square[2].reply_to, square[2].thread_only], [square[0].seq, true]);
  assert.deepEqual([square[0].pinned, square[0].reactions], [true, { "\u{1F44D}": ["eve@example.org"] }]);
  assert.equal((await history("d:dan@example.org:eve@example.org")).length, 1);
});

test("a wrong key and a wrong file are errors that say what to do", async () => {
  const wrong = await caucus("import", "slack", zip, "--url", node.http, "--key", `ck_${"A".repeat(43)}`);
  assert.equal(wrong.code, 1);
  assert.match(wrong.text, /key add/);
  const readme = join(exports, "README.md");
  assert.match((await run("slack", readme)).text, /zip archive/);
  assert.match((await run("mattermost", readme)).text, /not a Mattermost bulk export/);
});
