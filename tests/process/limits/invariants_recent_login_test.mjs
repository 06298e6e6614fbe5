// Tests that every write that succeeds only because the caller is a server admin needs a recent
// login. A member and two admins send each command in the same situation, and the test compares
// their results. invariants_http_test.mjs covers the HTTP-only operations.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addKey, backEnd } from "../lib/back_end.mjs";
import { Chat } from "../lib/chat.mjs";
import { Client, Rejected } from "../lib/client.mjs";
import { commands, forgetful, poll, removals } from "../lib/commands.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken, aged } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const chatting = ["msg.send", "msg.append", "msg.edit", "msg.react", "typing", "file.begin"];
/// These change nothing for a non-member, so they must not make a client ask for the password.
const ownMembership = /^(mark\.|thread\.|conv\.(leave|notify|move|draft)$)/;

/// Uses of a command that need another permission than its case in lib/commands.mjs.
const variants = [
  { name: "retention", op: "conv.update", fields: ({ conv }) => ({ conv, keep_messages_s: 10 }) },
  { name: "server invite", op: "invite.create", fields: () => ({}) },
  { name: "avatar", op: "file.begin", fields: () => ({ size: 1, type: "image/png" }) },
];
const all = [...commands, ...removals, ...variants];

const situations = {
  "outside the group": { isOutside: true },
  "as a member": {},
  "as the owner": { isOwner: true, isAuthor: true },
  "in an announcement group": { isAuthor: true, policy: { read_only: "members" } },
  "while timed out": { isAuthor: true, isMuted: true },
  "as a restricted user": { isOwner: true, isAuthor: true, restricted: true },
  "in a direct conversation": { isDirect: true, isAuthor: true, restricted: true },
};

let node, shop;
let count = 0;

before(async () => {
  node = await Node.start({
    args: ["--push-private", "--user-commands-per-second", "0", "--commands-per-second", "0"],
  });
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  for (const user of ["victim", "guest"]) await shop.ask("user.put", { user, restricted: false });
  await shop.ask("user.put", forgetful);
});
after(() => node?.remove());

async function newUser(fields) {
  const user = `user-${++count}`;
  await shop.ask("user.put", { user, restricted: false, ...fields });
  return user;
}

/// A recent login is dated an hour ahead, so that it lasts for the whole run.
async function logIn(user, isOld) {
  const token = aged(node, (await shop.ask("user.token", { user })).token, isOld ? 301 : -3600);
  return Object.assign(await Client.open(node, { user, token }), { token });
}

async function newConversation({ user }, { isDirect, isOutside, isOwner, isAuthor, isMuted, policy }, stream) {
  const conv = isDirect ? `d:${[user, await newUser()].sort().join(":")}` : `a:${++count}`;
  const [, { seq }] = await Promise.all([
    shop.ask("conv.put", { conv, ...policy, ...(!isDirect && { members: isOutside ? ["victim"] : ["victim", user] }) }),
    shop.send(conv, "first", {
      stream,
      actions: [{ id: poll.actions[0].id, label: "Tea" }],
      from: isAuthor ? user : "victim",
    }),
    isOwner && shop.ask("conv.update", { conv, members: [user], role: "owner" }),
    isMuted && shop.ask("conv.mute", { conv, user, until: 4e12 }),
  ]);
  return { conv, seq };
}

/// Sends every command as a new user. Returns "ok" or the error for each.
async function tryAll(situation, role, isOld) {
  const client = await logIn(await newUser({ role, restricted: situation.restricted ?? false }), isOld);
  const file = (await shop.ask("file.begin", { size: 1, type: "image/png" })).id;
  const base = { user: await newUser(), members: ["victim"], outsiders: ["guest"], file, token: client.token };
  const results = [];
  let unchanged = null; // a conversation that no command has changed yet
  for (const { op, fields, effect, site, needsStream, needsHook, needsLink } of all) {
    if (!unchanged || needsStream) unchanged = await newConversation(client, situation, needsStream);
    const scene = { ...base, ...unchanged };
    const conv = situation.isDirect ? undefined : scene.conv;
    if (needsHook && conv) scene.hook = await shop.ask("hook.create", { conv, name: "Old" });
    if (needsLink) scene.link = await shop.ask("invite.create", { conv });
    const result = await client.ask(op, fields(scene)).then(
      () => "ok",
      error => (error instanceof Rejected ? (error.reason ?? error.code) : Promise.reject(error)),
    );
    results.push(result);
    if (effect === "reads") continue;
    if ((result === "ok" && (needsLink || !site?.endsWith("shard"))) || needsStream) unchanged = null;
  }
  return results;
}

for (const [title, situation] of Object.entries(situations))
  test(`invariant 3: an admin's privileged writes need a recent login, ${title}`, async () => {
    const [member, recent, old] = await Promise.all([
      tryAll(situation, "member", true),
      tryAll(situation, "admin", false),
      tryAll(situation, "admin", true),
    ]);
    const wrong = all.flatMap(({ name, effect }, i) => {
      const isExempt = effect === "reads" || (chatting.includes(name) && !situation.isOutside && !situation.isMuted);
      const rejection = situation.isOutside && ownMembership.test(name) ? member[i] : "login_too_old";
      // If the admin role does not help either, the server may ask for the login first.
      const expected =
        recent[i] !== "ok"
          ? [member[i], recent[i], "login_too_old"]
          : [isExempt || member[i] === "ok" ? "ok" : rejection];
      return expected.includes(old[i]) ? [] : `${name}: member ${member[i]}, recent ${recent[i]}, old ${old[i]}`;
    });
    assert.deepEqual(wrong, []);
  });

test("with an old login, no read returns a secret that depends on the admin role", async () => {
  const user = await newUser({ role: "admin" });
  const [recent, old] = await Promise.all([logIn(user, false), logIn(user, true)]);
  async function countVisibleSecrets(situation) {
    const scene = await newConversation(recent, situation);
    const { code } = await recent.ask("invite.create", { conv: scene.conv });
    const { path } = await recent.ask("hook.create", { conv: scene.conv, name: "Alerts" });
    let text = "";
    for (const { op, fields } of commands.filter(({ effect }) => effect === "reads"))
      text += await old.ask(op, fields({ ...scene, user, members: [user] })).then(JSON.stringify, String);
    return [code, path].filter(secret => text.includes(secret)).length;
  }
  assert.equal(await countVisibleSecrets({ isOutside: true }), 0);
  assert.equal(await countVisibleSecrets({}), 0);
  assert.equal(await countVisibleSecrets({ isOwner: true }), 2);
  // Now only an admin's group invite lets new users register.
  await backEnd(node, adminToken(node))("PUT", "admin/settings/registration", { value: "invite" });
  await until("the new setting", async () => (await countVisibleSecrets({ isOwner: true })) === 1);
  const { conv } = await newConversation(old, { isOwner: true });
  await assert.rejects(old.ask("invite.create", { conv }), { reason: "login_too_old" });
});

test("a webhook that only an admin could use to mention everyone needs a recent login", async () => {
  const old = await logIn(await newUser({ role: "admin", rights: { mention_all: false } }), true);
  const { conv } = await newConversation(old, { isOwner: true });
  await assert.rejects(old.ask("hook.create", { conv, name: "Alerts" }), { reason: "login_too_old" });
});

test("the terminal client explains the rejection, and the node audits it", async t => {
  const old = await logIn(await newUser({ role: "admin" }), true);
  const { conv } = await newConversation(old, { isOutside: true });
  const file = join(node.data, "old.token");
  writeFileSync(file, old.token);
  const chat = new Chat(node, "", "--token-file", file);
  t.after(() => chat.kill());
  await chat.says(/online as/);
  chat.line(`/join ${conv}`);
  await chat.when("advice", () => /recent login: restart `caucus chat`/.test(chat.output + chat.errors));
  await until("the audit log", () => RegExp(`op=conv.join conv=${conv} .*outcome=login_too_old`).test(node.said));
});
