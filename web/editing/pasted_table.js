// Converts cells that were copied from a spreadsheet to a Markdown table.

import { parseText, plainText } from "../ui/markdown.js";
import { codeBlockOf, inlineCodeOf } from "./pasted_code.js";

/** A cell and the separator after it. Spreadsheets quote a cell that has a line break. */
const CELL = /(?:"((?:[^"]|"")*)"|([^\t\n]*))(\t|\n|$)/y;
/** Longer text does not fit into a message anyway. */
const LENGTH_MAX = 16_000;

function readRows(text) {
  const rows = [[]];
  CELL.lastIndex = 0;
  for (;;) {
    const [whole, quoted, plain, separator] = CELL.exec(text);
    const cell = /[\t\n]/.test(quoted ?? "")
      ? quoted.replaceAll('""', '"')
      : (plain ?? whole.slice(0, whole.length - separator.length));
    rows.at(-1).push(cell.replace(/\s+/g, " ").trim());
    if (!separator) return rows;
    if (separator === "\n") rows.push([]);
  }
}

function markdownOf([head, ...body]) {
  const lineOf = row => `| ${row.map(cell => cell.replaceAll("|", "\\|")).join(" | ")} |\n`;
  return [head, head.map(() => "---"), ...body].map(lineOf).join("");
}

/** Returns the text of each cell as a message would show it, or [] if it would show no table. */
function shownCells(rows) {
  const findRows = ({ tag, children = [] }) => (tag === "tr" ? [children] : children.flatMap(findRows));
  return parseText(markdownOf(rows))
    .flatMap(findRows)
    .map(row => row.map(cell => plainText(cell.children)));
}

/** Puts the cells that Markdown would change into inline code. Returns null if no table can show the rows exactly. */
function exactTableOf(rows) {
  const shown = shownCells(rows);
  const quoted = rows.map((row, y) => row.map((cell, x) => (cell === shown[y]?.[x] ? cell : inlineCodeOf(cell))));
  return shown.length > 0 && JSON.stringify(shownCells(quoted)) === JSON.stringify(rows) ? markdownOf(quoted) : null;
}

/** Aligns the columns in a code block. Returns null if that is too long for a message. */
function alignedBlockOf(rows) {
  const widths = rows[0].map((_, x) => Math.max(...rows.map(row => row[x].length)) + 2);
  if (rows.length * widths.reduce((sum, width) => sum + width) > LENGTH_MAX) return null;
  const lineOf = row => row.map((cell, x) => cell.padEnd(widths[x])).join("");
  return codeBlockOf(rows.map(row => lineOf(row).trimEnd()).join("\n"));
}

/**
 * Returns the table, or null unless `text` has several rows with the same number of tab-separated cells. Indented code
 * looks like that too, so indented cells count only if the clipboard also has an HTML table. An empty corner is no
 * indentation. Cells that are too many for a table become a code block.
 */
export function tableOf(text, hasHtmlTable) {
  if (!text.includes("\t") || text.length > LENGTH_MAX) return null;
  const rows = readRows(text.replace(/\r\n?/g, "\n").replace(/\n$/, ""));
  const [head, ...body] = rows;
  if (body.length === 0 || head.length < 2 || body.some(row => row.length !== head.length)) return null;
  if (!hasHtmlTable && /\n\t|\t /.test(text)) return null;
  return exactTableOf(rows) ?? alignedBlockOf(rows) ?? codeBlockOf(text);
}
