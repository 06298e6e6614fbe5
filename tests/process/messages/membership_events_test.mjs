// `sync` may briefly omit a membership change, so the membership event must be delivered even when
// the connection's write queue is full. One large `sync` page can fill the queue, but only briefly,
// so this test keeps the socket blocked instead.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";

const EVENTS = {
  "a:left": "conv.removed",
  "a:deleted": "conv.removed",
  "a:joined": "conv.added",
  "a:created": "conv.added",
};
const missing = ({ events }) =>
  Object.keys(EVENTS).filter(id => !events.some(({ ev, conv }) => conv === id && ev === EVENTS[id]));

test("a client with a full write queue gets conv.added and conv.removed", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const [account] = await node.accounts("bob");
  const shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  const members = ["bob"];
  for (const conv of ["a:busy", "a:left", "a:deleted"]) await shop.ask("conv.put", { conv, members });
  await shop.ask("conv.put", { conv: "a:joined" });

  const blocked = await Client.open(node, account);
  blocked.pause();
  await shop.sendMany("a:busy", 600, () => "x".repeat(15000)); // overflows the socket buffers
  const witness = await Client.open(node, account);
  await shop.ask("conv.remove", { conv: "a:left", members });
  await shop.ask("conv.delete", { conv: "a:deleted" });
  await shop.ask("conv.add", { conv: "a:joined", members });
  await shop.ask("conv.put", { conv: "a:created", members });
  await witness.when("the node to send all events", () => missing(witness).length === 0);

  blocked.resume();
  await blocked.event("proof that the queue was full", ({ heads }) => heads?.["a:left"]);
  await blocked.when("all membership events", () => missing(blocked).length === 0);
  assert.deepEqual((await blocked.ask("sync", { since: { "a:left": 0, "a:busy": 600 } })).gone, ["a:left"]);
});
