// Reads the table "When access ends" in SECURITY.md, which is the only place that states its bounds.
// Each row needs a function in endings.mjs. Each column needs a probe in channels.mjs, or is tested
// by tests/browser/page/access_test.mjs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { channels } from "./channels.mjs";
import { endings } from "./endings.mjs";
import { day, hour } from "./scene.mjs";

/// For each bound, the time from which a channel must deliver nothing. `times` has the time of the
/// `event`, the token's `expiry`, and the end of `http` access.
export const deadlines = {
  "at once": times => times.event,
  expiry: times => times.expiry,
  "+1 hour": times => times.http + hour,
  "+lease": times => times.http + 30 * day,
};

const boundsByColumn = {
  ...Object.fromEntries(Object.keys(channels).map(name => [name, [...Object.keys(deadlines), "no access"]])),
  "Online browser": ["at once", "expiry", "no cache"],
  "Offline browser": ["expiry", "no cache"],
};

const text = readFileSync(new URL("../../../SECURITY.md", import.meta.url), "utf8");
const [section] = text.split("### When access ends")[1].split("\n#");
const cellsOf = line => line.split(/\s*\|\s*/).slice(1, -1);
const [[, ...columns], , ...lines] = section.match(/^\|.*/gm).map(cellsOf);
assert.deepEqual([...columns].sort(), Object.keys(boundsByColumn).sort());
assert.deepEqual(
  lines.map(([event]) => event),
  Object.keys(endings),
);

/// The rows, as { event, bounds }. `bounds` maps each column's name to the text of its cell.
export const rows = lines.map(([event, ...cells]) => {
  assert.equal(cells.length, columns.length, event);
  for (const [i, bound] of cells.entries()) {
    assert(boundsByColumn[columns[i]].includes(bound), `${event}, ${columns[i]}: unknown bound "${bound}"`);
    assert(section.includes(`- **${bound}:**`), `SECURITY.md does not explain "${bound}"`);
  }
  return { event, bounds: Object.fromEntries(columns.map((column, i) => [column, cells[i]])) };
});
