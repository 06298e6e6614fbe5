// Tests @mentions and the mention badge on conversations.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { MemoryStorage } from "../../../web/browser/storage.js";
import { withIds } from "../../../web/mentions/typed_names.js";
import { Store } from "../../../web/state/store.js";
import { Written } from "../../../web/state/written.js";
import { mentionsIn } from "../../../web/ui/markdown.js";
import { begunAt, mentionParts, suggestions } from "../../../web/ui/mentions.js";
import { connected, oneGroup, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

const USERS = ["ben", "ben.b", "clara", "ann"];
const isUser = name => USERS.includes(name);

/** Creates Anna's web client state, without a browser. */
async function storeOf(node) {
  const { client, timers } = await connected(node);
  return { store: new Store(client), client, timers };
}

describe("a mention", () => {
  it("is found at the beginning of a word, whatever follows it", () => {
    for (const [text, ...users] of [
      ["@ben", "ben"],
      ["hi @Ben!", "ben"],
      ["(@ben.b), @clara: look", "ben.b", "clara"],
      ["see @ben. Or @ben.b.", "ben", "ben.b"],
      ["@ben @ben @clara", "ben", "clara"],
      ["@ben-", "ben"],
      ["@benx"],
      ["mail ben@ann.org"],
      ["a@ben"],
      ["@@ben"],
      ["https://x.org/@ben"],
      ["ü@ben"],
      ["@nobody and @"],
      ["请@ben看一下", "ben"],
      ["＠benさん、@ann님", "ben", "ann"],
      ["@bené"],
      ["wait...@ben", "ben"],
      ["❤️@ben", "ben"],
      ["@ben's", "ben"],
    ])
      assert.deepEqual(mentionsIn(text, isUser), users, text);
  });

  it("is not found in package names, code or URLs", () => {
    const found = text => mentionsIn(text, id => ["here", "all", "ben"].includes(id));
    for (const text of `@here/maps-api @all/* @ben/pkg @here-foo @here.com a@here @here@1.2 @all=1 @All() @here\\x
      @here:registry --scope=@here https://x.org/?@here redis://:@here`.split(/\s+/))
      assert.deepEqual(found(`npm i ${text}`), [], text);
    for (const text of ["@here: go", "_@here_", "(@here)", "@here...", "https://x.org @here", "@here请看"])
      assert.deepEqual(found(text), ["here"], text);
  });

  it("can name users whose ids come from an embedding application", () => {
    assert.deepEqual(
      mentionsIn("@Bob, @_x", name => ["bob", "Bob", "_x"].includes(name)),
      ["Bob", "_x"],
    );
    const ids = ["ann@example.org", "kJ8sF", "auth0|5f", "ben"];
    for (const [text, ...users] of [
      ["see @ann@example.org.", "ann@example.org"],
      ["@kJ8sF!", "kJ8sF"],
      ["@auth0|5f, @ben+1", "auth0|5f", "ben"],
      ["@ben.=x", "ben"],
      ["@ben@clara", "ben"],
      ["@kj8sf"],
    ])
      assert.deepEqual(
        mentionsIn(text, id => ids.includes(id)),
        users,
        text,
      );
    assert.deepEqual(begunAt("@ann@ex", 7), { start: 0, begun: "ann@ex" });
    assert.deepEqual(suggestions("kj", ids), ["kJ8sF"]);
  });

  it("may be a name that was typed in full, if only one member has it", () => {
    const users = new Map(
      Object.entries({
        u1: "Anna Lee",
        u2: "Jörg Ott",
        u3: "Jörg Uhl",
        u4: "山田 太郎",
        ben: "",
        u5: "ben look",
      }),
    );
    for (const [typed, text = typed, ambiguous] of [
      ["@Anna, hi", "@u1, hi"],
      ["**@anna lee** and @Jorg Ott.", "**@u1** and @u2."],
      ["请@山田太郎看", "请@u4看"],
      ["@Ben!", "@ben!"],
      ["@ben look"],
      ["@Annabel"],
      ["@Anna/pkg"],
      ["`@Anna` x.org/@Anna @Anna", "`@Anna` x.org/@Anna @u1"],
      ["@Jörg?", undefined, "Jörg"],
    ])
      assert.deepEqual(withIds(typed, users), { text, ambiguous });
  });

  it("is sent for at most as many users as the node allows", () => {
    const names = Array.from({ length: 60 }, (_, i) => `user${i}`);
    const text = names.map(name => `@${name}`).join(" ");
    assert.deepEqual(
      mentionsIn(text, name => names.includes(name)),
      names.slice(0, 50),
    );
  });

  it("splits a text into parts without losing any of it", () => {
    assert.deepEqual(mentionParts("Hi @Ben, and @ann.", isUser), [
      { text: "Hi " },
      { text: "@Ben", user: "ben" },
      { text: ", and " },
      { text: "@ann", user: "ann" },
      { text: "." },
    ]);
    assert.deepEqual(mentionParts("none", isUser), [{ text: "none" }]);
  });

  it("is suggested while the user types it", () => {
    assert.deepEqual(begunAt("hi @cl and more", 6), { start: 3, begun: "cl" });
    assert.deepEqual(begunAt("@", 1), { start: 0, begun: "" });
    assert.equal(begunAt("hi @cl and more", 9), null);
    assert.equal(begunAt("ben@x", 5), null);
    assert.deepEqual(suggestions("n", USERS), ["ann", "ben", "ben.b"]);
    assert.deepEqual(suggestions("be", USERS), ["ben", "ben.b"]);
    for (const [name, typed] of [
      ["山田太郎", "太郎"],
      ["山田 太郎", "山田太"],
      ["الكريم", "کریم"],
      ["\u06BE\u06C0\u06C3\u06D5", "\u0647".repeat(4)],
    ])
      assert.deepEqual(
        suggestions(typed, ["ann"], () => name),
        ["ann"],
      );
    assert.deepEqual(suggestions("a", USERS), ["ann", "clara"]);
  });
});

describe("a message with a mention", () => {
  it("names the mentioned members for the node", async () => {
    const { node } = oneGroup();
    const { store } = await storeOf(node);
    store.open("c");
    await settled();
    store.send("@ben and @clara and @anna");
    await settled();
    assert.deepEqual(node.heard.findLast(({ op }) => op === "msg.send").mentions, ["ben"]);
  });

  it("is stored while its names are looked up, and sent once if another tab takes it over", async t => {
    const { node, group } = oneGroup();
    const storage = new MemoryStorage();
    const [written, other] = [new Written("anna", storage), new Written("anna", storage)];
    const { client, timers } = await connected(node, { outboxStore: written });
    const store = new Store(client, { written });
    store.open("c");
    await settled();
    store.send("@ben and @Clara");
    assert.deepEqual(other.load(), []);
    const later = Date.now() + 60_000;
    t.mock.method(Date, "now", () => later);
    const left = other.leftBehind();
    assert.deepEqual([left[0].body.text, left[0].mentions], ["@ben and @Clara", ["ben"]]);
    (await connected(node)).client.takeOver(left);
    await timers.advance(1000);
    assert.deepEqual([node.count("msg.send"), group.log.length, storage.length], [2, 1, 0]);
  });

  it("is not sent by a suspended tab after another tab has sent it", async t => {
    const { node } = oneGroup();
    const storage = new MemoryStorage();
    const [written, other] = [new Written("anna", storage), new Written("anna", storage)];
    const { client, timers } = await connected(node, { outboxStore: written });
    const store = new Store(client, { written });
    store.open("c");
    await settled();
    store.send("@Clara");
    const later = Date.now() + 60_000;
    t.mock.method(Date, "now", () => later);
    assert.deepEqual([written.leftBehind().length, other.leftBehind().length], [0, 1]);
    other.save([]);
    await timers.advance(1000);
    assert.equal(node.count("msg.send"), 0);
  });

  it("marks the conversation until it is read", async () => {
    const { node, group } = oneGroup();
    const { client } = await connected(node);
    const one = client.conversations.get("c");
    node.tellEntry(group.say("ben", "nobody"));
    assert.equal(one.mentions("anna"), false);
    node.tellEntry(group.put("ben", { cid: "x", body: { text: "@anna" }, mentions: ["anna"] }));
    node.tellEntry(group.say("ben", "and more"));
    assert.equal(one.mentions("anna"), true);
    client.markRead("c", 3);
    assert.equal(one.mentions("anna"), false);
  });

  it("marks it even after a lost connection, until it is deleted", async () => {
    const { node, group } = oneGroup();
    const { client, timers } = await connected(node);
    node.drop();
    const { seq } = group.put("ben", { cid: "x", body: { text: "@anna" }, mentions: ["anna"] });
    await reconnect(node, timers);
    const one = client.conversations.get("c");
    assert.equal(one.mentions("anna"), true);
    node.tellEntry(group.erase("ben", seq));
    assert.equal(one.mentions("anna"), false);
  });

  it("is loaded with the conversation, like preferences that changed while offline", async () => {
    const { node, group } = oneGroup();
    const { seq } = group.say("ben", "@anna");
    group.say("ben", "and more");
    const { client, timers } = await connected(node);
    node.drop();
    Object.assign(group.row, {
      mentioned: [{ seq, from: "ben" }],
      unread_from: seq,
      notify: { level: "nothing", until: 100, then: "mentions" },
    });
    await reconnect(node, timers);
    const one = client.conversations.get("c");
    assert.deepEqual(
      [one.mentioned, one.unreadFrom, one.levelAt(99), one.levelAt(100)],
      [[{ seq, from: "ben" }], seq, "nothing", "mentions"],
    );
    node.tellEntry(group.erase("ben", seq));
    assert.deepEqual(one.mentioned, []);
  });
});
