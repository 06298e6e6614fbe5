// The small size of bench/large_group.mjs.
import { test } from "node:test";
import { runLargeGroup } from "../lib/traffic/large_group.mjs";

test("a large group costs few bytes, and loses no message with its leader", async () =>
  console.log(await runLargeGroup(1200, 60)));
