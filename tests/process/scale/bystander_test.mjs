// Tests that events are routed only to nodes with subscribers. One of four nodes, the bystander,
// has no replica of any shard that the test uses. It must receive no events until a connection or a
// feed reader on it subscribes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey, backEnd, call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { readEvents } from "../lib/feed.mjs";
import { oneOfEachShard, shardOf } from "../lib/shards.mjs";
import { mint } from "../lib/token.mjs";
import { Wiretap } from "../lib/traffic/wiretap.mjs";
import { parallel, until } from "../lib/wait.mjs";

const NODES = 4;
const FOREIGN = 64 - (64 * 3) / NODES; // the number of shards that a given node holds no replica of
const LARGE = 101; // limits::small_group_members_max + 1
const TEXT = "nothing for bystanders";

let tap, cluster, bystander, others, key, service;
let probes; // an empty group chat in each shard that has no replica on the node `bystander`
let ann, bob; // connections on two of the other nodes
let guest; // a member of both groups, who is offline unless a test connects it
let direct, small, large;
let names = 0;

const isForeign = id => probes.some(conv => shardOf(conv) === shardOf(id));

/// Returns a new id in a shard that has no replica on the bystander node.
function foreignId(prefix, fits = () => true) {
  for (;;) {
    const id = `${prefix}${++names}`;
    if (isForeign(id) && fits(id)) return id;
  }
}

async function createUser(prefix, fits) {
  const user = foreignId(prefix, fits);
  await service("PUT", `users/${user}`, { restricted: false });
  return user;
}

async function createGroup(members) {
  const conv = foreignId("a:group");
  await service("PUT", `conversations/${conv}`, { members });
  return conv;
}

const open = (node, user) => Client.open(node, mint(node, user));
const readAtBystander = conv => backEnd(bystander, key)("GET", `conversations/${conv}/messages`);
const framesReceived = async () => (await bystander.counters("link_frames_received"))[0];

/// Starts the cluster with a recording proxy in front of the first node. The node with the higher
/// number always dials, so all cluster links of the first node pass through the proxy.
async function startCluster() {
  tap = await Wiretap.start();
  cluster = new Cluster();
  const args = ["--discovery-seed", tap.address];
  bystander = await cluster.launch({ begins: true, links: tap.target, args: ["--cluster-advertise", tap.address] });
  for (let i = 1; i < NODES; ++i) await cluster.launch({ args });
  await cluster.ready();
  others = cluster.others(bystander);
  assert(others.every(node => node.number > bystander.number));
  await cluster.leadersPlaced();
}

/// Finds the shards without a replica on the bystander node. A node serves a history read locally
/// only if it has a replica.
async function findProbes() {
  const convs = new Set(oneOfEachShard("a:probe"));
  await parallel([...convs], 8, conv => service("PUT", `conversations/${conv}`, {}));
  const readHere = async () => (await bystander.counters("histories_read_here"))[0];
  await until(
    () => `${FOREIGN} shards without a replica, not ${convs.size}`,
    async () => {
      let count = await readHere();
      for (const conv of convs) {
        await call(bystander, key, "GET", `conversations/${conv}/messages`);
        const earlier = count;
        count = await readHere();
        if (count > earlier) convs.delete(conv);
      }
      return convs.size === FOREIGN;
    },
  );
  return [...convs];
}

before(async () => {
  await startCluster();
  key = await addKey(others[0], "shop");
  service = backEnd(others[0], key);
  probes = await findProbes();
  ann = await open(others[1], await createUser("ann"));
  bob = await open(others[2], await createUser("bob", user => isForeign(`d:${ann.user}:${user}`)));
  guest = await createUser("guest");
  const members = [ann.user, bob.user, guest];
  const offline = await parallel(Array(LARGE - members.length).fill(), 8, () => createUser("member"));
  small = await createGroup(members);
  large = await createGroup([...members, ...offline]);
  ({ conv: direct } = await ann.ask("conv.create", { kind: "direct", members: [bob.user] }));
  await ann.send(direct, TEXT);
  // Wait for Ann's conversation list, which is updated asynchronously and determines who receives her presence.
  await until("all conversations in Ann's list", async () => (await ann.ask("conv.list")).conversations.length === 3);
});
after(async () => {
  for (const client of [ann, bob]) client?.terminate();
  await cluster?.remove().finally(() => tap.stop());
});

/// Runs `action`, and waits until `listener` gets a new event with these fields.
async function hear(listener, fields, action) {
  listener.events.length = 0;
  await action();
  await listener.event(JSON.stringify(fields), event =>
    Object.entries(fields).every(([name, value]) => event[name] === value),
  );
}

let status = "online";

/// Changes Ann's status, and waits for `listener` to get an event `ev` with it.
async function changeStatus(listener, ev = "presence") {
  status = status === "busy" ? "away" : "busy";
  listener.events.length = 0;
  await ann.ask("presence.set", { status });
  await listener.event(
    `${ev}: ${status}`,
    event => event.ev === ev && (event.presence ?? [event]).some(row => row.user === ann.user && row.status === status),
  );
}

/// A user whom Bob watches comes online, logs out, and goes offline.
async function revokeSession() {
  const account = mint(bystander, await createUser("visitor"));
  const presence = { ev: "presence", user: account.user };
  await bob.ask("presence.watch", { users: [account.user] });
  let visitor;
  await hear(bob, { ...presence, status: "online" }, async () => (visitor = await Client.open(others[1], account)));
  await hear(bob, { ...presence, status: "offline" }, () =>
    backEnd(others[0], account.token)("POST", "logout", { everywhere: true }),
  );
  assert.equal((await visitor.end()).code, 4101);
  await bob.ask("presence.unwatch");
}

/// Generates every kind of event (messages, receipts, typing and so on) on the nodes other than `bystander`.
async function chat() {
  for (const conv of [direct, small, large]) {
    let seq;
    await hear(bob, { ev: "message", conv }, async () => ({ seq } = await ann.send(conv, TEXT)));
    if (conv === large) continue; // large groups send no receipt events and few typing events
    await hear(ann, { ev: "mark", conv, read: seq }, () => bob.ask("mark.read", { conv, seq }));
    if (conv === small) await bob.ask("presence.watch", { conv });
    await hear(bob, { ev: "typing", conv }, () => ann.ask("typing", { conv, on: true }));
  }
  await changeStatus(bob);
  await revokeSession();
  // Read from the shard leaders to flush pending events: node-to-node connections preserve order, so
  // any events arrive before these responses.
  await parallel(probes, 4, readAtBystander);
}

/// Repeats `chat` until the bystander node receives nothing during a whole run. This may take
/// several runs, because events are briefly broadcast to all nodes after an election.
async function expectSilence() {
  let seen;
  await until(
    () => `a bystander that receives nothing, but it got ${seen}`,
    async () => {
      tap.take();
      await chat();
      const found = tap.take().match(new RegExp(`"ev":"[a-z._]+"|${TEXT}`, "g"));
      seen = [...new Set(found)].join(", ");
      return !found;
    },
    { ms: 30000 },
  );
  // Also check the node's counter of received frames, because session revocations contain no text that
  // the recording proxy could match.
  await until(
    () => `a bystander that counts no frame, but it counted ${seen}`,
    async () => {
      const earlier = await framesReceived();
      await chat();
      seen = (await framesReceived()) - earlier;
      return seen === 0;
    },
    { ms: 30000 },
  );
}

test("a bystander receives no message, receipt, typing, presence or revocation", expectSilence);

test("a message that is sent right after the response to hello arrives as a frame", async () => {
  // Use new users, because a node may stay subscribed to a user who has just disconnected.
  for (let i = 0; i < 10; ++i) {
    const user = await createUser("newcomer");
    const conv = i % 2 ? await createGroup([ann.user, user]) : large;
    if (conv === large) await service("PUT", `conversations/${conv}/members/${user}`);
    // Wait until the group is in the user's conversation list. A new connection subscribes only to the large groups in
    // that list.
    await until(
      "the group in the user's list",
      async () => (await backEnd(others[0], mint(bystander, user).token)("GET", "sync")).conversations.length === 1,
    );
    await ann.send(conv, "before the session");
    tap.take();
    const newcomer = await open(bystander, user);
    const { seq } = await ann.send(conv, TEXT);
    await newcomer.event(`message ${seq} of ${conv}`, event => event.conv === conv && event.seq === seq);
    assert(tap.take().includes(TEXT), "the wiretap sees no frames");
    await newcomer.close();
  }
});

test("a connection on the node receives the presence of a watched user", async () => {
  const outsider = await open(bystander, await createUser("stranger"));
  await outsider.ask("presence.watch", { users: [ann.user] });
  await changeStatus(outsider);
  await outsider.close();
});

test("a connection on the node receives the events of a watched large group", async () => {
  const user = await createUser("member");
  await service("PUT", `conversations/${large}/members/${user}`);
  const member = await open(bystander, user);
  await member.ask("presence.watch", { conv: large });
  await changeStatus(member, "presence.batch");
  await hear(member, { ev: "typing" }, () => ann.ask("typing", { conv: large, on: true }));
  await member.close();
});

test("a revocation closes a connection on the node", async () => {
  const account = mint(bystander, await createUser("visitor"));
  const visitor = await Client.open(bystander, account);
  await backEnd(others[0], account.token)("POST", "logout", { everywhere: true });
  assert.equal((await visitor.end()).code, 4101);
});

test("after its last connection has closed, the node receives nothing again", async () => {
  const client = await open(bystander, guest);
  await hear(client, { ev: "message", conv: small }, () => ann.send(small, TEXT));
  await client.close();
  await expectSilence();
  assert((await framesReceived()) > 0, "the counter misses frames");
});

/// Long-polls the feed on the bystander node for an event of this type. Repeats `action` until the
/// response arrives, because the test cannot detect when the poll has started.
async function awaitInFeed(type, action) {
  const {
    body: { next },
  } = await readEvents(bystander, key);
  let reply;
  const reading = readEvents(bystander, key, { after: next, types: type, wait_s: 30 }).then(page => (reply = page));
  // The timeout must be below 30 s, after which the long poll would return the event even without a
  // wake-up.
  await until(
    `${type} in the feed`,
    async () => {
      if (!reply) await action();
      return reply;
    },
    { ms: 20000, pause: 200 },
  ).finally(() => reading);
  assert.equal(reply.body.events?.[0]?.ev, type, JSON.stringify(reply));
}

test("a feed reader that waits on the node receives stored and live events", async () => {
  // Send nothing on the first attempt, so that the long poll finds no stored event and has to wait.
  let tries = 0;
  await awaitInFeed("message", () => tries++ > 0 && ann.send(direct, TEXT));
  await awaitInFeed("typing", () => ann.ask("typing", { conv: direct, on: true }));
  await awaitInFeed("mark", async () =>
    bob.ask("mark.read", { conv: direct, seq: (await ann.send(direct, TEXT)).seq }),
  );
  await awaitInFeed("presence", () => changeStatus(bob));
});
