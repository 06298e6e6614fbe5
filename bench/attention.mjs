// Measures the cost of receipts, reconnects and logins with the JavaScript SDK, and fails if a cost exceeds
// its limit. The process tests run the same scenarios at a smaller scale.
//
// Usage: node attention.mjs RESULTS
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { countMessageMarks } from "../tests/process/lib/costs/marks.mjs";
import { countLoginPresence } from "../tests/process/lib/costs/presence.mjs";
import { countReconnect } from "../tests/process/lib/costs/resume.mjs";
import { Node } from "../tests/process/lib/node.mjs";
import { isSmokeTest, sized } from "./smoke.mjs";

const rows = [];

/// Each measurement starts a new node, because some counters are node-wide.
async function measure(count, sizes) {
  const node = await Node.start({ args: ["--commands-per-second", "0", "--user-commands-per-second", "0"] });
  return count(node, sizes).finally(() => node.remove());
}

function addRow(name, value, unit, max) {
  const isMet = value <= max;
  rows.push({ name, value, unit, max });
  console.log(`${name}: ${Number(value.toFixed(1))} ${unit}, at most ${max}${isMet ? "" : ": MISSED"}`);
  if (!isMet && !isSmokeTest) process.exitCode = 1;
}

// The pass thresholds scale with the number of group members, to check that the cost grows linearly.
for (const userCount of sized([50, 100], [10])) {
  const readers = userCount / 5;
  const { events, bytes } = await measure(countMessageMarks, { userCount, readers, spreadMs: 1000 });
  addRow(`a message to ${userCount} people, ${readers} read it`, events, "events", 4 * userCount);
  addRow(`a message to ${userCount} people, traffic`, bytes / 1000, "KB", userCount / 2);
}

const large = await measure(countMessageMarks, {
  userCount: sized(1000, 10),
  readers: sized(200, 2),
  spreadMs: sized(3000, 0),
});
addRow("a message to 1000 people, 200 read it", large.logEntries, "log entries", 10);
addRow("a message to 1000 people, mark.delivered", large.deliveredMarks, "commands", 0);

for (const conversations of sized([300, 3000], [300])) {
  const { reconnect } = await measure(countReconnect, { conversations });
  addRow(`a reconnect with ${conversations} unchanged conversations`, reconnect.bytes / 1000, "KB", 4);
}

const login = await measure(countLoginPresence, { userCount: sized(1000, 50), groupsEach: 10, groupSize: 50 });
addRow("presence for each of 1000 logins, in ten groups of 50", login.events, "events", 40);

writeFileSync(join(process.argv[2], "attention.json"), JSON.stringify({ rows }));
