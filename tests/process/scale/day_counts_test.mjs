// A small version of `./dev bench --day counts`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Generator, UNLIMITED } from "../../../bench/generator.mjs";
import { DAY_LIMITS, countDay } from "../lib/costs/day.mjs";
import { Node } from "../lib/node.mjs";

test("the cost per user and minute in the `day` scenario stays within the limits", async t => {
  const node = await Node.start({ args: UNLIMITED });
  t.after(() => node.remove());
  // One simulated company has conversations of every size. The speed-up lets more commands share a log sync, so
  // tests/actors/replica/deferral_test.cpp also counts syncs at a lower rate.
  const { report, counts } = await countDay(await Generator.of([node]), { users: 300, seconds: 120, speed: 8 });
  t.diagnostic(JSON.stringify(counts));
  assert(report.delivered > 0 && counts["client commands"] > 0);
  for (const [name, max] of Object.entries(DAY_LIMITS))
    assert(counts[name] <= max, `${counts[name]} ${name} per user and minute; the limit is ${max}`);
});
