// Tests notification levels, mentions and "mark as unread", and that push notifications respect
// levels and blocks.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { backEnd } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { adminToken, mint } from "../lib/token.mjs";
import { until as waitUntil } from "../lib/wait.mjs";

let node, receiver, ann, bob, troll;

async function arrive(user) {
  await node.register(user);
  return Client.open(node, mint(node, user));
}

before(async () => {
  node = await Node.start({ args: ["--push-private"], pushesAll: false });
  await setSetting("group-notifications", "all");
  receiver = await Receiver.start();
  [ann, bob, troll] = await Promise.all(["ann", "bob", "troll"].map(arrive));
});
after(async () => {
  await node?.remove();
  await receiver?.stop();
});

const newGroup = async (members = ["bob"]) => (await ann.ask("conv.create", { kind: "group", members })).conv;

/// Runs a command as Ann, and checks the resulting event and the item in her conversation list.
async function changes(op, fields, expected) {
  ann.events = [];
  await ann.ask(op, fields);
  for (const row of [
    await ann.event("the event", ({ ev }) => ev === "conv.preferences"),
    await ann.ask("conv.info", { conv: fields.conv }),
  ])
    for (const name of ["notify", "unread_from", "unread", "folder", "draft"])
      assert.deepEqual(row[name], expected[name], `${name} after ${op}`);
}

test("a folder and a draft are private, make a conversation important, and are cleared on leaving", async () => {
  const { conv } = await bob.ask("conv.create", { kind: "group", members: ["ann"] });
  const find = async (op, fields) => (await ann.ask(op, fields)).conversations.find(row => row.conv === conv);
  const findImportant = () => find("conv.list", { order: "recent", important: true });
  await waitUntil("Ann's list", () => find("conv.list", {}));
  const [folder, draft] = ["archive", { text: "On Sunday" }];
  await changes("conv.move", { conv, folder }, { folder, unread: 0 });
  assert.equal(await findImportant(), undefined);
  const { cursor } = await ann.ask("sync");
  await changes("conv.draft", { conv, draft }, { folder, draft, unread: 0 });
  for (const row of [await find("sync", { cursor }), await findImportant()]) assert.deepEqual(row.draft, draft);
  await assert.rejects(ann.ask("conv.draft", { conv, draft: { text: "x".repeat(8192) } }), /too_large/);
  await ann.ask("conv.leave", { conv });
  await bob.ask("conv.add", { conv, members: ["ann"] });
  assert.doesNotMatch(JSON.stringify([bob.events, await ann.ask("conv.info", { conv })]), /Sunday|archive/);
  await changes("conv.draft", { conv, draft }, { draft, unread: 0 });
  await changes("conv.draft", { conv }, { unread: 0 });
});

test("a temporary notification level reverts to the last permanent one", async () => {
  const conv = await newGroup();
  const until = Date.now() + 60_000;
  for (const [fields, notify] of [
    [{ level: "mentions" }, { level: "mentions" }],
    [
      { level: "nothing", until },
      { level: "nothing", until, then: "mentions" },
    ],
    [
      { level: "all", until },
      { level: "all", until, then: "mentions" },
    ],
    [{ level: "all" }, undefined],
  ])
    await changes("conv.notify", { conv, ...fields }, { notify, unread: 0 });
});

test("an unread mark is private, and lasts until the user reads or writes", async () => {
  const conv = await newGroup();
  await bob.sendMany(conv, 4, String);
  await ann.ask("mark.read", { conv, seq: 3 });
  await changes("mark.unread", { conv, seq: 2 }, { unread_from: 2, unread: 3 });
  await ann.ask("mark.delivered", { conv, seq: 4 });
  const { conversations } = await ann.ask("sync");
  assert.equal(conversations.find(row => row.conv === conv).unread_from, 2);
  assert.equal((await bob.ask("conv.members", { conv })).members[0].read, 3);
  await changes("mark.read", { conv, seq: 3 }, { unread: 1 });
  await changes("mark.unread", { conv, seq: 1 }, { unread_from: 1, unread: 4 });
  await changes("msg.send", { conv, cid: "c", body: {} }, { unread: 1 });
  assert.equal(await ann.rejection("mark.unread", { conv, seq: 6 }), "message_not_found");
  assert(!bob.events.some(({ ev }) => ev === "conv.preferences"));
});

test("a row names a mention until it is read or deleted", async () => {
  const conv = await newGroup(["bob", "troll"]);
  const mentioned = async () => (await ann.ask("conv.info", { conv })).mentioned;
  for (const author of [bob, troll]) await author.send(conv, "@ann", { mentions: ["ann"] });
  await bob.send(conv, "more");
  assert.deepEqual(await mentioned(), [
    { seq: 1, from: "bob" },
    { seq: 2, from: "troll" },
  ]);
  await troll.ask("msg.delete", { conv, seq: 2 });
  assert.deepEqual(await mentioned(), [{ seq: 1, from: "bob" }]);
  await ann.ask("mark.read", { conv, seq: 1 });
  assert.equal(await mentioned(), undefined);
});

const setSetting = (name, value) => backEnd(node, adminToken(node))("PUT", `admin/settings/${name}`, { value });

test("`notifications.set` changes only the fields that it names", async () => {
  const una = await arrive("una");
  const quiet_hours = { from: 1, to: 2, time_zone: "Asia/Tokyo" };
  const later = { ...quiet_hours, to: 3 };
  for (const [change, expected] of [
    [{ hide_text: true }, [true, undefined]],
    [{ quiet_hours }, [true, quiet_hours]],
    [{ group_level: "nothing" }, [true, quiet_hours]],
    [{ clear_quiet_hours: false }, [true, quiet_hours]],
    [{ hide_text: false }, [undefined, quiet_hours]],
    [{ hide_text: true, quiet_hours: later }, [true, later]],
    [{ clear_quiet_hours: true }, [true, undefined]],
  ]) {
    await una.ask("notifications.set", change);
    const found = await una.ask("notifications.get");
    assert.deepEqual([found.hide_text, found.quiet_hours], expected, JSON.stringify(change));
  }
  assert.equal(await una.rejection("notifications.set", { quiet_hours, clear_quiet_hours: true }), "bad_request");
  await una.close();
});

test("a user's own default for groups outlasts the server's, and a group can override it", async () => {
  await setSetting("group-notifications", "mentions");
  const eve = await arrive("eve");
  assert.equal(eve.session.group_level, "mentions");
  await eve.ask("notifications.set", { group_level: "mentions" });
  await setSetting("group-notifications", "all");
  await eve.ask("notifications.set", { hide_text: true }); // as a client of 1.0.0 does
  assert.equal((await eve.ask("notifications.get")).group_level, "mentions");

  const [quiet, loud] = [await newGroup(["eve"]), await newGroup(["eve"])];
  const { conv: direct } = await ann.ask("conv.create", { kind: "direct", members: ["eve"] });
  await eve.ask("conv.notify", { conv: loud, level: "all" });
  assert.equal((await eve.ask("conv.info", { conv: loud })).notify_all, true);
  await eve.ask("push.register", receiver.webhook("eve"));
  await eve.close();
  const pushed = conv => receiver.hears("a push", push => push.conv === conv, "eve");
  for (const conv of [quiet, loud, direct]) await ann.send(conv, "hi");
  await Promise.all([loud, direct].map(pushed));
  await ann.send(quiet, "look", { mentions: ["eve"] });
  const { seq, unread, badge } = await pushed(quiet);
  assert.deepEqual({ seq, unread, badge }, { seq: 2, unread: 2, badge: 1 });
});

test("the web app manifest has the server's current name", async () => {
  for (const wanted of ['The "Caucus" club', "囲碁"]) {
    await setSetting("server-name", wanted);
    const { name, short_name } = await (await fetch(`${node.http}/app.webmanifest`)).json();
    assert.deepEqual([name, short_name], [wanted, wanted]);
  }
});

test("pushes follow levels and blocks", async () => {
  const levels = {
    muted: { level: "nothing", until: Date.now() + 3_600_000 },
    woken: { level: "nothing", until: Date.now() },
    picky: { level: "mentions" },
    blocker: { level: "all" },
  };
  const mentions = Object.keys(levels);
  const users = await Promise.all(mentions.map(arrive));
  const conv = await newGroup([...mentions, "bob", "troll"]);
  for (const user of users) {
    await user.ask("conv.notify", { conv, ...levels[user.user] });
    await user.ask("push.register", receiver.webhook(user.user));
    if (/picky|blocker/.test(user.user)) await user.ask("block.add", { user: "troll" });
    await user.close();
  }
  await waitUntil("them to be offline", async () => {
    const { presence } = await ann.ask("presence.watch", { users: mentions });
    return presence.every(({ status }) => status === "offline");
  });
  await ann.ask("profile.set", { name: "Ann Lee" });
  const pushed = (user, { seq }) => receiver.hears(`a push to ${user}`, push => push.seq >= seq, user);

  await ann.ask("conv.update", { conv, members: ["troll"], role: "admin" });
  const { path } = await troll.ask("hook.create", { conv, name: "News" });
  const hey = await troll.send(conv, "hey", { mentions });
  await fetch(node.http + path, { method: "POST", body: '{"text":"hey <@picky>"}' });
  await pushed("woken", { seq: hey.seq + 1 });
  const mention = await ann.send(conv, "look", { mentions });
  await bob.send(conv, "chatter");
  await troll.send(conv, "me too", { mentions });
  await Promise.all(["picky", "blocker"].map(user => pushed(user, mention)));
  await pushed("woken", await bob.send(conv, "more chatter"));

  assert.deepEqual(receiver.taken("muted"), []);
  assert.deepEqual(
    receiver.taken("picky").map(push => [push.from, push.from_name]),
    [["ann", "Ann Lee"]],
  );
  for (const { seq, from } of receiver.taken("blocker"))
    assert(seq >= mention.seq && from !== "troll", `${seq} from ${from}`);
});

test("a status reaches other users until it ends", async () => {
  const readStatuses = async () => [
    (await bob.ask("profile.get", { users: ["ann"] })).profiles[0].custom_status,
    (await bob.ask("user.search", { text: "ann" })).profiles[0].custom_status,
  ];
  const lasting = { text: "<b>At lunch</b>", emoji: "🍜" };
  assert.deepEqual((await ann.ask("profile.set", { custom_status: lasting })).custom_status, lasting);
  await ann.ask("profile.set", { about: "Cook" });
  assert.deepEqual(await readStatuses(), [lasting, lasting]);
  for (const wrong of [{ text: "x".repeat(101) }, { text: "a\nb" }, { text: "Late", until: Date.now() - 1000 }])
    assert.equal(await ann.rejection("profile.set", { custom_status: wrong }), "bad_request");
  assert.equal((await ann.ask("profile.set", { custom_status: {} })).custom_status, undefined);

  const until = Date.now() + 2500;
  await ann.ask("profile.set", { custom_status: { text: "Back soon", until } });
  await waitUntil("the status to end", async () => (await readStatuses()).every(status => !status), { pause: 100 });
  assert(Date.now() >= until);
});

test("a pause of notifications has an end, and outlasts other changes", async () => {
  const read = async () => {
    const { paused, paused_until } = await troll.ask("notifications.get");
    return [paused, paused_until];
  };
  const paused_until = Date.now() + 3_600_000;
  await troll.ask("notifications.set", { paused_until });
  await troll.ask("notifications.set", { hide_text: true });
  assert.deepEqual(await read(), [true, paused_until]);
  assert.equal(await troll.rejection("notifications.set", { paused_until: Date.now() - 1000 }), "bad_request");
  await troll.ask("notifications.set", { paused_until: 0 });
  assert.deepEqual(await read(), [undefined, undefined]);
});
