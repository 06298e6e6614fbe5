// Imports malicious archives, and the cases in tests/exports/cases that need a real node or a real Redis.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Importer, redisOfCase, zipOfCase } from "../lib/importer.mjs";
import { password, tempDir } from "../lib/node.mjs";
import { Redis } from "../lib/redis.mjs";
import { claims, sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const general = "a:slack-C1";
const dir = tempDir();
after(() => rmSync(dir, { recursive: true, force: true }));

/// Starts an empty node that is removed when the test ends.
async function emptyNode(t, options) {
  const importer = await Importer.start(options);
  t.after(() => importer.remove());
  return importer;
}

function succeeds({ code, text }) {
  assert.equal(code, 0, text);
  return text;
}

/// A zip file with these files, whose contents are Python expressions.
function zipOf(name, files) {
  const path = join(dir, `${name}.zip`);
  execFileSync("python3", [
    "-c",
    [
      "import json, sys, zipfile",
      "with zipfile.ZipFile(sys.argv[1], 'w', zipfile.ZIP_DEFLATED) as z:",
      ...Object.entries(files).map(([file, content]) => ` z.writestr('${file}', ${content})`),
    ].join("\n"),
    path,
  ]);
  return path;
}

const texts = async (client, conv) =>
  (await client.ask("msg.history", { conv })).messages
    .filter(({ ev }) => ev === undefined)
    .map(({ from, body }) => `${from}: ${body.text}`);

/// Returns those of the `users` who can log in and read the group, if necessary by joining it.
async function readersOf(importer, conv, users) {
  const readers = [];
  for (const user of users) {
    if ((await importer.service.ask("user.info", { user })).disabled) continue;
    const client = await importer.enter(user);
    await client.ask("conv.join", { conv }).catch(() => {});
    if ((await texts(client, conv).catch(() => [])).length > 0) readers.push(user);
  }
  return readers;
}

const listOf = (client, count) =>
  until(`${count} conversations`, async () => {
    const { conversations } = await client.ask("conv.list");
    return conversations.length === count && conversations;
  });

test("slack-login: a JWT or an activation link opens an imported account", async t => {
  const secret = randomBytes(16).toString("hex"); // hex, because raw bytes could end with a newline
  const file = join(dir, "secret");
  writeFileSync(file, secret, { mode: 0o600 });
  const importer = await emptyNode(t, {
    args: ["--registration", "invite", "--jwt-issuer", `issuer=id,secret=${file}`],
  });
  const { node } = importer;
  const zip = zipOfCase("slack-login", dir);
  succeeds(await importer.run("slack", zip));

  const token = sign({ ...claims("bob", 3600), iss: "id" }, secret);
  const bob = await Client.open(node, { user: "bob", token });
  assert.deepEqual(await texts(bob, general), ["ann: hello"]);
  const link = succeeds(await adminAt(node, "invite", "ann")).trim();
  const activation = link.split("=").at(-1);
  const { status } = await node.post("/api/v1/register", { user: "ann", password, activation });
  assert.equal(status, 201);
  const ann = await Client.open(node, await node.login("ann"));
  assert.deepEqual(await texts(ann, general), ["ann: hello"]);
  await Promise.all([ann.close(), bob.close()]);
  // The accounts are still recorded as created by this import, so running the import again succeeds.
  assert.match(succeeds(await importer.run("slack", zip)), /already present: 1 mess/);
});

test("slack-taken-name: an unrelated account stops the import", async t => {
  const importer = await emptyNode(t);
  const [account] = await importer.node.accounts("ann");
  const zip = zipOfCase("slack-taken-name", dir);
  const { code, text } = await importer.run("slack", zip);
  assert.equal(code, 1);
  assert.match(text, /\n {2}ann\n.*--existing-user/s);
  assert.equal(await importer.service.rejection("user.info", { user: "bob" }), "user_not_found");

  succeeds(await importer.run("slack", zip, "--rename-user", "ann=ann.example"));
  const owner = await Client.open(importer.node, account);
  for (const conv of [general, "d:ann:bob", "d:ann.example:bob"])
    assert.equal(await owner.rejection("msg.history", { conv }), "conv_not_found");
  assert.deepEqual(await texts(await importer.enter("ann.example"), "d:ann.example:bob"), ["bob: only for ann"]);

  const summary = succeeds(await importer.run("slack", "--existing-user", "ann", "--existing-user", "typo", zip));
  assert.match(summary, /warning: --existing-user .*\n {2}typo\n/);
  assert.deepEqual(await texts(owner, "d:ann:bob"), ["bob: only for ann"]);
  await owner.close();
});

test("an import needs an API key with the role service, and joins no unrelated group", async t => {
  const importer = await emptyNode(t);
  const zip = zipOfCase("slack-taken-name", dir);
  await importer.service.ask("conv.put", { conv: general });
  assert.match((await importer.run("slack", zip)).text, /\n {2}a:slack-C1\n/);
  importer.key = await addKey(importer.node, "helpdesk", "admin");
  assert.match((await importer.run("slack", zip)).text, /role service/);
  assert.equal(await importer.service.rejection("user.info", { user: "bob" }), "user_not_found");
});

test("`root` of the old Redis chat does not become the admin", async t => {
  const [importer, redis] = await Promise.all([emptyNode(t, { realHashes: true }), redisOfCase("redis-capital-name")]);
  t.after(() => redis.remove());
  await redis.cli("RENAME", "user:Bob", "user:root");
  await importer.service.ask("user.put", { user: "root", role: "admin" });
  const logIn = async user => (await importer.node.post("/api/v1/login", { user, password })).status;
  const { code, text } = await importer.runRedis(redis);
  assert.equal(code, 1);
  assert.match(text, /\n {2}root\n/);
  const names = join(dir, "names");
  writeFileSync(names, "ann\nroot\n");
  succeeds(await importer.runRedis(redis, "--existing-users", names));
  assert.equal(await logIn("root"), 401);
  succeeds(await importer.runRedis(redis, "--rename-user", "root=old-root"));
  assert.equal(await logIn("old-root"), 200);
});

test("slack-no-owner: the creator manages a channel", async t => {
  const importer = await emptyNode(t);
  succeeds(await importer.run("slack", zipOfCase("slack-no-owner", dir)));
  const [ann, bob, cyd] = await Promise.all(["ann", "bob", "cyd"].map(user => importer.enter(user)));
  const conv = "a:slack-G1";
  await ann.ask("conv.add", { conv, members: ["cyd"] });
  await ann.ask("conv.remove", { conv, members: ["bob"] });
  assert((await ann.ask("conv.update", { conv, title: "Board" })).changed);
  assert.equal(await bob.rejection("conv.join", { conv }), "conv_not_found");
  await cyd.ask("conv.join", { conv: general });
  assert.deepEqual(await texts(cyd, general), ["ann: hello"]);
});

test("slack-archived-channel: its authors can read it", async t => {
  const importer = await emptyNode(t);
  succeeds(await importer.run("slack", zipOfCase("slack-archived-channel", dir)));
  assert.deepEqual(await texts(await importer.enter("bob"), general), ["ann: what we decided", "bob: agreed"]);
  assert.equal((await importer.service.ask("group.list")).groups[0].read_only, "all");
});

test("slack-outside-users: Ann keeps her direct conversations", async t => {
  const importer = await emptyNode(t);
  succeeds(await importer.run("slack", zipOfCase("slack-outside-people", dir)));
  const ann = await importer.enter("ann");
  assert.deepEqual((await listOf(ann, 3)).map(({ conv }) => conv).sort(), [general, "d:ann:slackbot", "d:ann:zoe"]);
  assert.deepEqual(await texts(ann, "d:ann:zoe"), ["zoe: our price is 40", "ann: agreed"]);
  // An API key with the role `service` can create a direct conversation between any two existing users.
  const { service } = importer;
  const conv = "d:slackbot:zoe"; // both accounts are disabled
  assert.deepEqual(await service.ask("conv.put", { conv }), { conv, created: true });
  assert.deepEqual(await service.ask("conv.put", { conv }), { conv, created: false });
  for (const [wrong, code] of [
    ["d:aaa:ann", "user_not_found"],
    ["d:ann:zzz", "user_not_found"],
    ["d:zoe:bob", "bad_request"],
  ])
    assert.equal(await service.rejection("conv.put", { conv: wrong }), code, wrong);
});

test("redis-numbered-users: users and rooms get their names", async t => {
  const [importer, redis] = await Promise.all([emptyNode(t), redisOfCase("redis-numbered-users")]);
  t.after(() => redis.remove());
  succeeds(await importer.runRedis(redis, "--match", "room:*", "--user-field", "from", "--text-field", "message"));
  for (const user of ["ann", "bob"]) {
    const client = await importer.enter(user);
    const names = (await listOf(client, 2)).map(({ title, participants }) => title || participants.join(", "));
    assert.deepEqual(names.sort(), ["Lobby", "ann, bob"]);
    assert.deepEqual(await texts(client, "a:room:1:2"), ["ann: only for bob"]);
  }
});

test("a Redis import makes an unlisted author a member only on request", async t => {
  const [importer, redis] = await Promise.all([emptyNode(t), Redis.start()]);
  t.after(() => redis.remove());
  await redis.cli("SADD", "chat:room:1:members", "ann");
  await redis.cli("ZADD", "chat:room:1", "1700000000", JSON.stringify({ user: "bob", msg: "hi" }));
  assert.match(succeeds(await importer.runRedis(redis)), /warning: .*--authors-as-members:\n {2}a:1 /);
  assert.deepEqual(await readersOf(importer, "a:1", ["ann", "bob"]), ["ann"]);
  assert.match(succeeds(await importer.runRedis(redis, "--authors-as-members")), /may include authors.*\n {2}a:1 /);
  assert.deepEqual(await readersOf(importer, "a:1", ["ann", "bob"]), ["ann", "bob"]);
});

test("no kind of Slack user can read a channel that Slack hides from them", async t => {
  const importer = await emptyNode(t);
  const users = ["is_restricted", "is_ultra_restricted", "is_bot", "is_stranger", "deleted", "is_admin", "plain"];
  const json = value => `'${JSON.stringify(value)}'`;
  const twice = { id: "twice", members: ["plain"] };
  const readers = {
    archived: ["is_admin", "plain"],
    marked: ["plain"],
    twice: ["plain"],
    unlisted: [],
    shared: ["is_restricted", "plain"],
  };
  const posts = json(users.map(user => ({ user, ts: "1.0", text: "hi" })));
  const zip = zipOf("access", {
    "users.json": json(users.map(id => ({ id, name: id, [id]: true }))),
    "groups.json": json([
      twice,
      { id: "unlisted", creator: "plain" },
      { id: "shared", members: ["is_bot", ...readers.shared] },
    ]),
    "channels.json": json([twice, { id: "archived" }, { id: "marked", is_private: true, members: ["plain"] }]),
    ...Object.fromEntries(Object.keys(readers).map(id => [`${id}/2023-11-14.json`, posts])),
  });
  succeeds(await importer.run("slack", zip));
  for (const id in readers) assert.deepEqual(await readersOf(importer, `a:slack-${id}`, users), readers[id], id);
  assert.equal((await importer.service.ask("conv.info", { conv: "a:slack-shared", as: "plain" })).role, "owner");
  succeeds(await importer.run("slack", zip, "--authors-as-members"));
  assert.deepEqual(await readersOf(importer, "a:slack-unlisted", users), ["is_admin", "plain"]);
});

test("Mattermost's teams share their channels only on request, and never with guests or bots", async t => {
  const file = join(dir, "teams.jsonl");
  writeFileSync(
    file,
    [
      readFileSync(new URL("../../exports/cases/mattermost-two-teams/export.jsonl", import.meta.url), "utf8"),
      JSON.stringify({ type: "user", user: { username: "guest", roles: "system_guest" } }),
      JSON.stringify({ type: "bot", bot: { username: "bot" } }),
    ].join("\n"),
  );
  const importer = await emptyNode(t);
  const conv = "a:mm-south:town-square";
  assert.match((await importer.run("mattermost", file)).text, /nothing was imported.*--team-channels/s);
  for (const [choice, readers] of Object.entries({ private: ["ann"], public: ["ann", "bob"] })) {
    succeeds(await importer.run("mattermost", file, "--team-channels", choice, "--restore-conversation", conv));
    assert.deepEqual(await readersOf(importer, conv, ["ann", "bob", "guest", "bot"]), readers);
    await importer.service.ask("conv.delete", { conv });
  }
});

test("a channel of 5001 users, 2001 of them deactivated, arrives", async t => {
  const importer = await emptyNode(t);
  const text = succeeds(
    await importer.run(
      "slack",
      zipOf("large", {
        "users.json": "json.dumps([{'id': f'U{i}', 'name': f'u{i}', 'deleted': i >= 3000}" + " for i in range(5001)])",
        "channels.json":
          "json.dumps([{'id': 'C1', 'name': 'all', 'creator': 'U999'," +
          " 'members': [f'U{i}' for i in range(5001)]}])",
        "all/2023-11-14.json": "json.dumps([{'user': 'U5000', 'ts': '1.0', 'text': 'bye'}])",
      }),
    ),
  );
  assert.match(text, /2001 {2}memberships of deactivated/);
  const owner = await importer.enter("u999");
  const { members, role } = await owner.ask("conv.info", { conv: general });
  assert.deepEqual([members, role], [3000, "owner"]);
  assert.deepEqual(await texts(owner, general), ["u5000: bye"]);
});

test("a rejected file holds back the rest of its conversation, so that a second import completes it", async t => {
  const post = (i, more) => ({ type: "message", user: "U1", text: `m${i}`, ts: `160000000${i}.0`, ...more });
  const posts = [post(1), post(2, { files: [{ id: "F1", name: "big.txt" }] }), post(3)];
  const json = value => JSON.stringify(JSON.stringify(value));
  const zip = zipOf("large-file", {
    "users.json": json([{ id: "U1", name: "ann" }]),
    "channels.json": json([{ id: "C1", name: "general", creator: "U1", members: ["U1"] }]),
    "general/2020-09-13.json": json(posts),
    "__uploads/F1/big.txt": "'x' * 2000",
  });
  const [raised, skipped] = [await emptyNode(t), await emptyNode(t)];
  for (const importer of [raised, skipped]) {
    succeeds(await adminAt(importer.node, "settings", "max-file", "1KiB"));
    const { code, text } = await importer.run("slack", zip);
    assert.equal(code, 1, text);
    assert.match(text, /2 +messages at or after a rejected file .*--skip-rejected-files/);
    assert.deepEqual(await texts(importer.service, general), ["ann: m1"]);
  }
  succeeds(await adminAt(raised.node, "settings", "max-file", "1MiB"));
  succeeds(await raised.run("slack", zip));
  assert.deepEqual(await texts(raised.service, general), ["ann: m1", "ann: m2", "ann: m3"]);
  const { messages } = await raised.service.ask("msg.history", { conv: general });
  assert.equal(messages.find(({ files }) => files).files[0].size, 2000);

  assert.match((await skipped.run("slack", zip, "--skip-rejected-files")).text, /big\.txt in a:slack-C1/);
  assert.deepEqual(await texts(skipped.service, general), ["ann: m1", "ann: m2\n[big.txt]", "ann: m3"]);
});

test("a zip file may have backslashes, and comments on a canvas", async t => {
  const importer = await emptyNode(t);
  const json = value => JSON.stringify(JSON.stringify(value));
  const posts = json([{ user: "U1", ts: "1.0", text: "hi" }]);
  const zip = zipOf("windows", {
    "users.json": json([{ id: "U1", name: "ann" }]),
    "channels.json": json([{ id: "C1", name: "general", members: ["U1"] }]),
    "general\\\\2023-11-14.json": posts,
    "file_conversations.json": json([{ id: "C2", name: "FC:F1:Plans" }]),
    "FC:F1:Plans/2023-11-14.json": posts,
  });
  assert.match(succeeds(await importer.run("slack", zip)), /by design \(comments on canvases.*\n {2}FC:F1:Plans\/2023/);
  assert.deepEqual(await texts(importer.service, general), ["ann: hi"]);
});

test("a file that cannot be read is named, with exit code 1", async t => {
  const importer = await emptyNode(t);
  const fails = async (zip, pattern) => {
    const { code, text } = await importer.run("slack", zip);
    assert.equal(code, 1, text);
    assert.match(text, pattern);
  };
  await fails(zipOfCase("slack-broken-day", dir), /general\/2023-11-15.json cannot be read: invalid JSON/);
  await fails(
    zipOf("deep", { "users.json": "'[' * 200000 + ']' * 200000" }),
    /users.json cannot be read: nested too deep/,
  );
  const bomb = zipOf("bomb", { "users.json": "'[' + '{},' * 10**7 + '{}]'" });
  await fails(bomb, /users.json: the files are more than 200 times as large/);

  // The same archive, but both of its headers say that the file is small.
  const bytes = readFileSync(bomb);
  bytes.writeUInt32LE(1000, 22);
  bytes.writeUInt32LE(1000, bytes.lastIndexOf("PK\x01\x02") + 24);
  writeFileSync(bomb, bytes);
  await fails(bomb, /users.json cannot be read: damaged/);
});
