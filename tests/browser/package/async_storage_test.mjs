// Tests the outbox and the offline cache with asynchronous storage that is slow or fails.

import assert from "node:assert/strict";
import { it } from "node:test";

import { keyValueStores } from "../../../clients/javascript/caucus.js";
import { connected, LONG_MS, oneConversation } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

const OLD = { conv: "c", cid: "1", body: { text: "old" }, isLocalOnly: true };
const textsOf = messages => messages.map(({ body }) => body.text);

/** Starts a client whose `outboxStore` calls stay pending until the test settles them. */
async function start(reachable) {
  const [loads, saves, errors] = [[], [], []];
  const pendingIn = calls => messages => new Promise((resolve, reject) => calls.push({ messages, resolve, reject }));
  const outboxStore = { load: pendingIn(loads), save: pendingIn(saves) };
  const node = Object.assign(oneConversation(), { reachable });
  const started = await connected(node, { outboxStore });
  started.client.on("error", ({ code, message }) => code === "storage_failed" && errors.push(message));
  const send = (text, options) => started.client.send("c", { text }, options);
  return { ...started, node, outboxStore, loads, saves, errors, send };
}

it("sends saved messages first and once, although new ones were written before they loaded", async () => {
  const { send, loads, saves, shown } = await start(true);
  const sent = Promise.all([send("a"), send("old", { cid: "1" }), send("b")]);
  await settled();
  assert.deepEqual([saves, shown], [[], []]);
  loads[0].resolve([OLD]);
  await sent;
  await settled();
  assert.deepEqual(shown, ["old", "a", "b"]);
});

it("runs one save at a time, reports a failure, and finishes before the next client loads", async () => {
  const { client, node, outboxStore, send, loads, saves, errors } = await start(false);
  loads[0].resolve(null);
  for (const text of "abc") send(text);
  await settled();
  client.close();
  await connected(node, { outboxStore });
  assert.equal(saves.length, 1);
  saves[0].reject(new Error("disk full"));
  await settled();
  assert.deepEqual([textsOf(saves[1].messages), loads.length], [["a", "b", "c"], 1]);
  assert.match(errors.join(), /disk full/);
  saves[1].resolve();
  await settled();
  assert.deepEqual([saves.length, loads.length], [2, 2]);
});

for (const [name, disturb] of Object.entries({
  fails: ({ loads }) => loads[0].reject(new Error("locked")),
  hangs: ({ timers }) => timers.advance(LONG_MS),
}))
  it(`does not overwrite saved messages if loading ${name}`, async () => {
    const started = await start(false);
    const { client, send, loads, saves, errors } = started;
    send("new");
    await disturb(started);
    await settled();
    assert.deepEqual([errors.length, saves, textsOf(client.outbox.all())], [1, [], ["new"]]);
    loads.at(-1).resolve([OLD]);
    await settled();
    assert.deepEqual(textsOf(saves[0].messages), ["old", "new"]);
    assert.equal(client.discard("1", "c"), false, "the server may have the saved message");
  });

it("reports a cache that cannot be erased", async () => {
  const storage = { update: () => Promise.reject(new Error("locked")) };
  const { client } = await connected(oneConversation(), { storage });
  const codes = [];
  client.on("error", ({ code }) => codes.push(code));
  await client.cache.erase();
  assert.deepEqual(codes, ["storage_failed"]);
});

it("never loads a partial cache or leaves items behind, whichever write is interrupted", async () => {
  const [before, after] = [
    { a: "1", b: "1" },
    { a: "2", c: "2" },
  ].map(one => new Map(Object.entries(one)));
  for (let count = 0, isDone = false; !isDone; ++count) {
    const map = new Map();
    let left = Infinity;
    const write = method => async (key, value) => (left-- > 0 ? map[method](key, value) : assert.fail("killed"));
    const items = { getItem: async key => map.get(key), setItem: write("set"), removeItem: write("delete") };
    const update = change => keyValueStores(items, "chat").storage.update(change);
    await update(() => before);
    left = count;
    isDone = await update(() => after).catch(() => false);
    left = Infinity;
    const loaded = await update(records => records);
    assert.deepEqual(loaded, isDone ? after : count === 0 ? before : new Map());
    assert.equal(map.size, loaded.size + 1);
  }
});
