// Reads the table "Who sees what" in the permissions reference, which is its only declaration. Each
// row needs markers in markers.mjs, and each column needs a viewer in scene.mjs.
import assert from "node:assert/strict";
import { readText } from "../lib/contract/contract_files.mjs";

const [section] = readText("docs/reference/permissions.md").split("## Who sees what\n")[1].split("\n#");
const cellsOf = line => line.split(/\s*\|\s*/).slice(1, -1);
const [[, ...columns], , ...lines] = section.match(/^\|.*/gm).map(cellsOf);

export const roles = columns;

/// Maps each kind of data to the roles that may read it.
export const readers = new Map(
  lines.map(([kind, ...cells]) => {
    assert.equal(cells.length, roles.length, kind);
    for (const cell of cells) assert(["yes", "-"].includes(cell), `${kind}: unknown cell "${cell}"`);
    return [kind, roles.filter((_, i) => cells[i] === "yes")];
  }),
);
