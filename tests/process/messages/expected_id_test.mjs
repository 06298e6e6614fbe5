// Tests that a command which addresses a message by its seq can also pass the expected message id as a
// precondition.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";

test("a command with the id of another message changes nothing", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const shop = await Client.connect(node);
  assert((await shop.ask("hello", { token: await addKey(node, "shop") })).cluster_version >= 4);
  const conv = "a:1";
  await shop.ask("conv.put", { conv });
  const other = await shop.send(conv, "other");
  const { seq, id } = await shop.send(conv, "", { stream: true, actions: [{ id: "yes", label: "Yes" }] });
  const state = () => Promise.all([shop.ask("msg.history", { conv }), shop.ask("report.list")]);
  const body = { text: "new" };
  for (const [op, fields] of Object.entries({
    "msg.append": { offset: 0, text: "x" },
    "msg.close": {},
    "msg.act": { action: "yes", cid: "click" },
    "msg.edit": { body },
    "msg.react": { reaction: "👍" },
    "msg.pin": {},
    "msg.send": { body, cid: "reply" },
    "msg.report": {},
    "report.close": {},
    "msg.delete": {},
  })) {
    const naming = id => ({
      conv,
      ...fields,
      ...(op === "msg.send" ? { reply_to: seq, reply_to_id: id } : { seq, id }),
    });
    const before = await state();
    assert.equal(await shop.rejection(op, naming(other.id)), "message_not_found", op);
    assert.deepEqual(await state(), before, op);
    await shop.ask(op, naming(id));
    assert.notDeepEqual(await state(), before, op);
  }
  for (const wrong of ["", "0", "x", 7])
    assert.equal(await shop.rejection("msg.delete", { conv, seq, id: wrong }), "bad_request");
  await shop.ask("user.put", { user: "outsider" });
  assert.equal(await shop.rejection("msg.report", { as: "outsider", conv, seq, id: other.id }), "conv_not_found");
});
