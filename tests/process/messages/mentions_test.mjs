// Tests which users a message mentions, and the list of a user's mentions.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { mint } from "../lib/token.mjs";
import { laterTimestamp, until } from "../lib/wait.mjs";

let node, shop, ann, bob, eva;

before(async () => {
  node = await Node.start();
  shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  [ann, bob, eva] = await Promise.all(
    ["ann", "bob", "eva"].map(async user => {
      await node.register(user);
      return Client.open(node, mint(node, user));
    }),
  );
});
after(() => node?.remove());

const newGroup = async (members = ["bob"]) => (await ann.ask("conv.create", { kind: "group", members })).conv;
const mentioned = async (client, conv) => (await client.ask("conv.info", { conv })).mentioned ?? [];
const newest = async conv => (await ann.ask("msg.history", { conv })).messages.at(-1);

test("a reply counts as a mention, and deleting it restores the previous mention", async () => {
  const conv = await newGroup();
  const question = await bob.send(conv, "when?");
  const reply = await ann.send(conv, "now", { reply_to: question.seq });
  const { seq } = await ann.send(conv, "@Bob @eva", { mentions: ["Bob", "eva"] });
  assert.deepEqual((await newest(conv)).mentions, ["bob"]);
  assert.deepEqual(await mentioned(bob, conv), [{ seq, from: "ann" }]);
  await ann.ask("msg.delete", { conv, seq });
  assert.deepEqual(await mentioned(bob, conv), [{ seq: reply.seq, from: "ann" }]);
});

test("an edit mentions only those who are new, even if they have read the message", async () => {
  const conv = await newGroup();
  const { seq: target } = await ann.send(conv, "look");
  const edit = (text, fields) => ann.ask("msg.edit", { conv, seq: target, body: { text }, ...fields });
  await bob.ask("mark.read", { conv, seq: target });
  const { seq } = await edit("look, @bob", { mentions: ["bob"] });
  await edit("an old client keeps @bob");
  await edit("still @bob", { mentions: ["bob"] });
  assert.deepEqual(await mentioned(bob, conv), [{ seq, from: "ann", target }]);
  await edit("never mind", { mentions: [] });
  assert.deepEqual(await mentioned(bob, conv), []);
});

test("the edit of an old message does not take the place of a newer mention", async () => {
  const conv = await newGroup();
  const [first, second] = [await ann.send(conv, "1"), await ann.send(conv, "2")];
  const { seq } = await ann.send(conv, "@bob, urgent");
  const edit = message => ann.ask("msg.edit", { conv, seq: message.seq, body: { text: "@bob" } });
  const edited = await edit(second);
  await edit(first);
  await ann.ask("msg.delete", { conv, seq: first.seq });
  assert.deepEqual(await mentioned(bob, conv), [
    { seq, from: "ann" },
    { seq: edited.seq, from: "ann", target: second.seq },
  ]);
});

test("without `mentions`, the node finds them in a send, an edit and a stream", async () => {
  const conv = await newGroup();
  await ann.send(conv, "@bob @everyone", { mentions: [] });
  assert.deepEqual(await mentioned(bob, conv), []);
  const { seq } = await ann.send(conv, "请@Bob看一下");
  assert.deepEqual(await mentioned(bob, conv), [{ seq, from: "ann" }]);
  for (const [text, targets] of [
    ["`@bob`", []],
    ["@here", [seq]],
    ["@bob", [seq]],
  ]) {
    await ann.ask("msg.edit", { conv, seq, body: { text } });
    assert.deepEqual(
      (await mentioned(bob, conv)).map(({ target }) => target),
      targets,
      text,
    );
  }
  const stream = await ann.send(conv, "@b", { stream: true });
  await ann.ask("msg.append", { conv, seq: stream.seq, offset: 2, text: "ob and @everyone" });
  await ann.ask("msg.close", { conv, seq: stream.seq });
  assert.deepEqual(await mentioned(bob, conv), [{ seq: stream.seq + 1, from: "ann", target: stream.seq }]);
  assert.equal((await newest(conv)).mentions_all, undefined);
});

test("in a large group, a plain member mentions everyone only by an override", async () => {
  const crowd = Array.from({ length: 99 }, (_, i) => `u${i}`);
  for (const user of crowd) await shop.ask("user.put", { user });
  const conv = await newGroup();
  await shop.ask("conv.add", { conv, members: crowd });
  const shout = client => client.send(conv, "@everyone", { mentions_all: "everyone" });
  await assert.rejects(shout(bob), { code: "forbidden" });
  await bob.send(conv, "@everyone is just text");
  assert(!(await bob.ask("conv.info", { conv })).rights.includes("mention_all"));
  const { seq } = await shout(ann);
  assert.deepEqual([await mentioned(ann, conv), await mentioned(bob, conv)], [[], [{ seq, from: "ann" }]]);
  await ann.ask("msg.delete", { conv, seq });
  assert.deepEqual(await mentioned(bob, conv), []);
  await shop.ask("user.put", { user: "bob", rights: { mention_all: true } });
  await shout(bob);
});

test("an incoming webhook can mention members, and still posts if it lacks a mention permission", async () => {
  const conv = await newGroup();
  const { path } = await ann.ask("hook.create", { conv, name: "CI" });
  for (const [mention_all, scope] of [
    [false, undefined],
    [true, "everyone"],
  ]) {
    await shop.ask("user.put", { user: "ann", rights: { mention_all } });
    for (const payload of [
      { text: "<!channel> <@bob> @ann" },
      { text: "@channel 请@Bob看 @5pm `@ann`", link_names: 1 },
    ]) {
      assert((await fetch(node.http + path, { method: "POST", body: JSON.stringify(payload) })).ok);
      const { mentions, mentions_all } = await newest(conv);
      assert.deepEqual([mentions, mentions_all], [["bob"], scope]);
    }
  }
});

test("the list has each mention once, as long as its reader can read it", async () => {
  async function listed(before) {
    const { messages, next } = await eva.ask("mention.list", { limit: 2, before });
    return [...messages.map(({ body }) => body.text), ...(next ? await listed(next) : [])];
  }
  const [first, second] = [await newGroup(["eva"]), await newGroup(["eva"])];
  await until("her list", async () => (await eva.ask("conv.list")).conversations.length === 2);
  const own = await eva.send(first, "own", { mentions_all: "everyone" });
  await ann.send(first, "reply", { reply_to: own.seq, thread_only: true });
  await laterTimestamp();
  await ann.send(second, "both", { mentions: ["eva"], mentions_all: "here" });
  await ann.send(second, "nobody");
  await laterTimestamp();
  const { seq } = await ann.send(first, "named", { mentions: ["eva"] });
  await eva.ask("mark.read", { conv: first, seq });
  assert.deepEqual(await listed(), ["named", "both", "reply"]);
  await ann.ask("msg.delete", { conv: first, seq });
  await ann.ask("conv.remove", { conv: second, members: ["eva"] });
  assert.deepEqual(await listed(), ["reply"]);
});
