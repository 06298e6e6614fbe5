// Tests the immutable snapshots of CaucusStore, and the React hooks that are built on them.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { parseHTML } from "linkedom";
import { act, createElement, StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { renderToString } from "react-dom/server";

import { CaucusStore } from "../../../clients/javascript/store.js";
import { connected, LONG_MS, oneConversation, oneGroup } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";
import { importHooks } from "../support/hooks.mjs";
import { randomName, randomObject } from "../support/random_data.mjs";

async function withStore(count = 2) {
  const node = oneConversation(count);
  node.addConversation("other", 1);
  const { client, timers } = await connected(node);
  const store = new CaucusStore(client, { timers });
  store.watchConversation("c");
  await settled();
  return { node, client, timers, store };
}

/** Makes the fake node respond to `op` with `reply(command)`. */
function respond(node, op, reply) {
  node.intercept = (command, socket) => {
    if (command.op === op) socket.say({ re: command.rid, ...reply(command) });
    return command.op === op;
  };
}

const capitals = ({ users }) => ({
  ok: { profiles: users.map(user => ({ user, name: user.toUpperCase(), about: "" })) },
});

describe("a snapshot", () => {
  it("is immutable, and shares unchanged parts with the next one", async () => {
    const { node, store } = await withStore();
    const [before, other] = [store.conversation("c"), store.conversation("other")];
    const copy = structuredClone(before);
    node.tellEntry(node.conversations.get("c").edit("ben", 2, "new"));
    const after = store.conversation("c");
    assert.deepEqual(before, copy);
    assert.equal(after.messages[1].body.text, "new");
    assert.equal(after.messages[0], before.messages[0]);
    assert.equal(after.unsent, before.unsent);
    assert.equal(store.conversation("other"), other);
    assert.throws(() => {
      after.messages[0].body.text = "";
    }, TypeError);
  });

  it("has the first page, and then older ones", async () => {
    const { client, store } = await withStore(60);
    assert.equal(store.conversation("c").messages.length, 50);
    await client.loadOlder("c");
    const { messages, hasOlder } = store.conversation("c");
    assert.deepEqual([messages.length, hasOlder], [60, false]);
  });

  it("shows a sent message exactly once at all times", async () => {
    const { client, store } = await withStore(0);
    const counts = new Set();
    store.subscribe(() => {
      const { unsent, messages } = store.conversation("c");
      counts.add(`${unsent.length} unsent, ${messages.length} stored`);
    });
    await client.send("c", { text: "hi" });
    await settled();
    assert.deepEqual([...counts], ["1 unsent, 0 stored", "0 unsent, 1 stored"]);
  });

  it("says why a message was rejected", async () => {
    const { node, client, store } = await withStore();
    respond(node, "msg.send", () => ({ err: { code: "refused", text: "No links." } }));
    await assert.rejects(client.send("c", { text: "hi" }));
    assert.equal(store.conversation("c").unsent[0].error.message, "No links.");
  });

  it("follows a streamed message", async () => {
    const { node, store } = await withStore(0);
    node.tellEntry(node.conversations.get("c").put("ben", { cid: "1", body: { text: "a" }, stream: "open" }));
    const before = store.conversation("c");
    node.tell({ ev: "msg.appended", conv: "c", seq: 1, offset: 1, text: "b" });
    assert.deepEqual(
      [before, store.conversation("c")].map(({ messages }) => messages[0].body.text),
      ["a", "ab"],
    );
  });

  it("is null before the user is added, and after the user is removed", async () => {
    const { node, store } = await withStore();
    store.watchConversation("late");
    await settled();
    assert.equal(store.conversation("late"), null);
    node.addConversation("late", 3, { rights: ["send"], joined_after: 3 });
    node.tell({ ev: "conv.added", conv: "late" });
    await settled();
    const { messages, rights } = store.conversation("late");
    assert.deepEqual([messages.length, rights, store.unreadTotal()], [3, ["send"], 6]);
    node.tell({ ev: "conv.removed", conv: "late" });
    assert.deepEqual([store.conversation("late"), store.unreadTotal()], [null, 3]);
  });

  it("has a watched peer's presence, even if the first direct message arrives before the response", async () => {
    const { node, store } = await withStore();
    store.watchPresence("ben");
    await null; // the request is now in flight
    node.tell({ ev: "conv.added", conv: "c", kind: "direct", members: ["ben"] });
    await settled();
    assert.equal(store.presence("ben").status, "online");
  });

  it("gets all names with one request, and retries it", async () => {
    const { node, timers, store } = await withStore();
    respond(node, "profile.get", () => ({ err: { code: "unavailable", retry: true } }));
    ["ben", "cat"].forEach(user => store.watchProfile(user));
    await settled();
    assert.equal(store.profile("cat").name, "cat");
    respond(node, "profile.get", capitals);
    await timers.advance(LONG_MS);
    assert.deepEqual([store.profile("cat").name, node.count("profile.get")], ["CAT", 2]);
  });
});

it("<CaucusChat> renders on a server", async () => {
  const { CaucusChat } = await importHooks();
  assert.equal(
    renderToString(
      createElement(CaucusChat, { server: "/chat", user: "ann", className: "wide", getToken: () => "token" }),
    ),
    '<caucus-chat server="/chat" user="ann" class="wide"></caucus-chat>',
  );
});

it("the hooks show typing, presence and receipts, and unsubscribe", async () => {
  const { CaucusProvider, usePresence, useReceipts, useTyping } = await importHooks();
  const { window, document } = parseHTML("<main></main>");
  Object.assign(globalThis, { window, IS_REACT_ACT_ENVIRONMENT: true });
  const { node } = oneGroup(1);
  respond(node, "conv.members", () => ({ ok: { members: [{ user: "ben", delivered: 1, read: 0 }] } }));
  const { client } = await connected(node);
  const Chat = () => [useTyping("c"), usePresence("ben")?.status, useReceipts("c")[0]?.read].join();
  const main = document.querySelector("main");
  const root = createRoot(main);
  await act(async () =>
    root.render(createElement(StrictMode, null, createElement(CaucusProvider, { client }, createElement(Chat)))),
  );
  await act(settled);
  assert.deepEqual(node.watched, new Set(["c", "ben"]));
  await act(async () => {
    client.emit("typing", { conv: "c", user: "ben", on: true });
    client.emit("presence", { user: "ben", status: "busy", last_seen: 0 });
    client.emit("mark", { conv: "c", user: "ben", read: 1 });
  });
  assert.equal(main.textContent, "ben,busy,1");
  await act(async () => root.unmount());
  await settled();
  assert.equal(node.watched.size, 0);
});

it("a React hook renders again when its result changes, and only then", async () => {
  const { CaucusProvider, useConversation, useInbox, useProfile, useUnreadTotal } = await importHooks();
  const { window, document } = parseHTML("<main></main>");
  Object.assign(globalThis, { window, IS_REACT_ACT_ENVIRONMENT: true });
  const node = oneConversation(1);
  node.addConversation("other", 0);
  respond(node, "profile.get", capitals);
  const { client } = await connected(node);
  let renders = 0;
  const Badge = () => `${useUnreadTotal()} in ${useInbox().length}, `;
  function Chat() {
    ++renders;
    const message = useConversation("c").messages.at(-1);
    return `${useProfile(message?.from)?.name}: ${message?.body.text}`;
  }
  const main = document.querySelector("main");
  const textAfter = async change => {
    await act(async () => change());
    await act(settled);
    return main.textContent;
  };

  assert.equal(
    await textAfter(() =>
      createRoot(main).render(
        createElement(
          StrictMode,
          null,
          createElement(CaucusProvider, { client }, createElement(Badge), createElement(Chat)),
        ),
      ),
    ),
    "1 in 2, BEN: text 1",
  );
  assert.equal(node.count("msg.history"), 1);
  assert.equal(await textAfter(() => node.tellEntry(node.append("c", "cat", "hi"))), "2 in 2, CAT: hi");
  renders = 0;
  assert.equal(await textAfter(() => node.tellEntry(node.append("other", "ben", "ho"))), "3 in 2, CAT: hi");
  assert.equal(renders, 0);
});

it("random bodies and data pass the store and the hooks, in every state", async () => {
  const { CaucusProvider, useConversation } = await importHooks();
  const { window, document } = parseHTML("<main></main>");
  Object.assign(globalThis, { window, IS_REACT_ACT_ENVIRONMENT: true });
  const node = oneConversation(1);
  const { client } = await connected(node);
  let shown;
  const Chat = () => {
    shown = useConversation("c");
  };
  await act(async () =>
    createRoot(document.querySelector("main")).render(createElement(CaucusProvider, { client }, createElement(Chat))),
  );
  const tell = fields =>
    act(() => {
      node.tellEntry(node.conversations.get("c").put("ben", fields));
      return settled();
    });
  for (let i = 0; i < 100; ++i) {
    const [body, data] = [randomObject(), randomObject()];
    await tell({ cid: `c${i}`, body: randomObject(), ...(i % 2 && { stream: "open" }) });
    const target = shown.messages.at(-1).seq;
    await tell({ ev: "message.reaction", target, reaction: randomName(), on: true });
    await tell({ ev: "message.closed", target, body: randomObject(), stream: "done" });
    await tell({ ev: "message.edited", target, body });
    await tell({ ev: "conv.updated", title: randomName(), open: false, data });
    assert.deepEqual([shown.messages.at(-1).body, shown.data], [body, data]);
  }
});
