// Tests how much traffic one message causes with the JavaScript SDK, including receipts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { countMessageMarks } from "../lib/costs/marks.mjs";
import { Node } from "../lib/node.mjs";

test("a message to 100 users, of whom 20 read it, takes at most 400 events and 50 KB", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const counts = await countMessageMarks(node, { userCount: 100, readers: 20, spreadMs: 0 });
  t.diagnostic(JSON.stringify(counts));
  assert(counts.markEvents >= 99 && counts.markEvents <= 119, "only the author hears of marks");
  assert(counts.events <= 400 && counts.bytes <= 50_000);
});
