// Runs the conformance scenarios for both SDKs, or for the adapter on the command line.
// Usage: conformance_test.mjs [--rule NUMBER,...] [COMMAND...]
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { Adapter, Fixture, startServer } from "./fixture.mjs";
import { scenarios } from "./scenarios.mjs";

const pathOf = name => fileURLToPath(new URL(name, import.meta.url));
const args = process.argv.slice(2);
const wanted = args[0] === "--rule" && String(args.splice(0, 2)[1]).split(",").map(Number);
const chosen = scenarios.filter(({ rules }) => !wanted || rules.some(rule => wanted.includes(rule)));

function findAdapters() {
  if (args.length > 0) return { [args.join(" ")]: args };
  const python = execFileSync(pathOf("../../../scripts/deps/python.sh"), { encoding: "utf8" }).trim();
  return { JavaScript: [process.execPath, pathOf("adapter.mjs")], Python: [python, pathOf("adapter.py")] };
}

test("the scenarios cover exactly the checklist's bot rules", () => {
  const checklist = readFileSync(pathOf("../../../docs/reference/protocol/checklist.md"), "utf8");
  const rules = checklist
    .match(/^\| \d.*/gm)
    .map(row => /^\| (\d+) \| (Bot )?\| .*\]\(.*\. \|$/.exec(row) ?? assert.fail(`not a rule with a link: ${row}`));
  assert.equal(new Set(rules.map(([, number]) => number)).size, rules.length, "a rule number is used twice");
  assert.deepEqual(
    new Set(scenarios.flatMap(scenario => scenario.rules)),
    new Set(rules.filter(([, , bot]) => bot).map(([, number]) => Number(number))),
  );
});

// The scenarios run concurrently, because they mostly wait for a client's backoff or timeout.
test("conformance", { concurrency: 12 }, async suite => {
  assert(chosen.length > 0, "--rule needs the number of a bot rule");
  const adapters = Object.entries(findAdapters()).map(([name, command]) => ({
    name,
    command,
    adapter: new Adapter(suite, command),
  }));
  const server = await startServer(suite);
  const runs = chosen.flatMap(({ rules, title, restarts, run }) =>
    adapters.map(({ name, command, adapter }) =>
      suite.test(`${name}: rule ${rules.join(", ")}: ${title}`, async t => {
        const ownServer = restarts === "node" && (await startServer(t));
        const ownAdapter = restarts === "adapter" && new Adapter(t, command);
        await new Fixture(ownServer || server, ownAdapter || adapter).run(run);
      }),
    ),
  );
  await Promise.all(runs);
});
