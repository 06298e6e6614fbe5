// Simulates random activity by users with several devices, notification levels and threads, while a
// node dies. Every message that should notify a user must be either read or pushed, and no muted
// message may be pushed. CAUCUS_TEST_HOURS makes the run longer.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { attentionOf } from "../../../clients/javascript/client/attention.js";
import { call } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { mint } from "../lib/token.mjs";
import { Random } from "../lib/traffic/random.mjs";
import { until } from "../lib/wait.mjs";
import { Model } from "./attention_model.mjs";

const hours = Number(process.env.CAUCUS_TEST_HOURS ?? 5);
const users = ["ann", "bob", "cat", "dan", "eve", "fay"];
const random = new Random();
const model = new Model(new Map(), new Map([["bob", "fay"]]));
/// user -> {sessions, active, isBusy, heldFrom}. Notifications for messages from the index
/// `heldFrom` on must be deferred.
const members = new Map();
let cluster, node, receiver;

const pushesTo = device => receiver.taken(device).filter(({ type }) => type === "message");
const devicesOf = user => [`${user}-phone`, `${user}-hook`];

const ask = (user, op, fields) =>
  until(`${op} to succeed`, async () => {
    const { body } = await call(node, mint(node, user).token, "POST", "commands", { op, ...fields });
    assert(body.ok || body.err.retry, `${op}: ${JSON.stringify(body)}`);
    return body.ok;
  });

before(async () => {
  receiver = await Receiver.start();
  cluster = await Cluster.start(3, { args: ["--push-private"] });
  [node] = cluster.nodes;
  for (const user of users) {
    await node.register(user);
    await ask(user, "push.register", { ...receiver.browser(`${user}-phone`), clears: true });
    await ask(user, "push.register", receiver.webhook(`${user}-hook`));
    const sessions = await Promise.all(
      cluster.nodes.slice(0, 2).map(one => Client.open(one, mint(one, user), { active: false })),
    );
    members.set(user, { sessions, active: new Set(), isBusy: false, heldFrom: Infinity });
  }
  for (const members of [users, users, users.slice(1), users.slice(0, 4), ["ann", "bob"], ["cat", "eve"]]) {
    const { conv } = await ask(members[0], "conv.create", {
      kind: members.length > 2 ? "group" : "direct",
      members: members.slice(1),
    });
    model.members.set(conv, members);
    await actions.send(members[0], conv);
  }
  await ask("bob", "block.add", { user: "fay" });
});
after(async () => {
  await cluster?.remove();
  await receiver?.stop();
});

const recent = (conv, fits = () => true) =>
  random.pick(
    model
      .within(conv)
      .filter(one => !one.isDeleted && fits(one))
      .slice(-4),
  );
const headOf = async (user, conv) => (await ask(user, "conv.info", { conv })).head;

const actions = {
  async send(from, conv, replyTo) {
    const text = `text ${model.messages.length}`;
    const mentions = random.chance(0.3) ? [random.pick(model.members.get(conv))] : [];
    const threadOnly = replyTo !== undefined && random.chance(0.7);
    const all =
      !threadOnly && conv.startsWith("g:") && random.chance(0.15) ? random.pick(["here", "everyone"]) : undefined;
    const isOpen = random.chance(0.1) && !recent(conv, one => one.isOpen);
    const { seq } = await ask(from, "msg.send", {
      conv,
      cid: `c${model.messages.length}`,
      body: { text },
      mentions,
      mentions_all: all,
      reply_to: replyTo?.seq,
      thread_only: threadOnly,
      stream: isOpen,
    });
    model.add({ conv, seq, from, text, mentions, all, replyTo, threadOnly, isOpen });
  },
  reply: (user, conv) => actions.send(user, conv, recent(conv)),
  async close(_, conv) {
    const message = recent(conv, one => one.isOpen);
    if (!message) return;
    await ask(message.from, "msg.close", { conv, seq: message.seq });
    message.isOpen = false;
    model.renew(message, await headOf(message.from, conv));
  },
  async addMention(user, conv) {
    const message = recent(
      conv,
      one => one.replyTo && !one.threadOnly && !one.isOpen && model.reasonOf(one, user, "all") === "message",
    );
    if (!message) return;
    message.mentions = [...message.mentions, user];
    message.root.participants.add(user);
    await ask(message.from, "msg.edit", {
      conv,
      seq: message.seq,
      body: { text: message.text, user },
      mentions: message.mentions,
    });
    model.renew(message, await headOf(user, conv), [user]);
  },
  async remove(_, conv) {
    const message = recent(conv);
    if (!message) return;
    await ask(message.from, "msg.delete", { conv, seq: message.seq });
    message.isDeleted = true;
    for (const [user, news] of message.news)
      news.mayBePushed &&= model.messages.indexOf(message) < members.get(user).heldFrom;
  },
  async read(user, conv) {
    const seq = Math.max((await headOf(user, conv)) - random.below(3), 1);
    const root = random.chance(0.4) ? recent(conv, one => one.threadOnly)?.root : undefined;
    await ask(user, root ? "mark.thread" : "mark.read", { conv, seq, thread: root?.seq });
    model.read(user, conv, seq, root);
  },
  receive: async (user, conv) => ask(user, "mark.delivered", { conv, seq: await headOf(user, conv) }),
  async setLevel(user, conv) {
    const level = random.pick(["all", "mentions", "mentions", "nothing"]);
    await ask(user, "conv.notify", { conv, level });
    model.setLevel(user, conv, level);
  },
};

/// Changes the user's presence. Checks the notifications received so far first, because the change may
/// release deferred ones.
async function changePresence(user, { active, isBusy }) {
  checkNothingWrongIsTold(user);
  const member = members.get(user);
  const staysHeld = (isBusy && member.isBusy) || [...active].some(one => member.active.has(one));
  for (const session of member.sessions) await session.ask("session.set", { active: active.has(session) });
  await ask(user, "presence.set", { status: isBusy ? "busy" : "online" });
  Object.assign(member, { active, isBusy });
  if (!staysHeld) member.heldFrom = isBusy || active.size > 0 ? model.messages.length : Infinity;
}

function checkNothingWrongIsTold(user) {
  for (const device of devicesOf(user))
    for (const push of pushesTo(device)) {
      const message = model.find(push.conv, push.seq);
      assert(message?.news.get(user).mayBePushed, `not meant: ${JSON.stringify(push)}`);
      assert(model.messages.indexOf(message) < members.get(user).heldFrom, `not held: ${JSON.stringify(push)}`);
      assert.equal(push.text, device.endsWith("phone") ? message.text : undefined);
      assert.equal(push.thread, message.threadOnly ? message.root.seq : undefined);
    }
}

async function checkAllIsTold() {
  const untold = () =>
    users
      .filter(user => members.get(user).heldFrom === Infinity)
      .flatMap(user =>
        devicesOf(user).flatMap(device =>
          model.untold(user, pushesTo(device)).map(({ conv, seq }) => `${device} ${conv} ${seq}`),
        ),
      );
  await until(
    () => `pushes for ${untold()}`,
    () => untold().length === 0,
  );
  users.forEach(checkNothingWrongIsTold);
}

test("every message that should notify a user is read or pushed, and no other message is pushed", async t => {
  t.diagnostic(`CAUCUS_TEST_SEED=${random.seed}`);
  const choices = [...Object.keys(actions), "send", "send", "reply", "reply", "read"];
  for (let hour = 0; hour < hours; ++hour) {
    for (const [user, { sessions }] of members)
      await changePresence(user, {
        active: new Set(sessions.filter(() => random.chance(0.25))),
        isBusy: random.chance(0.2),
      });
    for (let step = 0; step < 50; ++step) {
      const [conv, members] = random.pick([...model.members]);
      await actions[random.pick(choices)](random.pick(members), conv);
    }
    // Finish all streamed messages, because the node would time out an idle one.
    for (const conv of model.members.keys()) await actions.close(null, conv);
    if (hour === Math.floor(hours / 2)) await cluster.nodes[2].kill();
    await checkAllIsTold();
  }
  for (const user of users) await changePresence(user, { active: new Set(), isBusy: false });
  await checkAllIsTold();
  t.diagnostic(`${model.messages.length} messages, ${receiver.got.length} pushes`);
});

test("the JavaScript SDK computes the same notification reasons", async () => {
  for (const [conv, members] of model.members) {
    const { messages } = await ask(members[0], "msg.history", { conv, limit: 100 });
    for (const message of messages.filter(({ seq }) => model.find(conv, seq)))
      for (const user of members)
        for (const level of ["all", "mentions", "nothing"])
          assert.equal(
            attentionOf(message, user, level),
            model.reasonOf(model.find(conv, message.seq), user, level),
            `${user} at ${level}: ${JSON.stringify(message)}`,
          );
  }
});

test("reading everything clears each notification, on the devices that have asked for that", async () => {
  for (const [conv, members] of model.members)
    for (const user of members)
      for (const op of ["mark.read", "mark.thread"]) await ask(user, op, { conv, seq: await headOf(user, conv) });
  const shown = () =>
    users
      .flatMap(user => [...new Map(receiver.taken(`${user}-phone`).map(push => [push.conv, push])).values()])
      .filter(({ type }) => type !== "clear");
  await until(
    () => `the end of ${JSON.stringify(shown())}`,
    () => shown().length === 0,
  );
  for (const user of users) assert.deepEqual(receiver.taken(`${user}-hook`), pushesTo(`${user}-hook`));
});
