// Tests the placeholders that keep unsent messages in order, and where the "New messages" divider stays.

import assert from "node:assert/strict";
import { it } from "node:test";

import { MemoryStorage } from "../../../web/browser/storage.js";
import { Store } from "../../../web/state/store.js";
import { Written } from "../../../web/state/written.js";
import { connected, oneGroup } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function openTab(node, storage = new MemoryStorage()) {
  const written = new Written("anna", storage);
  const { client } = await connected(node, { outboxStore: written });
  const store = new Store(client, { written });
  store.open("c");
  await settled();
  return Object.assign(store, { written });
}

it("a placeholder whose files were lost does not block its conversation", async () => {
  const { node, group } = oneGroup();
  const store = await openTab(node);
  store.unsent.reserve("c", "lost", 0);
  store.send("later");
  await settled();
  assert.deepEqual(
    group.log.map(({ body }) => body.text),
    ["later"],
  );
});

for (const moment of ["before", "after"])
  it(`a message is sent if another tab releases its placeholder ${moment} it is filled`, async () => {
    const { node, group } = oneGroup();
    const storage = new MemoryStorage();
    const [first, second] = [await openTab(node, storage), await openTab(node, storage)];
    node.intercept = ({ op }) => op === "msg.send" && moment === "after"; // the first tab's attempt is lost
    first.unsent.reserve("c", "photo", first.client.nodeTime());
    second.client.outbox.adopt(second.written.load());
    if (moment === "before") second.unsent.release("c", "photo");
    first.send("The view", undefined, { cid: "photo" });
    node.intercept = () => false;
    second.unsent.release("c", "photo");
    second.client.emit("outbox", { conv: "c" });
    await settled();
    assert.equal(group.log[0].body.text, "The view");
  });

it("looking away moves the divider only when a new message arrives", async () => {
  const { node, group } = oneGroup(2);
  const store = await openTab(node);
  store.markSeen();
  store.lookAway();
  assert.equal(store.dividerOf("c"), 0);
  node.tellEntry(group.say("ben", "new"));
  assert.equal(store.dividerOf("c"), 2);
});
