// Tests that the SDK eventually converges on the server's data, despite random faults.

import assert from "node:assert/strict";
import { it } from "node:test";

import { connected, LONG_MS, MemoryStorage } from "../support/client.mjs";
import { FakeNode } from "../support/fake_node.mjs";

const ROUNDS = 120;
const STEPS = 60;
const USERS = ["anna", "ben", "clara"];

/** A small random generator with a seed, so that a failure can be repeated. */
function chance(seed) {
  let state = (seed * 2654435761) | 0;
  return below => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) | 0;
    return (state >>> 8) % below;
  };
}

/** Performs a random user action, such as a send, an edit, a deletion or a reaction. */
function act(group, pick) {
  const from = USERS[pick(USERS.length)];
  const messages = group.lines().filter(({ ev, deleted }) => ev === undefined && deleted === undefined);
  const target = messages[pick(messages.length || 1)]?.seq;
  switch (target === undefined ? 0 : pick(10)) {
    case 1:
      return group.edit(from, target, `edit ${pick(1000)}`);
    case 2:
      return group.erase(from, target);
    case 3:
    case 4:
      return group.react(from, target, "👍", pick(3) > 0);
    case 5:
      return group.add("ben", [`u${pick(1000)}`]);
    case 6:
      return group.update("ben", { title: `title ${pick(1000)}` });
    case 7:
      return group.pin(from, target, pick(2) > 0);
    default:
      return group.say(from, `text ${pick(1000)}`);
  }
}

/** Injects a random fault: drops the connection, or loses, delays or reorders events. */
async function meddle({ node, client, timers, waiting, pick }) {
  switch (pick(7)) {
    case 0:
      return node.drop();
    case 1:
      return timers.advance(pick(3000));
    case 2:
      return void client.loadOlder("c", 1 + pick(30)).catch(() => {});
    case 3:
      return void waiting.splice(pick(waiting.length + 1), 1);
    case 4:
      return void waiting.sort(() => pick(3) - 1);
    default:
      return waiting.splice(0).forEach(e => node.tellEntry(e));
  }
}

it("a client converges on its node's data", async () => {
  for (let seed = 1; seed <= ROUNDS; ++seed) {
    const pick = chance(seed);
    const node = new FakeNode();
    const group = node.addConversation("c", pick(40), { kind: "group" });
    USERS.forEach(user => group.users.set(user, "owner"));
    const storage = new MemoryStorage();
    let { client, timers } = await connected(node, { storage });
    const waiting = [];
    for (let step = 0; step < STEPS; ++step) {
      waiting.push(act(group, pick));
      if (seed % 3 === 0 && pick(20) === 0)
        // Simulate message retention: a random number of the oldest messages expire.
        group.row.first_seq += pick(group.log.length + 2 - group.row.first_seq);
      await meddle({ node, client, timers, waiting, pick });
      if (seed % 2 === 0 && pick(10) === 0) {
        // The web client crashes and restarts from its cache.
        node.drop();
        ({ client, timers } = await connected(node, { storage }));
      }
    }
    node.tell({ ev: "heads", heads: { c: group.log.length } });
    if (group.row.first_seq > 1) node.tell({ ev: "resync", within_ms: 0 });
    await timers.advance(LONG_MS);
    const one = client.conversations.get("c");
    while (one.log.hasOlder) await client.loadOlder("c");
    assert.deepEqual(one.log.lines.map(plain), group.lines().map(plain), `seed ${seed}`);
    assert.equal(one.title, group.row.title, `seed ${seed}`);
    assert.equal(one.members, group.users.size, `seed ${seed}`);
    assert.deepEqual(one.last?.body, group.last().last?.body);
  }
});

/** Converts a conversation event to the form that `msg.history` returns, in which a message has no `ev` field. */
function plain({ ev, ...line }) {
  return JSON.parse(JSON.stringify(ev === "message" ? line : { ev, ...line }));
}
