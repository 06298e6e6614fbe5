// Tests the lists of a user with many conversations: they stay right through random changes, and cost what changed.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { laterTimestamp, parallel, until } from "../lib/wait.mjs";

const GROUPS = 1500;
const convs = Array.from({ length: GROUPS }, (_, i) => `a:${i}`);
const random = new Random();
let cluster, shop, ann;

const forAnn = (op, fields) => shop.ask(op, { ...fields, as: "ann" });
const say = (conv, fields) => shop.send(conv, "Hello", { as: "bob", ...fields });

async function readAll(op, list, fields, cursor = "after") {
  const rows = [];
  for (let next; ; ) {
    const page = await ann.ask(op, { ...fields, [cursor]: next });
    rows.push(...page[list]);
    next = page.next;
    if (!next) return rows;
  }
}

async function readRows() {
  const counts = await Promise.all(cluster.nodes.map(node => node.counters("rows_read", "row_cache_hits")));
  return counts.flat().reduce((a, b) => a + b);
}

before(async () => {
  cluster = await Cluster.start(3, { args: ["--commands-per-second", "0", "--user-commands-per-second", "0"] });
  await cluster.leadersPlaced();
  const [node] = cluster.nodes;
  const [account] = await node.accounts("ann", "bob");
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  await parallel(convs, 64, async conv => {
    await shop.ask("conv.put", { conv, members: ["ann", "bob"] });
    const { seq } = await shop.send(conv, "A question", { as: "ann" });
    await say(conv, { reply_to: seq, thread_only: true, mentions: ["ann"] });
  });
  ann = await Client.open(node, account);
  await until("Ann's whole list", async () => (await readAll("conv.list", "conversations")).length === GROUPS);
});
after(async () => {
  for (const client of [shop, ann]) client?.terminate();
  await cluster?.remove();
});

test("a repeated request reads rows only for what it returns, and for what has changed", async () => {
  const { cursor } = await ann.ask("conv.list", { order: "recent" });
  for (const [op, fields] of [
    ["conv.list", { order: "recent", limit: 20 }],
    ["conv.list", { order: "recent", important: true, limit: 20 }],
    ["mention.list", {}],
    ["thread.list", {}],
    ["sync", { cursor }],
    ["msg.search", { text: "absent" }],
  ]) {
    let [rows, joins] = [0, 0];
    // Background work reads rows too, so one quiet attempt suffices.
    await until(
      `${op} to read few rows`,
      async () => {
        await ann.ask(op, fields);
        await say(random.pick(convs));
        const conv = `a:new-${op}-${++joins}`;
        await shop.ask("conv.put", { conv, members: ["ann"] });
        await until("the new conversation", () => ann.events.some(event => event.conv === conv));
        const before = await readRows();
        await ann.ask(op, fields);
        rows = (await readRows()) - before;
        await shop.ask("conv.delete", { conv });
        return rows < GROUPS / 2;
      },
      { ms: 20_000 },
    ).catch(error => assert.fail(`${error.message}: ${rows} rows`));
  }
});

test("a page of one conversation's threads or mentions reads that conversation once", async () => {
  const [conv, count] = ["a:threads", 20];
  await shop.ask("conv.put", { conv, members: ["ann", "bob"] });
  for (let i = 0; i < count; ++i) {
    const { seq } = await shop.send(conv, "A question", { as: "ann" });
    await say(conv, { reply_to: seq, thread_only: true, mentions: ["ann"] });
  }
  await until("the new conversation", () => ann.events.some(event => event.conv === conv));
  for (const [op, max] of [
    ["thread.list", 20],
    ["mention.list", 13],
  ]) {
    let rows;
    await until(
      () => `${op} to read at most ${max} rows per item, but it read ${rows / count}`,
      async () => {
        const before = await readRows();
        await ann.ask(op, { limit: count });
        rows = (await readRows()) - before;
        return rows <= max * count;
      },
      { ms: 20_000 },
    );
  }
  await shop.ask("conv.delete", { conv });
  await until("the removal", () => ann.events.some(event => event.ev === "conv.removed" && event.conv === conv));
});

test("the lists follow random changes", async t => {
  t.diagnostic(`seed ${random.seed}`);
  const idsOf = rows => rows.map(({ conv }) => conv);
  const mentionOf = ({ conv, seq }) => `${conv} ${seq}`;
  const readMentions = async () => (await readAll("mention.list", "messages", { limit: 100 }, "before")).map(mentionOf);
  let mentions = await readMentions();
  assert.equal(new Set(mentions).size, GROUPS);
  let { cursor } = await ann.ask("conv.list", { order: "recent" });
  const members = new Set(convs);
  for (let round = 0; round < 12; ++round) {
    const [mentioned, replied, left] = new Set(Array.from({ length: 9 }, () => random.pick([...members])));
    await forAnn("conv.leave", { conv: left });
    members.delete(left);
    await until("the removal", () => ann.events.some(({ ev, conv }) => ev === "conv.removed" && conv === left));
    const [conv, seq] = mentions.find(one => ![left, mentioned, replied].includes(one.split(" ")[0])).split(" ");
    await shop.ask("msg.delete", { conv, seq: Number(seq), as: "bob" });
    const reply = await say(replied, { reply_to: 1, thread_only: true });
    await laterTimestamp();
    const sent = await say(mentioned, { mentions: ["ann"] });
    mentions = [`${mentioned} ${sent.seq}`, `${replied} ${reply.seq}`, ...mentions].filter(
      one => one !== `${conv} ${seq}` && !one.startsWith(`${left} `),
    );

    const limit = 1 + random.below(30);
    assert.deepEqual((await ann.ask("mention.list", { limit })).messages.map(mentionOf), mentions.slice(0, limit));
    assert.equal((await ann.ask("thread.list", { limit })).threads[0].conv, replied);
    const recent = await ann.ask("conv.list", { order: "recent", limit: 2 });
    assert.deepEqual(idsOf(recent.conversations), [mentioned, replied]);
    const page = await ann.ask("sync", { cursor });
    assert.deepEqual(idsOf(page.conversations), [mentioned, replied, conv].sort());
    assert(page.gone.includes(left));
    cursor = page.cursor;
  }
  assert.deepEqual(await readMentions(), mentions);
  const threads = await readAll("thread.list", "threads", { limit: 100 }, "before");
  assert.deepEqual(idsOf(threads).sort(), [...members].sort());
  assert.deepEqual(idsOf(await readAll("conv.list", "conversations", { order: "recent" })).sort(), [...members].sort());
});
