// Tests a group of 5,000 members on one node. Creating and joining the group must be fast and use
// little memory. All online members must receive its messages, and subscribers must receive its
// presence events.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Crowd } from "../lib/traffic/crowd.mjs";
import { Node } from "../lib/node.mjs";
import { parallel, rest } from "../lib/wait.mjs";

const SIZE = 5000;
const CREATED = 2500; // members in conv.create; the others come later
const JOINING = 200; // members who join by themselves; the others are added
const ADDED = 100; // members in one conv.add: limits::member_change_max
const ONLINE = 300; // connected members
const MESSAGES = 50;
const BATCH = 1000; // ms, limits::presence_batch_time
const MEMORY = 150 << 20; // total limit, mostly for sanitizer overhead

const crowd = new Crowd();
const names = Array.from({ length: SIZE }, (_, i) => `m${String(i).padStart(4, "0")}`);

let node, clients, conv, was;

async function timed(what, work) {
  const begin = performance.now();
  const result = await work();
  console.log(`${what}: ${(performance.now() - begin).toFixed(0)} ms; RSS ${(node.rss() / 1048576).toFixed(0)} MiB`);
  return result;
}

/// Waits until the clients in `who` have received the conversation event with this seq.
const heard = (seq, who = clients) =>
  Promise.all(who.map(c => c.event(`${seq}`, e => e.conv === conv && e.seq === seq)));

before(async () => {
  node = await Node.start({ args: crowd.args });
  await timed(`${SIZE} users`, () => crowd.create(node, names));
  // Pick the online users evenly from all members, to include both initial and later members.
  const every = SIZE / ONLINE;
  clients = await timed(`${ONLINE} sessions`, () =>
    parallel(
      Array.from({ length: ONLINE }, (_, i) => names[Math.floor(i * every)]),
      20,
      user => Client.open(node, crowd.account(user)),
    ),
  );
  was = node.rss();
});
after(async () => {
  await node?.remove();
  crowd.remove();
});

test("the group is created, and members are added or join", async () => {
  const [owner] = clients;
  ({ conv } = await timed(`conv.create with ${CREATED}`, () =>
    owner.ask("conv.create", { kind: "group", open: true, members: names.slice(0, CREATED) }),
  ));
  const added = names.slice(CREATED, SIZE - JOINING);
  await timed(`conv.add of ${added.length}, ${ADDED} at a time`, async () => {
    for (let i = 0; i < added.length; i += ADDED)
      await owner.ask("conv.add", { conv, members: added.slice(i, i + ADDED) });
  });
  await timed(`conv.join by ${JOINING}`, () =>
    parallel(names.slice(-JOINING), 10, async user => {
      const one = clients.find(c => c.user === user) ?? (await Client.open(node, crowd.account(user)));
      await one.ask("conv.join", { conv });
      if (!clients.includes(one)) one.terminate();
    }),
  );
  const { members, head } = await owner.ask("conv.info", { conv });
  assert.equal(members, SIZE);
  assert.equal(head, 0, "a large group gets no notices of joins");
  await Promise.all(clients.map(c => c.event("the group", e => e.ev === "conv.added")));
});

test("every member who is online gets every message in order", async () => {
  for (const c of clients) c.events.length = 0;
  await timed(`${MESSAGES} messages to ${ONLINE} of ${SIZE}`, async () => {
    const acks = await parallel(Array(MESSAGES).fill(), 10, (_, i) =>
      clients[(i * 7) % ONLINE].send(conv, `number ${i}`),
    );
    await heard(Math.max(...acks.map(({ seq }) => seq)));
  });
  for (const c of clients) {
    const seqs = c.messages(conv).map(({ seq }) => seq);
    assert.equal(seqs.length, MESSAGES);
    assert(seqs.every((seq, i) => i === 0 || seq === seqs[i - 1] + 1));
  }
});

test("members who watch the group get its presence in batches", async () => {
  const [ann, bob, ...others] = clients;
  for (const c of clients) c.events.length = 0;
  await ann.ask("presence.watch", { conv });
  const batches = () => ann.events.filter(e => e.ev === "presence.batch");
  const busy = others.slice(0, 50);
  const begin = performance.now();
  for (const status of ["away", "busy"]) await parallel(busy, 10, c => c.ask("presence.set", { status }));
  const newest = () =>
    new Map(
      batches()
        .flatMap(({ presence }) => presence)
        .map(({ user, status }) => [user, status]),
    );
  await ann.when("all who are busy", () => busy.every(c => newest().get(c.user) === "busy"));
  const most = (performance.now() - begin) / BATCH;
  assert(batches().length <= most, `${batches().length} in ${most} s`);
  assert(!bob.events.some(e => e.ev.startsWith("presence")));
  await ann.ask("presence.unwatch", { conv });
  ann.events.length = 0;
  await busy[0].ask("presence.set", { status: "online" });
  await rest(1.5 * BATCH);
  assert.deepEqual(batches(), []);
});

test("a member who leaves gets no more events of the group", async () => {
  const [ann, bob, cat] = clients;
  await bob.ask("presence.watch", { conv });
  await bob.ask("conv.leave", { conv });
  await bob.event("the end", e => e.ev === "conv.removed");
  bob.events.length = 0;
  assert.equal(await bob.rejection("presence.watch", { conv }), "conv_not_found");
  await cat.ask("presence.set", { status: "away" });
  const { seq } = await ann.send(conv, "without Bob");
  await heard(seq, [ann, cat]);
  await rest(1.5 * BATCH);
  assert.deepEqual(
    bob.events.filter(e => e.ev !== "conv.removed"),
    [],
  );
});

test("a search finds members beyond the first 5,000, and nobody else", async () => {
  const [ann] = clients;
  await crowd.create(node, ["zed", "zoe", "zola"]);
  await ann.ask("conv.add", { conv, members: ["zed", "zola"] });
  const { profiles } = await ann.ask("user.search", { conv, text: "zo" });
  const { members } = await ann.ask("conv.members", { conv, users: ["zola", "zoe"] });
  assert.deepEqual(
    [...profiles, ...members].map(({ user }) => user),
    ["zola", "zola"],
  );
});

test("the group uses little memory", () => {
  const more = node.rss() - was;
  console.log(`${(more / 1048576).toFixed(0)} MiB more than with ${ONLINE} sessions and no group`);
  assert(more < MEMORY);
});
