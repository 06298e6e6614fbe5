// Tests that a reconnecting client receives everything that it missed.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Log, readAll } from "../lib/log.mjs";
import { Node } from "../lib/node.mjs";
import { parallel, until } from "../lib/wait.mjs";

let node, ann, bob, a;
let first, second; // conversations
let head; // the latest seq of `first`

before(async () => {
  node = await Node.start();
  [ann, bob] = await node.accounts("ann", "bob");
  a = await Client.open(node, ann);
  ({ conv: first } = await a.ask("conv.create", { kind: "direct", members: ["bob"] }));
});
after(() => node?.remove());

/// Calls sync until there is nothing more. Returns the rows of all pages, and
/// updates `since`.
async function syncAll(client, since, addTo) {
  const rows = [];
  for (let more = true; more; ) {
    const page = await client.ask("sync", { since });
    for (const row of page.conversations) {
      rows.push(row);
      addTo?.(row);
      const last = row.messages.at(-1)?.seq ?? row.head;
      since[row.conv] = Math.max(since[row.conv] ?? 0, last);
    }
    more = page.more;
    assert(!more || page.conversations.length > 0, "an empty page with more");
  }
  return rows;
}

test("sync has no rows if nothing is new", async () => {
  const { seq } = await a.send(first, "one");
  const page = await a.ask("sync", { since: { [first]: seq } });
  assert.deepEqual(page, { conversations: [], more: false, cursor: page.cursor });
});

test("sync returns a whole gap, and conversations that were created meanwhile", async () => {
  await a.sendMany(first, 120, i => `while away ${i}`);
  ({ conv: second } = await a.ask("conv.create", { kind: "group", members: ["bob"], title: "new" }));
  for (let i = 0; i < 3; ++i) await a.send(second, `new ${i}`);
  const b = await Client.open(node, bob);
  const page = await b.ask("sync", { since: { [first]: 1 } });
  const [gap, fresh] = [first, second].map(conv => page.conversations.find(row => row.conv === conv));
  assert.equal(page.conversations.length, 2);
  assert.deepEqual(
    gap.messages.map(m => m.seq),
    Array.from({ length: 120 }, (_, i) => i + 2),
  );
  assert.equal(gap.complete, true);
  assert.equal(gap.head, 121);
  assert.equal(gap.read, 0);
  assert.equal(gap.unread, 121);
  assert.deepEqual(
    fresh.messages.map(m => m.seq),
    [1, 2, 3],
  );
  assert.equal(fresh.complete, true);
  assert.equal(fresh.title, "new");
  await b.close();
});

test("sync returns only the newest messages of a long unknown conversation", async () => {
  const b = await Client.open(node, bob);
  const page = await b.ask("sync", { since: {} });
  const row = page.conversations.find(x => x.conv === first);
  assert.equal(row.complete, false);
  assert(row.messages.length <= 50);
  assert.equal(row.messages.at(-1).seq, row.head);
  const log = new Log(first);
  log.addAll(row.messages);
  log.addAll((await readAll(b, first)).inOrder());
  assert.equal(log.contiguous, row.head);
  await b.close();
});

test("a gap larger than a page comes in several pages", async () => {
  await a.sendMany(first, 700, i => `many ${i}`);
  const b = await Client.open(node, bob);
  const log = new Log(first);
  const rows = await syncAll(b, { [first]: 0, [second]: 3 }, row => log.addAll(row.messages));
  assert(rows.length > 1, "one page had it all");
  assert.equal(rows.at(-1).complete, true);
  assert.equal(log.contiguous, 821);
  log.check();
  await b.close();
});

test("a reader that is cut off again and again misses nothing", async () => {
  const base = 821;
  let sent = 0;
  let cuts = 0;
  const isDone = () => sent >= 600 && cuts > 3;
  const log = new Log(first);
  const since = { [first]: base, [second]: 3 };
  let sending = true;
  const sender = (async () => {
    for (; !isDone(); sent += 4) await Promise.all([0, 1, 2, 3].map(k => a.send(first, `fire ${sent + k}`)));
    sending = false;
  })();
  const next = () => {
    let seq = base;
    while (log.at(seq + 1)) ++seq;
    return seq;
  };
  const take = messages => {
    for (const m of messages) log.add(m);
  };
  while (sending || next() < base + sent) {
    since[first] = next();
    const b = await Client.open(node, bob);
    await syncAll(b, since, row => {
      assert.equal(row.conv, first);
      take(row.messages);
    });
    // Messages after hello come as events. Together, sync and events must have
    // no gap.
    const soon = next() + 20;
    await until(
      "some messages",
      () => {
        take(b.messages(first));
        return next() >= soon || (!sending && next() >= base + sent);
      },
      { pause: 1 },
    );
    b.terminate();
    ++cuts;
  }
  await sender;
  head = base + sent;
  for (let seq = base + 1; seq <= head; ++seq) assert(log.at(seq), `seq ${seq} is missing`);
});

describe("with more conversations than `since` can name", () => {
  const count = 1800;
  let z;
  let convs;

  /// Pages through `sync` as a client must: each request lists as many known conversations after
  /// `after` as the protocol allows.
  async function run(known) {
    const rows = [];
    for (let after = ""; after !== undefined; ) {
      const since = Object.fromEntries(
        Object.entries(known)
          .filter(([conv]) => conv > after)
          .sort()
          .slice(0, 1000),
      );
      const page = await z.ask("sync", after ? { since, after } : { since });
      assert.equal(page.more, page.next !== undefined);
      assert(!page.next || page.next > after, "the pages do not go on");
      rows.push(...page.conversations);
      after = page.next;
    }
    const ids = rows.map(row => row.conv);
    assert.deepEqual(ids, ids.toSorted(), "rows out of order");
    assert.equal(new Set(ids).size, ids.length, "a row came twice");
    return rows;
  }

  before(async () => {
    const [zoe] = await node.accounts("zoe");
    z = await Client.open(node, zoe);
    convs = await parallel(Array(count).fill(), 200, async () => {
      const { conv } = await z.ask("conv.create", { kind: "group", members: [] });
      await z.send(conv, "one");
      return conv;
    });
    convs.sort();
  });
  after(() => z?.close());

  test("a client without any data gets each conversation once", async () => {
    const rows = await run({});
    assert.deepEqual(
      rows.map(row => row.conv),
      convs,
    );
    for (const row of rows) {
      assert.deepEqual(
        row.messages.map(m => m.seq),
        [1],
      );
      assert.equal(row.complete, true);
    }
  });

  test("a client with all data gets only what is new", async () => {
    const lively = convs.filter((_, i) => i % 3 === 0);
    await parallel(lively, 200, conv => z.send(conv, "two"));
    const rows = await run(Object.fromEntries(convs.map(conv => [conv, 1])));
    const fresh = new Map(rows.map(row => [row.conv, row]));
    for (const conv of lively) assert.equal(fresh.get(conv)?.messages.at(-1).seq, 2);
  });

  test("an old position in the list can be used again", async () => {
    const page = await z.ask("sync", { since: {}, after: convs.at(-3) });
    assert.deepEqual(
      page.conversations.map(row => row.conv),
      convs.slice(-2),
    );
    assert.equal(page.more, false);
    assert.equal(await z.rejection("sync", { after: 7 }), "bad_request");
  });
});

test("after a kill, sync returns what was acknowledged before it", async () => {
  const { seq } = await a.send(second, "last words");
  await node.kill();
  await node.up();
  const b = await Client.open(node, bob);
  const page = await b.ask("sync", { since: { [first]: head, [second]: 3 } });
  assert.deepEqual(
    page.conversations.map(row => row.conv),
    [second],
  );
  assert.deepEqual(
    page.conversations[0].messages.map(m => m.seq),
    [seq],
  );
  await b.close();
});
