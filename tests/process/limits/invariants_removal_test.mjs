// Tests the seven invariants (docs/internals/invariants.md) for the commands that delete an account.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { outcome, removals } from "../lib/commands.mjs";
import { Node } from "../lib/node.mjs";
import { removalEnds } from "../lib/removals.mjs";
import { claims, keyOf, sign } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

let node, key, shop;
let count = 0;

const connect = async () =>
  (shop = await until("the key", () => Client.open(node, { user: "shop", token: key }).catch(() => null)));

before(async () => {
  node = await Node.start();
  key = await addKey(node, "shop");
  await connect();
});
after(() => node?.remove());

const newUser = async role => (await shop.ask("user.put", { user: `u${++count}`, role, restricted: false })).user;

function loginOf(user, secondsAgo = 0) {
  const auth_time = Math.floor(Date.now() / 1000) - secondsAgo;
  return { user, token: sign({ ...claims(user, 3600), auth_time }, keyOf(node)) };
}

const remove = ({ op, fields, sender }, user) =>
  shop.ask(op, { ...fields({ user }), as: sender === "all users" ? user : undefined });

for (const command of removals)
  test(`invariants 1, 2, 4 and 5: ${command.op} is charged, ordered and idempotent`, async () => {
    const user = await newUser();
    const counters = () => node.counters("work_units", "rows_written");
    const earlier = await counters();
    const rename = () => outcome(shop.ask("user.put", { user, name: "New" }));
    const [first, response, last] = await Promise.all([rename(), remove(command, user), rename()]);
    assert.deepEqual([first.name, response.name, last.error], ["New", "", "conflict"]);
    assert(JSON.stringify(response).length < 1024);
    const row = await removalEnds(shop, user);
    const [units, rows] = (await counters()).map((now, i) => now - earlier[i]);
    assert(rows <= 2 * units, `${rows} rows for ${units} units`);
    await outcome(remove(command, user));
    assert.deepEqual(await shop.ask("user.info", { user }), row);
  });

test("invariants 3 and 7: members can delete only their own account, and every deletion is audited", async () => {
  const from = node.said.length;
  const expected = [];
  for (const { op, fields, sender } of removals)
    for (const role of ["member", "admin"])
      for (const isOwnSession of [true, false]) {
        const [who, user] = [await newUser(role), await newUser()];
        const client = isOwnSession ? await Client.open(node, loginOf(who)) : shop;
        const { error } = await outcome(client.ask(op, { ...fields({ user }), as: isOwnSession ? undefined : who }));
        const isPrivilege = sender !== "all users";
        assert.equal(error, isPrivilege && role === "member" ? "forbidden" : undefined);
        // Denied commands are audited too.
        expected.push(`${isOwnSession ? who : "shop"} ${op}`);
      }
  const mark = await newUser();
  await until("the audit log", () => node.said.includes(`user=${mark} `));
  assert.deepEqual(
    [...node.said.slice(from).matchAll(/audit by=(\S+) .*op=(\S+) .*messages=erase/g)].map(
      ([, by, op]) => `${by} ${op}`,
    ),
    expected,
  );
  for (const { op, fields } of removals) // the account behind an API key cannot be deleted this way
    assert.equal(await shop.rejection(op, fields({ user: "shop" })), "forbidden");
});

test("invariant 3: deleting one's own account needs a recent login", async () => {
  const messages = "erase";
  await node.register("ann");
  const old = loginOf("ann", 121);
  const { body: refreshed } = await call(node, old.token, "POST", "token", {});
  const embedded = await shop.ask("user.token", { user: await newUser("admin") });
  for (const account of [old, refreshed, embedded]) {
    const thief = await Client.open(node, account);
    assert.equal(await thief.rejection("account.remove", { messages }), "forbidden");
    assert.equal(await thief.rejection("user.remove", { user: account.user, messages }), "forbidden");
  }
  const ann = await Client.open(node, old);
  await ann.ask("token.renew", { token: (await node.login("ann")).token });
  assert((await ann.ask("account.remove", { messages })).removal);
});

test("invariant 3: users who erase themselves do not close the reports about them", async () => {
  const [rude, hurt, conv] = [await newUser(), await newUser(), "a:quarrel"];
  await shop.ask("conv.put", { conv, members: [rude, hurt] });
  const { seq } = await shop.send(conv, "insult", { as: rude });
  await shop.ask("msg.report", { as: hurt, conv, seq });
  await shop.ask("account.remove", { as: rude, messages: "erase" });
  await removalEnds(shop, rude);
  assert((await shop.ask("msg.get", { conv, seqs: [seq] })).messages[0].deleted);
  assert.match(JSON.stringify(await shop.ask("report.list")), /insult/);
});

test("invariant 6: an account deletion completes on a full disk", async () => {
  const users = await Promise.all(removals.map(() => newUser()));
  const { conv } = await shop.ask("conv.create", { as: users[0], kind: "group", members: [...users, await newUser()] });
  for (const as of users) await shop.send(conv, "hi", { as });
  await node.stop();
  node.args = ["--min-free", "1000T"];
  await node.up();
  await until("the node to see its disk", () => node.said.includes("msg=disk_low"));
  await connect();
  for (const [i, command] of removals.entries()) await remove(command, users[i]);
  for (const user of users) await removalEnds(shop, user);
  const { messages } = await shop.ask("msg.history", { conv });
  assert.equal(messages.filter(({ deleted }) => deleted).length, users.length);
  assert.equal((await shop.ask("conv.members", { conv })).members.length, 1);
});
