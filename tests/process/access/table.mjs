// Reads the tables "When access ends" in SECURITY.md, which is the only place that states their bounds.
// Each row of the first table needs a function in endings.mjs. Each column needs a probe in channels.mjs,
// or is tested by tests/browser/page/access_test.mjs. links.mjs has the second table's rows and columns.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { channels } from "./channels.mjs";
import { endings } from "./endings.mjs";
import { linkEvents, links } from "./links.mjs";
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
const tables = section.match(/(^\|.*\n)+/gm);

/// Returns the rows, as { event, bounds }. `bounds` maps each column's name to the text of its cell.
function readTable(table, events, allowed) {
  const [[, ...columns], , ...lines] = table.trim().split("\n").map(cellsOf);
  assert.deepEqual([...columns].sort(), Object.keys(allowed).sort());
  assert.deepEqual(
    lines.map(([event]) => event),
    Object.keys(events),
  );
  return lines.map(([event, ...cells]) => {
    assert.equal(cells.length, columns.length, event);
    for (const [i, bound] of cells.entries()) {
      assert(allowed[columns[i]].includes(bound), `${event}, ${columns[i]}: unknown bound "${bound}"`);
      assert(section.includes(`- **${bound}:**`), `SECURITY.md does not explain "${bound}"`);
    }
    return { event, bounds: Object.fromEntries(columns.map((column, i) => [column, cells[i]])) };
  });
}

assert.equal(tables.length, 2);
export const rows = readTable(tables[0], endings, boundsByColumn);
export const linkRows = readTable(tables[1], linkEvents, {
  ...Object.fromEntries(Object.keys(links).map(name => [name, ["ends", "valid", "n/a"]])),
  "Email address": ["kept", "unconfirmed", "replaced", "removed", "n/a"],
});
