// Tests read-only conversations, member timeouts and hidden history against every way to write and read.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";

let node, accounts, shop, ann, bob, eve;
const later = Date.now() + 86_400_000;

before(async () => {
  node = await Node.start();
  accounts = await node.accounts("ann", "bob", "eve");
  [shop, ann, bob, eve] = await Promise.all(
    [{ user: "shop", token: await addKey(node, "shop") }, ...accounts].map(account => Client.open(node, account)),
  );
});
after(() => node?.remove());

const createGroup = async () => (await ann.ask("conv.create", { kind: "group", open: true, members: ["bob"] })).conv;
const outcomeOf = asked =>
  asked.then(
    () => "ok",
    error => error.code,
  );
const mayWrite = async (client, conv) => (await client.ask("conv.info", { conv })).rights.includes("send");

for (const [reason, op, begin, end, error] of [
  ["read-only", "conv.update", { read_only: "members" }, { read_only: "off" }, /forbidden.*read-only/],
  [
    "muted",
    "conv.mute",
    { user: "bob", until: later },
    { user: "bob", until: 0 },
    { code: "forbidden", reason: "muted" },
  ],
])
  test(`${reason}: a member cannot write in any way, but can retry and delete`, async () => {
    const conv = await createGroup();
    const { seq } = await bob.send(conv, "early", { cid: "early" });
    const stream = await bob.send(conv, "", { stream: true });
    const foreign = await ann.send(conv, "", { stream: true });
    await ann.ask(op, { conv, ...begin });
    await bob.ask("conv.leave", { conv });
    await ann.ask("conv.add", { conv, members: ["bob"] });
    for (const [write, fields] of Object.entries({
      "msg.send": { cid: "late", body: { text: "x" } },
      "msg.edit": { seq, body: { text: "x" } },
      "msg.react": { seq, reaction: "x" },
      "msg.pin": { seq },
      "file.begin": { size: 1, name: "x" },
      "msg.append": { seq: stream.seq, offset: 0, text: "x" },
      "msg.close": { seq: foreign.seq },
    }))
      await assert.rejects(bob.ask(write, { conv, ...fields }), error, write);
    assert.deepEqual([await mayWrite(ann, conv), await mayWrite(bob, conv)], [true, false]);
    assert.equal((await bob.send(conv, "early", { cid: "early" })).seq, seq);
    await ann.ask("presence.watch", { conv });
    await bob.ask("typing", { conv, on: true });
    await bob.ask("msg.delete", { conv, seq });
    await ann.event("the deletion", event => event.conv === conv && event.ev === "message.deleted");
    assert(!ann.events.some(({ ev }) => ev === "typing"));
    await ann.ask(op, { conv, ...end });
    await bob.send(conv, "again");
  });

test("a timeout has a reason, and an error names the unknown user", async () => {
  const conv = await createGroup();
  await ann.ask("conv.mute", { conv, user: "bob", until: later });
  await assert.rejects(bob.send(conv, "x"), { code: "forbidden", reason: "muted" });
  await assert.rejects(ann.ask("conv.add", { conv, members: ["eve", "Zed"] }), {
    code: "user_not_found",
    message: /: Zed$/,
  });
});

test("without `send`, only the retry of a stored message succeeds, and nobody sees typing", async () => {
  const conv = await createGroup();
  const { seq } = await bob.send(conv, "early", { cid: "early" });
  await shop.ask("conv.put", { conv, rights: { send: false } });
  await ann.ask("presence.watch", { conv });
  await bob.ask("typing", { conv, on: true });
  assert.equal((await bob.send(conv, "early", { cid: "early" })).seq, seq);
  assert.deepEqual(await Promise.all(["a", "b"].map(text => outcomeOf(bob.send(conv, text)))), [
    "forbidden",
    "forbidden",
  ]);
  assert.equal((await shop.send(conv, "closed")).seq, seq + 2);
  await ann.hears(conv, 2);
  assert(!ann.events.some(({ ev }) => ev === "typing"));
});

test("a user without `send` cannot show any text to others, but can react with an emoji", async () => {
  const troll = await Client.open(node, (await node.accounts("troll"))[0]);
  const { conv } = await troll.ask("conv.create", { kind: "group", title: "Fools" });
  const { seq } = await troll.send(conv, "early");
  await shop.ask("user.put", { user: "troll", rights: { send: false } });
  await troll.event("the new rights", ({ ev }) => ev === "rights.changed");
  const text = "You fools";
  for (const [op, fields] of [
    ["conv.create", { kind: "group", title: text, members: ["ann"] }],
    ...[{ title: text }, { topic: text }, { data: { text } }, { open: true }].map(one => [
      "conv.update",
      { conv, ...one },
    ]),
    ["conv.add", { conv, members: ["ann"] }],
    ["msg.edit", { conv, seq, body: { text } }],
    ["msg.react", { conv, seq, reaction: text }],
    ["profile.set", { name: text }],
    ["profile.set", { about: text }],
  ])
    await assert.rejects(troll.ask(op, fields), /forbidden.*`send`/, op);
  await troll.ask("msg.react", { conv, seq, reaction: "👍" });
  await troll.ask("profile.set", { about: "" });
});

test("only an admin who can read the history, or a service, can share it", async () => {
  const late = await Client.open(node, (await node.accounts("late"))[0]);
  for (const sharer of [ann, shop]) {
    const conv = await createGroup();
    await ann.ask("conv.update", { conv, history: "joined" });
    const { seq } = await ann.send(conv, "earlier");
    const readAfterReturn = async () => {
      for (const op of ["conv.leave", "conv.join"]) await late.ask(op, { conv });
      return (await late.ask("msg.get", { conv, seqs: [seq] })).messages.length;
    };
    await late.ask("conv.join", { conv });
    await ann.ask("conv.update", { conv, members: ["late"], role: "owner" });
    assert.equal(await late.rejection("conv.update", { conv, history: "shared" }), "forbidden");
    assert.equal(await readAfterReturn(), 0);
    await sharer.ask("conv.update", { conv, history: "shared" });
    assert.equal(await readAfterReturn(), 1);
  }
});

test("admins and their incoming webhooks can write unless the group is read-only for all; services always can", async () => {
  const conv = await createGroup();
  const { path } = await ann.ask("hook.create", { conv, name: "Alerts" });
  for (const [read_only, ...expected] of [
    ["members", "ok", 200, "ok"],
    ["all", "forbidden", 403, "ok"],
  ]) {
    await ann.ask("conv.update", { conv, read_only });
    const posted = await fetch(node.http + path, { method: "POST", body: '{"text":"x"}' });
    assert.deepEqual(
      [await outcomeOf(ann.send(conv, "x")), posted.status, await outcomeOf(shop.send(conv, "x"))],
      expected,
    );
  }
});

test("a timeout respects roles, is shown to the members, and ends by itself", async () => {
  const conv = await createGroup();
  const mute = (client, user, time = later) => outcomeOf(client.ask("conv.mute", { conv, user, until: time }));
  await ann.ask("conv.update", { conv, members: ["bob"], role: "admin" });
  assert.deepEqual(
    [await mute(bob, "ann"), await mute(ann, "bob", 1_900_000_000), await mute(shop, "ann"), await mute(ann, "ann", 0)],
    ["forbidden", "bad_request", "ok", "forbidden"],
  );
  assert.deepEqual(
    (await bob.ask("conv.members", { conv })).members.map(row => row.muted_until),
    [later, undefined],
  );
  assert.equal((await ann.ask("conv.info", { conv })).muted_until, later);
  assert.equal(await ann.rejection("conv.update", { conv, title: "I can still talk" }), "forbidden");
  assert.equal(await mute(shop, "ann", Date.now() + 200), "ok");
  await until("the end of the mute", async () => (await outcomeOf(ann.send(conv, "x"))) === "ok");
  assert(await mayWrite(ann, conv));
});

test("a former member can be timed out, and the timeout can be lifted", async () => {
  const conv = await createGroup();
  for (const [time, expected] of [
    [later, "forbidden"],
    [0, "ok"],
  ]) {
    await bob.ask("conv.leave", { conv });
    for (const changed of [true, false])
      assert.equal((await ann.ask("conv.mute", { conv, user: "bob", until: time })).changed, changed);
    await ann.ask("conv.add", { conv, members: ["bob"] });
    assert.equal(await outcomeOf(bob.send(conv, "x")), expected);
  }
});

test("only a group's admins can list bans, and an ended sanction is not listed", async () => {
  const conv = await createGroup();
  await shop.ask("user.put", { user: "kim" });
  assert.equal(await bob.rejection("conv.bans", { conv }), "forbidden");
  assert.equal(await eve.rejection("conv.bans", { conv }), "conv_not_found");
  await bob.ask("conv.leave", { conv });
  await ann.ask("conv.mute", { conv, user: "kim", until: Date.now() - 60_000 });
  assert.deepEqual(await ann.ask("conv.bans", { conv }), { bans: [] });
  await ann.ask("conv.mute", { conv, user: "bob", until: later });
  await ann.ask("conv.remove", { conv, members: ["kim"] });
  const { bans, next } = await ann.ask("conv.bans", { conv, limit: 1 });
  assert.deepEqual(bans, [{ user: "bob", muted_until: later }]);
  assert.deepEqual(await ann.ask("conv.bans", { conv, after: next }), { bans: [{ user: "kim", removed: true }] });
  assert.equal(await eve.rejection("conv.unban", { conv, user: "bob" }), "conv_not_found");
  assert.deepEqual(await ann.ask("conv.unban", { conv, user: "bob" }), {});
  assert.deepEqual(await ann.ask("conv.bans", { conv }), { bans: [{ user: "kim", removed: true }] });
  await ann.ask("conv.add", { conv, members: ["bob", "kim"] });
  assert.deepEqual(await shop.ask("conv.bans", { conv }), { bans: [] });
});

/// Adds Eve to a group with hidden history. All earlier content contains the word "secret", and is
/// modified after she joins.
async function joinLate() {
  const conv = await createGroup();
  const [id, avatar] = await Promise.all(
    ["secret.png", "face.png"].map(filename =>
      upload(node, accounts[0].token, "x", { conv, filename, filetype: "image/png" }),
    ),
  );
  const { seq } = await ann.send(conv, "secret tea", { files: [{ id }], mentions: ["eve"] });
  await ann.ask("conv.update", { conv, history: "joined", avatar });
  const stream = await ann.send(conv, "secret", { reply_to: seq, stream: true });
  const joined = await eve.ask("conv.join", { conv });
  await ann.ask("msg.pin", { conv, seq });
  await ann.ask("msg.edit", { conv, seq, body: { text: "secret tea!" } });
  await ann.ask("msg.append", { conv, seq: stream.seq, offset: 6, text: " secret" });
  return { conv, seq, id, avatar, stream: stream.seq, joined: joined.seq };
}

test("no read and no event shows a new member what came before", async () => {
  const { conv, seq, id, avatar, stream, joined } = await joinLate();
  const shows = value => JSON.stringify(value).includes("secret");
  for (const [op, fields] of [
    ["conv.list"],
    ["sync"],
    ["sync", { since: { [conv]: joined } }],
    ["conv.pins", { conv }],
    ["msg.get", { conv, seqs: [seq, stream] }],
    ["msg.search", { text: "tea" }],
    ["msg.search", { conv, text: "tea" }],
    ...[
      {},
      { before: joined },
      { after: 0 },
      { after: joined, entries: true },
      { thread: seq },
      { linearizable: true },
    ].map(range => ["msg.history", { conv, ...range }]),
  ]) {
    await until(`${op} for an old member`, async () => shows(await bob.ask(op, fields)));
    assert(!shows(await eve.ask(op, fields)), `${op} ${JSON.stringify(fields)}`);
  }
  assert.deepEqual(
    (await eve.ask("file.link", { ids: [id, avatar] })).links.map(link => link.id),
    [avatar],
  );
  for (const [op, fields] of Object.entries({
    "msg.send": { cid: "quote", body: { text: "x" }, reply_to: seq },
    "msg.react": { seq, reaction: "x" },
    "msg.pin": { seq },
    "msg.report": { seq },
    "mark.unread": { seq },
    "msg.delete": { seq },
    "msg.close": { seq: stream },
  }))
    assert.equal(await eve.rejection(op, { conv, ...fields }), "message_not_found", op);
  await ann.ask("msg.close", { conv, seq: stream });
  await ann.send(conv, "welcome", { reply_to: seq });
  await Promise.all([eve.hears(conv, 1), bob.hears(conv, 3)]);
  assert(!shows(eve.events));
  assert.deepEqual(
    eve.events.filter(({ ts }) => ts).map(event => event.seq - joined),
    [0, 1, 2, 3, 4],
  );
  assert(shows(bob.events.filter(({ ev }) => ev === "message.edited")));
  const { first_seq, unread } = await eve.ask("conv.info", { conv });
  assert.deepEqual([first_seq, unread], [joined, 1]);
});

test("slow mode delays a member's next message in every form, but no retry and no admin", async () => {
  const slowed = { code: "forbidden", reason: "slow_mode", message: /in (3600|35\d\d) s/ };
  for (const history of ["shared", "joined"]) {
    const conv = await createGroup();
    assert.equal(await bob.rejection("conv.update", { conv, slow_mode_s: 3600 }), "forbidden");
    assert.equal(await ann.rejection("conv.update", { conv, slow_mode_s: 21601 }), "bad_request");
    await ann.ask("conv.update", { conv, slow_mode_s: 3600, history });
    assert.equal((await bob.ask("conv.info", { conv })).slow_mode_s, 3600);
    const first = { conv, cid: "first", body: { text: "Hi" } };
    const { seq } = await bob.ask("msg.send", first);
    assert.equal((await bob.ask("msg.send", first)).seq, seq);
    for (const form of [{}, { reply_to: seq, thread_only: true }, { stream: true }])
      await assert.rejects(bob.send(conv, "Again", form), slowed);
    await assert.rejects(shop.send(conv, "Again", { as: "bob" }), slowed);
    for (const sender of [ann, ann, shop, shop]) await sender.send(conv, "Calm down");

    await bob.ask("msg.delete", { conv, seq });
    await assert.rejects(bob.send(conv, "Again"), slowed);
    await bob.ask("conv.leave", { conv });
    await bob.ask("conv.join", { conv });
    await assert.rejects(bob.send(conv, "Again"), slowed);
    for (const op of ["conv.join", "conv.leave", "conv.join"]) await eve.ask(op, { conv });
    await eve.send(conv, "My first message");

    await ann.ask("conv.update", { conv, slow_mode_s: 1 });
    await until("the end of the wait", async () => (await outcomeOf(bob.send(conv, "Again"))) === "ok", { pause: 200 });
  }
});
