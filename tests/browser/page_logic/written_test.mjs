// Tests the browser storage for drafts and unsent messages, which is bounded, separate for each
// user, and shared by all tabs.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { Emitter } from "../../../clients/javascript/client/emitter.js";
import { keyOf } from "../../../web/base_url.js";
import { Drafts } from "../../../web/state/drafts.js";
import { Written } from "../../../web/state/written.js";
import { connected, oneConversation, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

/** A fake localStorage with a capacity of `room` characters. */
class Storage {
  #items = new Map();

  constructor(room = 5_000_000) {
    this.room = room;
  }

  get length() {
    return this.#items.size;
  }

  get used() {
    return [...this.#items].reduce((sum, [key, value]) => sum + key.length + value.length, 0);
  }

  key(i) {
    return [...this.#items.keys()][i] ?? null;
  }

  getItem(key) {
    return this.#items.get(key) ?? null;
  }

  setItem(key, value) {
    const before = this.getItem(key)?.length ?? -key.length;
    if (this.used - before + value.length > this.room) throw new Error("QuotaExceededError");
    this.#items.set(key, value);
  }

  removeItem(key) {
    this.#items.delete(key);
  }
}

const entry = (cid, at = Date.now()) => ({ cid, conv: "c", body: { text: cid }, mentions: [], at });
const cids = entries => entries.map(({ cid }) => cid);

describe("unsent messages", () => {
  it("of two tabs do not overwrite each other, and keep their order", () => {
    const storage = new Storage();
    const [one, two] = [new Written("anna", storage), new Written("anna", storage)];
    one.save(["b", "a", "c"].map(cid => entry(cid)));
    two.save([entry("x")]);
    one.save([entry("a"), entry("c")]);
    assert.deepEqual(
      cids(new Written("anna", storage).load()).filter(cid => cid !== "x"),
      ["a", "c"],
    );
    assert.equal(storage.length, 3);
    two.save([]);
    assert.equal(storage.length, 2);
  });

  it("are taken over from another tab that has not sent them for a while", () => {
    const storage = new Storage();
    const [one, two] = [new Written("anna", storage), new Written("anna", storage)];
    one.save([entry("old", Date.now() - 60_000), entry("new")]);
    assert.deepEqual(cids(two.leftBehind()), ["old"]);
    assert.deepEqual(two.leftBehind(), []);
    two.save([]); // the message was sent
    assert.deepEqual(cids(new Written("anna", storage).load()), ["new"]);
  });

  it("count as discarded only if no tab has transmitted them, also after a reload", async () => {
    const storage = new Storage();
    const node = oneConversation();
    const openTab = () => connected(node, { outboxStore: new Written("anna", storage) });
    node.intercept = ({ op }) => op === "msg.send"; // no response
    const { client } = await openTab();
    client.close();
    for (const cid of ["in flight", "wrong room", "kept"]) client.send("c", { text: cid }, [], { cid }).catch(() => {});
    const other = await openTab();
    await settled();
    assert.deepEqual([client.discard("in flight"), client.discard("wrong room")], [false, true]);
    node.intercept = () => false;
    node.drop();
    await reconnect(node, other.timers); // this tab has received no `storage` event
    assert.deepEqual(cids(node.conversations.get("c").log), ["kept"]);
    assert.equal(client.discard("kept"), false);
    assert.equal(storage.length, 0);
  });

  it("do not count as discarded if another tab has retried them", async () => {
    const storage = new Storage();
    const rejection = { code: "forbidden", retry: false };
    new Written("anna", storage).save([{ conv: "c", cid: "x", body: {}, isLocalOnly: true, refusal: rejection }]);
    const node = oneConversation();
    node.intercept = ({ op }) => op === "msg.send"; // no response
    const openTab = async () => (await connected(node, { outboxStore: new Written("anna", storage) })).client;
    const [online, offline] = [await openTab(), await openTab()];
    offline.close();
    online.retry("x");
    offline.retry("x");
    assert.equal(offline.discard("x"), false);
  });

  it("that the node rejected are not sent again after a reload", async () => {
    const storage = new Storage();
    const node = oneConversation();
    node.intercept = ({ op, rid }, socket) =>
      op === "msg.send" && (socket.say({ re: rid, err: { code: "forbidden", text: "No." } }), true);
    const first = await connected(node, { outboxStore: new Written("anna", storage) });
    await assert.rejects(first.client.send("c", { text: "x" }));
    first.client.close();
    node.intercept = () => false;
    const { client, timers } = await connected(node, { outboxStore: new Written("anna", storage) });
    await reconnect(node, timers);
    const [kept] = client.outbox.all();
    assert.deepEqual([kept.state, kept.outcome.message], ["failed", "No."]);
    assert.equal(node.conversations.get("c").log.length, 0);
    assert(kept.isLocalOnly);
    client.retry(kept.cid);
    await settled();
    assert.equal(node.conversations.get("c").log.length, 1);
    assert.equal(storage.length, 0);
  });

  it("report when they have become too many", () => {
    const written = new Written("anna", new Storage());
    assert.equal(written.isFull, false);
    const long = "x".repeat(15_000);
    written.save(Array.from({ length: 140 }, (_, i) => ({ ...entry(`${i}`), body: { text: long } })));
    assert.equal(written.isFull, true);
    written.save([]);
    assert.equal(written.isFull, false);
  });
});

describe("drafts", () => {
  it("are separate for each user, and deleted by a logout", () => {
    const storage = new Storage();
    const anna = new Written("anna", storage);
    const annabel = new Written("anna.bel", storage);
    anna.keepDraft("c", { text: "anna's" });
    anna.save([entry("a")]);
    annabel.keepDraft("c", { text: "annabel's" });
    assert.equal(annabel.draft("c").text, "annabel's");
    assert.equal(anna.isEmpty, false);
    anna.forget();
    assert.equal(anna.isEmpty, true);
    assert.deepEqual([anna.draft("c").text, annabel.draft("c").text], ["", "annabel's"]);
  });

  it("are not stored after the logout, when an in-flight edit fails", () => {
    const storage = new Storage();
    const written = new Written("anna", storage);
    written.forget();
    written.keepDraft("c", {
      text: "",
      edited: { message: { conv: "c", seq: 1 }, text: "secret" },
    });
    written.save([entry("late")]);
    assert.equal(storage.length, 0);
  });

  it("are removed once they are empty", () => {
    const storage = new Storage();
    const written = new Written("anna", storage);
    written.keepDraft("c", { text: "x" });
    written.keepDraft("c", { text: "" });
    assert.equal(storage.length, 0);
  });

  it("are deleted to make room for new ones and for messages", () => {
    const storage = new Storage(50_000);
    const written = new Written("anna", storage);
    for (let i = 0; i < 300; ++i) written.keepDraft(`${i}`, { text: "x" });
    assert.equal(storage.length, 100);
    assert.equal(written.draft("299").text, "x");
    written.keepDraft("long", { text: "y".repeat(47_000) });
    assert.equal(written.draft("long").text.length, 47_000);
    written.save([{ ...entry("a"), body: { text: "z".repeat(15_000) } }]);
    assert.deepEqual(cids(new Written("anna", storage).load()), ["a"]);
    written.keepDraft("huge", { text: "y".repeat(100_000) }); // must not throw
  });
});

describe("drafts on the node", () => {
  /** Opens a tab while the server holds `draft`. `respond()` completes the oldest in-flight request
   * to save a draft. */
  function openTab(draft, storage = new Storage(), messages = [], { isLoaded = true } = {}) {
    const one = { conv: "c", unknown: false, draft, log: { head: messages.length } };
    const waiting = [];
    const client = Object.assign(new Emitter(), {
      state: "online",
      me: "anna",
      knows: () => true,
      history: async () => ({ messages }),
      conversations: new Map(isLoaded ? [["c", one]] : []),
      setDraft: (_, sent) => new Promise(resolve => waiting.push(() => resolve((one.draft = sent)))),
    });
    const drafts = new Drafts(client, new Written("anna", storage), () => {});
    client.emit("ready");
    const write = (key, text) => {
      drafts.keep(key, { text });
      drafts.upload();
    };
    const respond = async () => {
      waiting.shift()();
      await settled();
      drafts.upload();
    };
    return { client, one, drafts, storage, write, respond };
  }

  it("do not come back if the message was sent while the draft was in flight", async () => {
    const { one, drafts, storage, write, respond } = openTab(null);
    write("c", "hello");
    write("c", "");
    await respond();
    assert.equal(drafts.get("c").text, "");
    await respond();
    assert.deepEqual([one.draft, storage.length], [undefined, 0]);
  });

  it("of a thread do not affect the draft of the main conversation", async () => {
    const { drafts, write, respond } = openTab({ text: "room", threads: { 3: null } });
    write("c/7", "thread");
    await respond();
    assert.deepEqual(
      ["c", "c/7", "c/3"].map(key => drafts.get(key).text),
      ["room", "thread", ""],
    );
  });

  it("that are too long stay local, and do not block clearing another draft", async () => {
    const { one, drafts, write, respond } = openTab({ text: "room" });
    write("c/7", "x".repeat(9000));
    write("c", "");
    await respond();
    assert.deepEqual([one.draft, drafts.get("c/7").text.length], [undefined, 9000]);
  });

  it("that never reached the node are kept, whatever another device does", async () => {
    const { client, storage, write } = openTab(null);
    client.setDraft = () => Promise.reject(new Error("disconnected"));
    write("c", "A long letter");
    await settled();
    assert.equal(openTab({ text: "Hi" }, storage).drafts.get("c").text, "A long letter");
  });

  it("of a closed tab do not come back after another device has sent them", async () => {
    for (const [from, sent, left] of [
      ["anna", "On Sunday", ""],
      ["anna", "Something else", "On"],
      ["ben", "On Sunday", "On"],
    ]) {
      const { storage, write } = openTab(null);
      write("c", "On");
      const { drafts } = openTab(null, storage, [{ from, body: { text: sent } }]);
      await settled();
      assert.equal(drafts.get("c").text, left);
    }
  });

  it("of a closed tab are also checked if their conversation loads after the connect", async () => {
    for (const [stored, left] of [
      [null, "On"],
      [{ text: "On Sunday" }, "On Sunday"],
    ]) {
      const { storage, write } = openTab(null);
      write("c", "On");
      const { client, one, drafts } = openTab(stored, storage, [], { isLoaded: false });
      client.setDraft = async (_, sent) => (one.draft = sent);
      client.conversations.set("c", one);
      client.emit("conversation", one);
      await settled();
      assert.deepEqual([drafts.get("c").text, one.draft?.text], [left, left]);
    }
  });

  it("of a closed tab are kept, unless another device has edited them", () => {
    const { storage, write } = openTab(null);
    write("c", "On");
    assert.equal(openTab(null, storage).drafts.get("c").text, "On");
    assert.equal(openTab({ text: "On Sunday" }, storage).drafts.get("c").text, "On Sunday");
  });
});

describe("after a rollback to release 1.2.0", () => {
  const keysOf = storage => Array.from({ length: storage.length }, (_, i) => storage.key(i));
  const placeholder = { conv: "c", cid: "photo", at: 1, isPlaceholder: true };

  it("a placeholder is not among the unsent messages until it is filled", () => {
    const storage = new Storage();
    const written = new Written("anna", storage);
    written.save([placeholder, entry("later")]);
    assert.deepEqual(
      keysOf(storage).filter(key => key.startsWith(keyOf("unsent"))),
      [`${keyOf("unsent")}/anna/later`],
    );
    assert.deepEqual([cids(new Written("anna", storage).load()), written.draftKeys()], [["photo", "later"], []]);
    written.save([entry("photo"), entry("later")]);
    assert.deepEqual(keysOf(storage).sort(), [`${keyOf("unsent")}/anna/later`, `${keyOf("unsent")}/anna/photo`]);
    written.save([{ ...placeholder, cid: "other" }]);
    written.save([]);
    assert.equal(storage.length, 0);
  });

  it("logout finds the changes among the drafts, but they do not count as drafts", () => {
    const storage = new Storage();
    const written = new Written("anna", storage);
    written.keepChange("c 1 edit ", { text: "secret", at: 1 });
    assert.deepEqual([keysOf(storage)[0].startsWith(`${keyOf("draft")}/anna/`), written.draftKeys()], [true, []]);
    for (let i = 0; i < 101; ++i) written.keepDraft(`c${i}`, { text: "draft" });
    assert.deepEqual([written.changes().length, written.draftKeys().length], [1, 100]);
  });

  it("other tabs are told that a placeholder is gone, but not when it is filled", t => {
    const storage = new Storage();
    const [written, gone] = [new Written("anna", storage), []];
    globalThis.addEventListener = (_, listener) => {
      const remove = storage.removeItem.bind(storage);
      storage.removeItem = key => {
        if (storage.getItem(key) === null) return;
        remove(key);
        listener({ key });
      };
    };
    t.after(() => delete globalThis.addEventListener);
    new Written("anna", storage).follow({ onGone: cid => gone.push(cid), onDraft: assert.fail });
    written.save([placeholder, { ...placeholder, cid: "other" }]);
    written.save([entry("photo")]);
    assert.deepEqual(gone, ["other"]);
  });
});
