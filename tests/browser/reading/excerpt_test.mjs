// Tests excerpts (windows into older history) and reply counts when events arrive before a pending
// history page. Needs no browser.

import assert from "node:assert/strict";
import { it } from "node:test";

import { MessageLog } from "../../../web/client/message_log.js";
import { Store } from "../../../web/state/store.js";
import { connected, oneGroup, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function openAt(seq, count, options) {
  const { node, group } = oneGroup(count);
  const { client, timers } = await connected(node, options);
  const store = new Store(client);
  store.open("c", seq);
  await settled();
  return { node, group, timers, reading: store.reading };
}

it("an excerpt applies events that arrived before its last page", async () => {
  const {
    node,
    group,
    reading: { excerpt },
  } = await openAt(1, 70);
  node.intercept = ({ op, rid, after, limit }, socket) => {
    if (op !== "msg.history") return false;
    const ok = group.pageAfter(after, limit);
    node.tellEntry(group.erase("ben", 45));
    node.tellEntry(group.say("ben", "overtakes"));
    socket.say({ re: rid, ok });
    return true;
  };
  await excerpt.loadNewer();
  node.tellEntry(group.say("ben", "follows"));
  assert.ok(excerpt.bySeq.get(45).deleted);
  assert.deepEqual(
    excerpt.lines.slice(70).map(({ body }) => body.text),
    ["overtakes", "follows"],
  );
});

it("an excerpt drops messages at its far end, and loads them again", async () => {
  const {
    reading: { excerpt },
  } = await openAt(1, 1100);
  const extent = ({ lines }) => [lines[0].seq, lines.at(-1).seq, lines.length];
  while (excerpt.hasNewer) assert.ok(await excerpt.loadNewer());
  assert.deepEqual(extent(excerpt), [101, 1100, 1000]);
  while (excerpt.hasOlder) assert.ok(await excerpt.loadOlder());
  assert.deepEqual(extent(excerpt), [1, 1000, 1000]);
  assert.ok(excerpt.hasNewer);
});

for (const missed of [0, 400])
  it(`an excerpt shows a deletion that was missed with ${missed} messages`, async () => {
    const { node, group, timers, reading } = await openAt(5, 200, { longestHole: 100 });
    reading.takeTarget();
    for (let i = 0; i < missed; ++i) group.say("ben", "more");
    group.erase("ben", 5);
    await reconnect(node, timers);
    assert.ok(reading.excerpt.bySeq.get(5).deleted);
  });

it("the last of two jumps wins", async () => {
  const { reading } = await openAt(null, 200);
  reading.goTo(5);
  reading.goTo(199);
  await settled();
  assert.deepEqual([reading.excerpt, reading.takeTarget().seq], [null, 199]);
});

it("a reply counts once, whether or not a page has counted it", () => {
  for (const replies of [undefined, 1]) {
    const log = new MessageLog(1);
    log.offer({ seq: 2, reply_to: 1, thread: 1, reply_number: 1 });
    log.prepend({ from_seq: 1, to_seq: 1, messages: [{ seq: 1, replies }] });
    assert.equal(log.at(1).replies, 1);
  }
});
