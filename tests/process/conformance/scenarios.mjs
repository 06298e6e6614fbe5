// The scenarios that check the bot rules of docs/reference/protocol/checklist.md. Each scenario gets
// a Fixture and its FaultProxy. Delays are checked only as lower bounds, which a slow machine cannot break.
import assert from "node:assert/strict";
import { snapshot } from "../lib/snapshot.mjs";
import { longMs } from "../lib/wait.mjs";

export const scenarios = [];

/// A scenario that restarts the "node" or the "adapter" gets its own instance of that process.
const scenarioRestarting = restarts => (rules, title, run) => scenarios.push({ rules, title, run, restarts });
const scenario = scenarioRestarting(null);

/// The server-requested delay, which exceeds a typical first backoff.
const DELAY_MS = 5000;
const assertDelayed = ms => assert(ms >= 0.9 * DELAY_MS, `waited ${Math.round(ms)} ms instead of ${DELAY_MS} ms`);

// -- connections --------------------------------------------------------------

scenario([1, 2], "hello fails temporarily, while a message is queued", async (f, proxy) => {
  await f.connect();
  proxy.rejectNext("hello", { code: "unavailable", retry: true });
  proxy.cut();
  assert.equal((await f.send("queued")).report, "sent");
  await f.expectStored("queued");
  for (const { commands } of proxy.connections) assert.equal(commands[0]?.op ?? "hello", "hello");
});

scenario([3], "the token is invalid", async (f, proxy) => {
  f.instruct("connect", { url: proxy.url, token: `${f.token.slice(0, -8)}AAAAAAAA` });
  await f.awaitReport("stopped");
  assert.equal(proxy.commands("hello").length, 1);
});

scenario([3], "the token is revoked while connected", async f => {
  await f.connect();
  await f.asBackend("user.put", { user: f.user, disabled: true });
  await f.awaitReport("stopped");
});

scenario([5, 8], "frames are arrays, with unknown events and fields", async (f, proxy) => {
  proxy.onEvent = event => [{ ev: "future" }, { ...event, future: 1, ...(event.target && { ev: "message.future" }) }];
  proxy.onResponse = response => [{ ev: "future" }, { ...response, ok: response.ok && { ...response.ok, future: 1 } }];
  await f.connect();
  await f.asPeer("msg.react", { seq: (await f.post("a")).seq, reaction: "👍", on: true });
  await f.expectMessages("a");
});

scenario([6], "a message exceeds the frame limit in bytes, but not in characters", async (f, proxy) => {
  await f.connect();
  assert.equal((await f.send("€".repeat(22_000))).report, "failed");
  await f.send("small €");
  await f.expectStored("small €");
  assert(!proxy.sawOversized, "the client sent an oversized WebSocket message");
});

scenario([9], "the node rejects connections for a while", async (f, proxy) => {
  await f.connect();
  await f.whileOffline(() => f.until("three connection attempts", () => proxy.rejections.length >= 3));
  assert(proxy.rejections[2] - proxy.rejections[0] >= 100, "three connection attempts within 100 ms");
  await f.expectMessages();
});

scenario([10], "the connection goes silent during a command", async (f, proxy) => {
  await f.connect();
  proxy.freeze();
  await f.send("a");
  await f.expectStored("a");
});

scenario([11], "an idle connection goes silent", async (f, proxy) => {
  proxy.onEvent = () => null;
  f.instruct("connect", { url: proxy.url, token: f.token });
  await f.awaitReport("ready");
  proxy.freeze();
  proxy.heal();
  await f.until("a new connection", () => proxy.connections.length > 1, 2 * longMs);
  await f.expectMessages();
});

scenario([12], "the node announces its shutdown", async (f, proxy) => {
  await f.connect();
  const begin = performance.now();
  proxy.inject({ ev: "goaway", delay_ms: DELAY_MS });
  proxy.socket.close(4000);
  await f.expectMessages();
  assertDelayed(proxy.connections.at(-1).at - begin);
});

scenario([13], "the node closes with code 4200", async (f, proxy) => {
  await f.connect();
  const { length } = proxy.connections;
  proxy.socket.close(4200);
  await f.until("the client to stop", () => f.reports("stopped")[0] || proxy.connections[length]);
  assert.equal(proxy.connections.length, length, "the client reconnected");
});

// -- commands -----------------------------------------------------------------

scenario([15], "responses arrive out of order", async (f, proxy) => {
  const convs = [f.conv, await f.addGroup()];
  await f.connect();
  const held = [];
  proxy.onEvent = () => null;
  proxy.onResponse = (response, { op }) => (op === "msg.send" ? held.unshift(response) > 1 && held : response);
  const first = f.send("a", convs[0]);
  const second = f.until("the first response", () => held[0]).then(() => f.send("b", convs[1]));
  for (const [i, { id }] of (await Promise.all([first, second])).entries())
    assert.equal(id, (await f.stored(convs[i]))[0].id);
});

scenario([16, 28], "the same text is sent twice", async f => {
  await f.connect();
  await f.send("a");
  await f.send("a");
  await f.expectStored("a", "a");
  await f.expectMessages("a", "a");
});

for (const [lost, hook] of Object.entries({ command: "onCommand", response: "onResponse" }))
  scenario([17], `the socket is cut, and a ${lost} is lost`, async (f, proxy) => {
    await f.connect();
    proxy.onEvent = () => null;
    proxy[hook] = (item, command = item) => {
      if (command.op !== "msg.send") return item;
      proxy.heal();
      proxy.cut();
    };
    const { id } = await f.send("a");
    await f.expectMessages("a");
    await f.expectStored("a");
    assert.equal(id, (await f.stored())[0].id);
  });

scenario([18], "a stored message gets `timeout`, then an unknown temporary error", async (f, proxy) => {
  await f.connect();
  const codes = ["timeout", "future"];
  proxy.onEvent = () => null;
  proxy.onResponse = (response, { op }) =>
    op === "msg.send" && codes.length > 0
      ? { re: response.re, err: { code: codes.shift(), text: "injected", retry: true, retry_after_ms: 0 } }
      : response;
  assert.equal((await f.send("a")).report, "sent");
  await f.expectStored("a");
});

scenario([19], "a message is rate-limited", async (f, proxy) => {
  await f.connect();
  const begin = performance.now();
  proxy.rejectNext("msg.send", { code: "rate_limited", retry: true, retry_after_ms: DELAY_MS });
  await f.send("a");
  assertDelayed(performance.now() - begin);
  await f.expectStored("a");
});

scenario([20], "messages get permanent errors", async (f, proxy) => {
  await f.connect();
  proxy.rejectNext("msg.send", { code: "future", retry: false });
  assert.equal((await f.send("a")).code, "future");
  assert.equal((await f.send("b", "a:missing")).code, "conv_not_found");
  await f.send("c");
  await f.expectStored("c");
});

scenarioRestarting("node")([17, 34], "the node is killed twice while the client sends", async f => {
  await f.connect();
  const texts = Array.from({ length: 9 }, (_, i) => `message ${i}`);
  for (const [i, text] of texts.entries())
    await Promise.all([f.send(text), i % 4 === 2 && f.node.kill().then(() => f.node.up())]);
  await f.expectStored(...texts);
  await f.expectMessages(...texts);
});

// -- receiving ----------------------------------------------------------------

scenario([27, 28], "events are repeated and reordered", async (f, proxy) => {
  await f.connect();
  const [a, b, c] = [await f.postUnseen("a"), await f.postUnseen("b"), await f.postUnseen("c")];
  for (const event of [a, a, c, b, c]) proxy.inject(event);
  await f.expectMessages("a", "b", "c");
});

scenario([29, 31], "an event is lost, and the replica lags", async (f, proxy) => {
  await f.connect();
  const { seq } = await f.postUnseen("lost");
  proxy.onResponse = (response, { op, seen, linearizable }) =>
    op === "msg.history" && response.ok && !(seen >= seq || linearizable)
      ? { ...response, ok: { ...response.ok, messages: [], from_seq: seq, to_seq: seq - 1, more: false } }
      : response;
  await f.post("next");
  await f.expectMessages("lost", "next");
});

scenario([32], "`heads` replaces an event", async (f, proxy) => {
  await f.connect();
  proxy.inject({ ev: "heads", heads: { [f.conv]: (await f.postUnseen("lost")).seq } });
  await f.expectMessages("lost");
});

scenario([33, 18], "`resync` replaces an event, and the first sync fails", async (f, proxy) => {
  await f.connect();
  await f.postUnseen("lost");
  proxy.rejectNext("sync", { code: "unavailable", retry: true });
  proxy.inject({ ev: "resync", within_ms: 100 });
  await f.expectMessages("lost");
});

scenario([34, 35], "a backlog builds up while the client is offline", async f => {
  await f.connect();
  // A `sync` response holds 500 messages, and a history page holds 100.
  await f.expectMessages(...(await f.whileOffline(() => f.postBacklog(610))));
});

/// Removes the results from a `sync` or `conv.list` response, without advancing the sync cursor.
function emptied({ re, ok }, { cursor = ok.cursor }, fields) {
  return { re, ok: { ...ok, conversations: [], cursor, ...fields } };
}

/// Inserts an empty page before the first page of each `sync` and `conv.list`.
function prependEmptyPages(proxy) {
  proxy.onCommand = command => (command.after === "0" ? { ...command, after: undefined } : command);
  proxy.onResponse = (response, command) =>
    response.ok?.conversations && !command.after ? emptied(response, command, { next: "0", more: true }) : response;
}

scenario([36], "the first page is empty at startup", async (f, proxy) => {
  prependEmptyPages(proxy);
  await f.post("a");
  f.runBot();
  await f.expectReplies("re: a");
});

scenario([36], "the first page is empty after a reconnect", async (f, proxy) => {
  await f.connect();
  prependEmptyPages(proxy);
  await f.whileOffline(() => f.post("a"));
  await f.expectMessages("a");
});

scenario([37], "a sync is partial", async (f, proxy) => {
  await f.connect();
  proxy.onResponse = (response, command) => {
    if (!response.ok?.conversations) return response;
    proxy.heal();
    return emptied(response, command, { partial: true });
  };
  await f.whileOffline(() => f.post("a"));
  await f.expectMessages("a");
});

scenario([38], "the user is added to a group while offline", async f => {
  await f.connect();
  const conv = `${f.conv}-new`;
  await f.asBackend("conv.put", { conv, title: "New", members: [f.peer] });
  await f.post("before the user joined", { conv });
  await f.expectMessages(...(await f.whileOffline(async () => f.postBacklog(160, await f.addGroup(conv)))));
});

scenario([38], "a direct conversation starts, and its first event is lost", async f => {
  await f.connect();
  f.conv = (await f.asBackend("conv.create", { as: f.peer, kind: "direct", members: [f.user] })).conv;
  await f.postUnseen("a");
  await f.post("b");
  await f.expectMessages("a", "b");
});

scenario([39], "the user is removed from groups, online and offline", async f => {
  const convs = [await f.addGroup(), await f.addGroup()];
  await f.connect();
  const remove = conv => f.asBackend("conv.remove", { conv, members: [f.user] });
  const reported = conv => f.until("the removal", () => f.reports("removed").some(one => one.conv === conv));
  await remove(convs[0]);
  await reported(convs[0]);
  await f.whileOffline(() => remove(convs[1]));
  await reported(convs[1]);
  await f.expectMessages();
});

scenario([41, 40], "a group is deleted and recreated with the same id", async f => {
  await f.connect();
  await f.whileOffline(async () => {
    await f.post("deleted");
    await f.asBackend("conv.delete", { conv: f.conv });
    await f.addGroup(f.conv);
    await f.post("new");
  });
  await f.expectMessages("new");
  assert.equal((await f.awaitReport("removed")).conv, f.conv);
});

for (const code of ["cursor_expired", "bad_request"])
  scenario([42], `the sync cursor is rejected with \`${code}\``, async (f, proxy) => {
    f.runBot();
    await f.expectReplies();
    proxy.onCommand = command => {
      if (command.cursor) return proxy.inject({ re: command.rid, err: { code, text: "injected", retry: false } });
      if (["sync", "conv.list"].includes(command.op)) proxy.heal();
      return command;
    };
    await f.whileOffline(() => f.post("a"));
    await f.expectReplies("re: a");
  });

scenarioRestarting("node")([43], "the node is rolled back, and reuses seqs", async (f, proxy) => {
  // Keep the client's cursor older than the snapshot, so that the node does not reject it.
  const { cursor } = await f.asBackend("sync", { as: f.user });
  proxy.onCommand = command => (command.cursor ? { ...command, cursor } : command);
  const rollBack = await snapshot(f.node);
  f.runBot();
  await f.post("lost");
  await f.until("the reply", () => proxy.commands("msg.send")[0]);
  // Without the acknowledgement, a correct bot would send the reply again.
  await f.until("the bot to be idle", () => proxy.isIdle());
  await f.whileOffline(async () => {
    await rollBack();
    for (const text of ["a", "b"]) await f.post(text);
  });
  await f.expectReplies("re: a", "re: b");
});

// -- automated replies --------------------------------------------------------

scenario([44, 47], "the bot echoes a mention", async f => {
  f.runBot();
  await f.post(`@${f.peer}`);
  await f.expectReplies(`re: @${f.peer}`);
  assert.deepEqual((await f.stored())[0].mentions ?? [], []);
});

scenarioRestarting("adapter")([45, 46], "the bot is killed with two replies in flight", async (f, proxy) => {
  const other = await f.addGroup();
  f.runBot();
  await f.expectReplies();
  // One reply never reaches the node. The other reply is stored, but never acknowledged.
  proxy.onCommand = command => command.body?.text !== "re: unsent" && command;
  proxy.onResponse = (response, { body }) => body?.text !== "re: stored" && response;
  proxy.onEvent = event => event.body?.text !== "re: stored" && event;
  await f.post("unsent", { conv: other });
  await f.until("the reply", () => proxy.commands("msg.send").some(({ conv }) => conv === other));
  await f.post("stored");
  await f.expectStored("re: stored");
  f.adapter.kill();
  await f.whileOffline(() => f.post("missed"));
  proxy.heal();
  f.adapter.start();
  f.runBot();
  await f.expectReplies("re: missed");
  await f.until("the unsent reply", async () => (await f.stored(other))[0]);
});

scenario([48], "a message is streamed", async f => {
  f.runBot();
  const { seq } = await f.post("half", { stream: true });
  await f.expectReplies();
  await f.asPeer("msg.append", { seq, offset: 4, text: " and half" });
  await f.asPeer("msg.close", { seq });
  await f.expectReplies("re: half and half");
});

scenario([49, 50], "buttons are clicked while the bot is offline", async f => {
  const buttons = { once: true, actions: [{ id: "yes", label: "Yes" }] };
  const requests = [await f.post("Deploy?", { ...buttons, as: f.user }), await f.post("forged", buttons)];
  f.runBot();
  await f.expectReplies("Deploy?", "re: forged");
  await f.whileOffline(async () => {
    for (const { seq } of requests) await f.asPeer("msg.act", { seq, action: "yes", cid: `click ${seq}` });
  });
  await f.expectReplies("clicked: yes");
});
