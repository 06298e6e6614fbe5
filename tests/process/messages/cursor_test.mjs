// Tests the sync cursor: a client lists one page of conversations, and fetches all later changes
// with a single cursor. The cluster simulator covers leader changes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { parallel, until } from "../lib/wait.mjs";

const GROUPS = 600; // more conversations than the node reads in one batch
let node, accounts, ann, bob, groups, cursor;

const connect = async () => ([ann, bob] = await Promise.all(accounts.map(account => Client.open(node, account))));
const idsOf = rows => rows.map(({ conv }) => conv);

/// Calls `sync` as Bob through all result pages. Returns the changed conversations (`rows`) and the
/// removed ones (`gone`).
async function sync(since) {
  const all = { rows: [], gone: [] };
  let page = {};
  do {
    page = await bob.ask("sync", { cursor, since, after: page.next });
    cursor = page.cursor;
    all.rows.push(...page.conversations);
    all.gone.push(...(page.gone ?? []));
  } while (page.more);
  return all;
}

before(async () => {
  node = await Node.start();
  accounts = await node.accounts("ann", "bob");
  await connect();
  await bob.ask("contact.add", { user: "ann" }); // lets Ann add Bob to this many groups
  groups = idsOf(
    await parallel(Array(GROUPS).fill(), 50, () => ann.ask("conv.create", { kind: "group", members: ["bob"] })),
  );
  const listed = new Set();
  await until("Bob's list", async () => {
    for (const { conv } of (await sync()).rows) listed.add(conv);
    return listed.size === GROUPS;
  });
});
after(() => node?.remove());

test("the newest conversations come first, and the first page has a cursor", async () => {
  for (const conv of groups.slice(0, 3)) await ann.send(conv, "hello");
  let page = await bob.ask("conv.list", { order: "recent" });
  cursor = page.cursor;
  const rows = page.conversations;
  while (page.next) {
    page = await bob.ask("conv.list", { order: "recent", after: page.next });
    assert.equal(page.cursor, undefined);
    rows.push(...page.conversations);
  }
  assert.deepEqual(idsOf(rows).toSorted(), groups.toSorted());
  const times = rows.map(({ last, created }) => last?.ts ?? created);
  assert.deepEqual(
    times,
    times.toSorted((a, b) => b - a),
  );
  assert.equal(await bob.rejection("conv.list", { order: "recent", after: groups[0] }), "bad_request");
});

test("if nothing is new, sync is small and reads no conversation", async () => {
  const readRows = async () => (await node.counters("rows_read", "row_cache_hits")).reduce((a, b) => a + b);
  await until("a sync without background reads", async () => {
    const before = await readRows();
    const page = await bob.ask("sync", { cursor });
    assert.deepEqual(page, { conversations: [], more: false, cursor: page.cursor });
    assert(page.cursor.length < 400);
    return (await readRows()) - before < 1.2 * GROUPS; // only the conversation list is read
  });
});

test("a row begins at the cursor, or at `since`, also after a restart", async () => {
  const [long, named] = groups;
  await ann.sendMany(long, 60, String);
  await ann.sendMany(named, 3, String);
  await node.kill();
  await node.up();
  await connect();
  const { rows } = await sync({ [named]: 3 });
  assert.deepEqual(
    Object.fromEntries(rows.map(row => [row.conv, [row.from_seq, row.to_seq, row.complete, row.last?.seq]])),
    { [long]: [2, 51, false, 61], [named]: [4, 4, true, undefined] },
  );
});

test("a change made after the first page arrives with the next sync", async () => {
  const busy = groups.slice(10, 22).toSorted();
  for (const conv of busy) await ann.sendMany(conv, 50, String);
  const first = await bob.ask("sync", { cursor });
  await ann.send(busy[0], "late");
  const second = await bob.ask("sync", { cursor: first.cursor, after: first.next });
  assert.deepEqual(idsOf([...first.conversations, ...second.conversations]), busy);
  cursor = second.cursor;
  assert.deepEqual(
    (await sync()).rows.map(row => [row.conv, row.from_seq]),
    [[busy[0], 51]],
  );
});

test("the cursor finds the appends to an open message", async () => {
  const conv = groups[3];
  const { seq } = await ann.send(conv, "a", { stream: true });
  await sync();
  await ann.ask("msg.append", { conv, seq, offset: 1, text: "b" });
  assert.equal((await sync()).rows[0].unfinished[0].body.text, "ab");
  await ann.ask("msg.close", { conv, seq });
});

test("the cursor finds the receipts of others, but nothing that is private", async () => {
  const conv = groups[4];
  await bob.sendMany(conv, 2, String);
  await sync();
  await ann.ask("mark.read", { conv, seq: 1 });
  assert.deepEqual(
    (await sync()).rows.map(row => [row.conv, row.marks_changed, row.messages]),
    [[conv, true, []]],
  );
  await ann.ask("conv.notify", { conv, level: "nothing" });
  await ann.ask("presence.set", { status: "invisible" });
  await ann.ask("mark.read", { conv, seq: 2 });
  assert.deepEqual((await sync()).rows, []);
});

test("a removal is reported until the cursor has passed it", async () => {
  await ann.ask("conv.remove", { conv: groups[5], members: ["bob"] });
  await until("the removal", async () => (await sync()).gone.includes(groups[5]));
  // Poll, because `sync` computes its cursor before reading, so the next `sync` may return the same
  // change again.
  await until("the cursor to pass it", async () => (await sync()).gone.length === 0);
  assert.deepEqual(await sync(), { rows: [], gone: [] });
});

test("the row of a user who has joined includes the join position", async () => {
  const conv = groups[5];
  const { seq } = await ann.ask("conv.add", { conv, members: ["bob"] });
  await until("the row", async () => (await sync()).rows[0]?.joined_after === seq - 1);
});

test("a cursor does not reveal whether anything has happened", async () => {
  const cursors = await parallel(Array(5).fill(), 1, async () => (await bob.ask("sync", { cursor })).cursor);
  assert.equal(new Set(cursors).size, cursors.length);
});

test("another user's cursor is rejected", async () =>
  assert.equal(await ann.rejection("sync", { cursor }), "bad_request"));
