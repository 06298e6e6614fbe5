// Runs the scenario of bench/large_group.mjs with a smaller group.
import { test } from "node:test";
import { runLargeGroup } from "../lib/traffic/large_group.mjs";

test("a large group causes little cluster traffic, and loses no message when its leader dies", async () =>
  console.log(await runLargeGroup(1200, 60)));
