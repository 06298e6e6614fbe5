// Tests that the cost of common actions does not grow with the number of a user's conversations.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const GROUPS = 1200;
const peers = ["p1", "p2", "p3", "p4", "p5"];
let node, shop, ann, bob;

const readRows = async () => (await node.counters("rows_read", "row_cache_hits")).reduce((a, b) => a + b);

/// Returns the fewest rows that `act` reads for any peer, because background work reads rows too.
async function rowsOf(act) {
  const counts = [];
  for (const peer of peers) {
    const before = await readRows();
    await act(peer);
    counts.push((await readRows()) - before);
  }
  return Math.min(...counts);
}

// Ann is in many groups, each with an unread message. Bob is in none.
before(async () => {
  node = await Node.start();
  const accounts = await node.accounts("ann", "bob", "cat", ...peers);
  [ann, bob] = [await Client.open(node, accounts[0]), await Client.open(node, accounts[1])];
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  const fill = async conv => {
    await shop.ask("conv.put", { conv, title: "Order", members: ["ann"] });
    await shop.send(conv, "Your order has shipped, and will arrive on Tuesday.");
  };
  for (let i = 0; i < GROUPS; i += 50) await Promise.all(Array.from({ length: 50 }, (_, j) => fill(`a:${i + j}`)));
  await until("Ann's whole list", async () => (await listAll({})).flat().length === GROUPS);
});
after(async () => {
  for (const client of [shop, ann, bob]) client?.terminate();
  await node?.remove();
});

/// Returns the pages of Ann's conversation list.
async function listAll(fields) {
  const pages = [];
  let after;
  do {
    const page = await ann.ask("conv.list", { ...fields, after });
    pages.push(page.conversations);
    after = page.next;
  } while (after);
  return pages;
}

test("a page has up to 1,000 important conversations, but only 100 of any", async () => {
  const pages = await listAll({ order: "recent", important: true, limit: 5000 });
  assert.equal(pages.length, 2);
  assert(pages[0].length <= 1000);
  assert.equal(new Set(pages.flat().map(row => row.conv)).size, GROUPS);
  for (const fields of [{ limit: 1000 }, { order: "recent", limit: 1000 }, { order: "recent", important: true }])
    assert.equal((await ann.ask("conv.list", fields)).conversations.length, 100);
});

test("starting or joining a conversation reads no more rows for a user with many conversations", async () => {
  const groupDm = (client, peer) =>
    client.ask("conv.create", { kind: "group", group_dm: true, members: ["cat", peer] });
  const group = (client, peer) => client.ask("conv.create", { kind: "group", members: [peer] });
  const actions = {
    "a new group direct message": groupDm,
    "an existing group direct message": groupDm,
    "a direct conversation": (client, peer) => client.ask("conv.create", { kind: "direct", members: [peer] }),
    "a group": group,
    "adding a member": async (client, peer) =>
      client.ask("conv.add", { conv: (await group(client, peer)).conv, members: ["cat"] }),
    "being added": client => group(client === ann ? bob : ann, client === ann ? "ann" : "bob"),
  };
  for (const [name, act] of Object.entries(actions)) {
    const [few, many] = [await rowsOf(peer => act(bob, peer)), await rowsOf(peer => act(ann, peer))];
    assert(many < few + GROUPS / 10, `${name}: ${few} rows with few conversations, ${many} with many`);
  }
});

test("one page has all blocked users, but only 100 by default", async () => {
  const users = Array.from({ length: 120 }, (_, i) => `pest${i}`);
  for (const user of users) {
    await shop.ask("user.put", { user });
    await shop.ask("block.add", { user, as: "bob" });
  }
  const { digest, ...page } = await bob.ask("block.list", { limit: 5000 });
  assert.deepEqual(page, { users: users.sort() });
  const known = { limit: 5000, known: digest };
  assert.deepEqual(await bob.ask("block.list", known), { users: [], digest, unchanged: true });
  await bob.ask("block.remove", { user: users[0] });
  assert.deepEqual((await bob.ask("block.list", known)).users, users.slice(1));
  assert.equal((await bob.ask("block.list", {})).users.length, 100);
});
