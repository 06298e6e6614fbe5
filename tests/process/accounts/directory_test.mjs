// Tests profiles and the user directory, in a cluster of three nodes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { parallel, until } from "../lib/wait.mjs";

const cluster = new Cluster();
const nodes = [];
const crowd = Array.from({ length: 110 }, (_, i) => `u${100 + i}`);
const names = { ann: "Ann Åberg", zoe7: "Zoë van Dam", "Bob@x.org": "Robert Dam", gone: "Damian", boss: "Chief" };
let key, shop, ann, boss, hall;

const connect = async (user, node) => Client.open(node, await shop.ask("user.token", { user }));
const search = async (client, text, more) =>
  (await client.ask("user.search", { text, ...more })).profiles.map(({ user }) => user);
const titles = async (client, fields) => (await client.ask("group.list", fields)).groups.map(({ title }) => title);
const create = async (title, fields) =>
  (await ann.ask("conv.create", { kind: "group", title, members: [], ...fields })).conv;
const hears = (client, name) => client.event(name, event => event.ev === "profile" && event.name === name);

before(async () => {
  for (const begins of [true, false, false]) nodes.push(await cluster.launch({ begins }));
  await cluster.ready();
  await cluster.balanced();
  key = await addKey(nodes[0], "shop");
  shop = await until("the key", () => Client.open(nodes[0], { user: "shop", token: key }).catch(() => null));
  await parallel([...Object.keys(names), ...crowd], 50, user =>
    shop.ask("user.put", {
      user,
      restricted: false,
      name: names[user],
      disabled: user === "gone",
      role: user === "boss" ? "admin" : "member",
    }),
  );
  [ann, boss] = await Promise.all([connect("ann", nodes[0]), connect("boss", nodes[2])]);
  hall = await create("Great Hall", { members: ["zoe7", "gone", ...crowd] });
  const { conv } = await ann.ask("conv.create", { kind: "direct", members: ["boss"] });
  await ann.send(conv, "hi");
  await until("Ann's list", async () => (await ann.ask("conv.list")).conversations.length === 2);
});
after(() => cluster.remove());

test("a search completes ids and words of names, whatever their case and accents", async () => {
  for (const [text, found] of Object.entries({
    a: ["ann"],
    ABE: ["ann"],
    zoë7: ["zoe7"],
    "van d": ["zoe7"],
    "bob@": ["Bob@x.org"],
    dam: ["Bob@x.org", "zoe7"],
    berg: [],
    "?": [],
    shop: [],
  }))
    assert.deepEqual(await search(ann, text), found, text);
  assert.deepEqual(await search(ann, "", { limit: 3 }), ["ann", "boss", "Bob@x.org"]);
  assert.equal((await ann.ask("user.search", { text: "u" })).more, true);
  assert.equal((await ann.ask("user.search", { text: "u10", limit: 10 })).more, false);
});

test("user.list finds disabled users too", async () => {
  const list = async query => (await call(nodes[0], key, "GET", `users?${query}`)).body;
  const { next } = await list("text=dam&limit=2");
  assert.deepEqual(
    (await list(`text=dam&after=${next}`)).users.map(({ user }) => user),
    ["gone"],
  );
  assert.deepEqual(await list("text=123"), { users: [] });
  await assert.rejects(shop.ask("user.list", { text: "a", after: "?" }), { code: "bad_request" });
});

test("directory modes `shared` and `off` hide unrelated users and groups, but only from members", async t => {
  /**
   * Changes the server setting for the user directory, waits until all nodes apply it, and returns a
   * connection for Ann.
   */
  const annWith = async mode => {
    assert.equal((await adminAt(nodes[0], "settings", "directory", mode)).code, 0);
    for (const node of nodes)
      await until(`directory ${mode}`, async () => {
        const client = await connect("ann", node);
        await client.close();
        return client.session.directory === mode;
      });
    return connect("ann", nodes[1]);
  };
  t.after(() => annWith("all"));
  for (const mode of ["shared", "off"]) {
    const client = await annWith(mode);
    if (mode === "off") await assert.rejects(search(client, "dam"), { code: "forbidden" });
    else assert.deepEqual([await search(client, "dam"), await search(client, "chi")], [["zoe7"], ["boss"]]);
    await assert.rejects(titles(client), { code: "forbidden" });
    assert.deepEqual(await search(client, "dam", { conv: hall }), ["zoe7"]);
    assert.deepEqual(await search(client, "", { conv: hall, limit: 2 }), ["ann", "u100"]);
    assert.deepEqual(await search(boss, "dam"), ["Bob@x.org", "zoe7"]);
  }
  await until("the audit line", () => /op=user.search/.test(nodes[2].said));
});

test("a non-member cannot search among the members of a conversation", async () => {
  for (const conv of [hall, "d:ann:boss", "g:none"])
    await assert.rejects(search(shop, "", { conv, as: "Bob@x.org" }), { code: "conv_not_found" });
});

test("members see the groups that they can join, and admins all", async () => {
  const [tea, chess, left] = await parallel(["Thé Club", "Chess Club", "Left"], 3, title =>
    create(title, { open: true }),
  );
  await ann.ask("conv.leave", { conv: left });
  await shop.ask("conv.put", { conv: "a:order", title: "Order", open: true, members: ["u100"] });
  assert.deepEqual(await titles(ann), ["Chess Club", "Thé Club"]);
  await boss.ask("conv.join", { conv: tea });
  const {
    groups: [{ created, ...row }],
  } = await ann.ask("group.list", { text: "the" });
  assert.deepEqual(row, { conv: tea, title: "Thé Club", members: 2, open: true });
  await ann.ask("conv.update", { conv: chess, open: false, title: "Go" });
  await shop.ask("conv.delete", { conv: tea });
  assert.deepEqual(await titles(ann), []);
  const { next } = await boss.ask("group.list", { all: true, limit: 1 });
  assert.deepEqual(await titles(boss, { all: true, after: next }), ["Great Hall", "Left", "Order"]);
  await assert.rejects(titles(ann, { all: true }), { code: "forbidden" });
});

test("a profile change reaches the user's connections, friends and subscribers of a large group", async () => {
  const [watcher, other] = await parallel(["u100", "u101"], 2, user => connect(user, nodes[1]));
  await watcher.ask("presence.watch", { conv: hall });
  const profile = { user: "ann", name: "Anna Lind", about: "Tea at five" };
  await ann.ask("profile.set", { about: profile.about });
  assert.deepEqual(await ann.ask("profile.set", { name: profile.name }), profile);
  for (const client of [ann, boss, watcher])
    assert.deepEqual(await hears(client, profile.name), { ev: "profile", ...profile });
  assert.deepEqual(await other.ask("profile.get", { users: ["nobody", "ann", "ann"] }), { profiles: [profile] });
  assert.deepEqual(await other.ask("profile.get", { users: [] }), { profiles: [] });
  assert(!other.events.some(({ ev }) => ev === "profile"));
  assert.deepEqual([await search(ann, "lind"), await search(ann, "aberg")], [["ann"], []]);
});

test("a node without subscribers records a profile change, and messages never carry the old name", async () => {
  const [author, reader] = await Promise.all([connect("zoe7", nodes[0]), connect("u104", nodes[2])]);
  const authorOf = async text => {
    await author.send(hall, text);
    return (await reader.event(text, ({ body }) => body?.text === text)).author;
  };
  assert.deepEqual(await authorOf("before"), { name: names.zoe7 });
  const began = performance.now();
  await author.ask("profile.set", { name: "Zoë Dam" });
  await hears(author, "Zoë Dam");
  assert.notEqual((await authorOf("after"))?.name, names.zoe7);
  await until("the change", async () => {
    const { profiles_unchanged_ms } = await reader.ask("presence.watch", { conv: hall });
    return profiles_unchanged_ms <= performance.now() - began;
  });
});

test("user.put announces the name of an offline user", async () => {
  await ann.ask("presence.watch", { users: ["u109"] });
  await shop.ask("user.put", { user: "u109", name: "Nine" });
  await hears(ann, "Nine");
  assert(!ann.events.some(({ ev, user }) => ev === "presence" && user === "u109"));
});

test("a name change while claiming an account is announced", async () => {
  await ann.ask("presence.watch", { users: ["u108"] });
  const { text } = await caucus("admin", "invite", "u108", "--data", nodes[0].data);
  const activation = text.trim();
  const { status } = await nodes[0].post("/api/v1/register", {
    user: "u108",
    password: "long enough",
    name: "Eight",
    activation,
  });
  assert.equal(status, 201);
  assert.equal((await hears(ann, "Eight")).user, "u108");
});

test("every way to set a display name validates it the same way", async () => {
  const command = fields => call(nodes[0], key, "POST", "commands", fields);
  for (const name of ["x".repeat(65), "Ann\u202egnp", "A\u0085B", "A\u2028B", "\u200b"]) {
    for (const fields of [
      { op: "profile.set", as: "ann" },
      { op: "user.put", user: "ann" },
    ])
      assert.equal((await command({ ...fields, name })).status, 400, name);
    const { status } = await nodes[0].post("/api/v1/register", { user: "new", password: "long enough", name });
    assert.equal(status, 400, name);
  }
  for (const [name, stored = name] of [
    ["🌸".repeat(64)],
    ["👩‍💻 ❤️"],
    ["علی\u200cرضا"],
    [" A\u200bn\u200dn \u00a0Zoe\u0308 ", "Ann Zoë"],
  ])
    assert.equal((await ann.ask("profile.set", { name })).name, stored);
});

test("results are complete while a node is down", async () => {
  await nodes[1].kill();
  assert.deepEqual(await search(ann, "u", { limit: 100 }), crowd.slice(0, 100));
  assert.equal((await ann.ask("profile.get", { users: crowd.slice(10) })).profiles.length, 100);
});

test("names and titles are found in scripts without spaces, and after prefixed articles", async () => {
  for (const [user, name, ...texts] of [
    ["taro", "山田太郎", "太郎", "山田 太"],
    ["karim", "عبد الكريم", "کریم"],
    ["amb", "Alva Maria Berg", "alva berg"],
    ["abd", "عبدالله", "عبد الله"],
  ]) {
    await shop.ask("user.put", { user, restricted: false, name });
    await create(name, { open: true });
    for (const text of texts) {
      assert.deepEqual(await search(ann, text), [user], text);
      assert.deepEqual(await titles(ann, { text }), [name], text);
    }
  }
});
