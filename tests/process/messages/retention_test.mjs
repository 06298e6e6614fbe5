// Tests `--keep-messages` and per-group retention periods, with a real node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { Node, run } from "../lib/node.mjs";

const dayS = 86400;

test("the shorter retention period applies, and members see where the history starts", async t => {
  const node = await Node.start({ args: ["--keep-messages", "365d"] });
  t.after(() => node.remove());
  const ann = await Client.open(node, ...(await node.accounts("ann")));
  const shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  assert.equal(ann.session.keep_messages_s, 365 * dayS);
  const messages = [400, 100, 1].map(days => ({
    from: ann.user,
    cid: `${days}`,
    body: { days },
    ts: Date.now() - days * dayS * 1000,
  }));
  for (const [days, kept] of [
    [500, [100, 1]],
    [30, [1]],
  ]) {
    const conv = `a:${days}`;
    await shop.ask("conv.put", { conv, members: [ann.user] });
    const { seq } = await shop.ask("conv.update", { conv, keep_messages_s: days * dayS });
    await shop.ask("msg.import", { conv, messages });
    const first = seq + 4 - kept.length;
    await ann.event("the expiry", e => e.ev === "conv.expired" && e.conv === conv && e.first_seq === first);
    const page = await ann.ask("msg.history", { conv, after: 0 });
    assert.deepEqual([page.first_seq, page.from_seq], [first, first]);
    assert.deepEqual(
      page.messages.map(({ body }) => body.days),
      kept,
    );
    assert.equal((await ann.ask("conv.info", { conv })).keep_messages_s, days * dayS);
    assert.equal(await ann.rejection("conv.update", { conv, keep_messages_s: 0 }), "forbidden");
    assert.equal(await shop.rejection("conv.update", { conv, keep_messages_s: 1 }), "bad_request");
  }
});

test("an ambiguous duration is rejected", async () => {
  for (const time of ["6m", "365", "0d"]) {
    const { code, stderr } = await run(["--keep-messages", time]);
    assert.notEqual(code, 0);
    assert.match(stderr, /keep-messages/);
  }
});
