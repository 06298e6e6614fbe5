// Converts cells that were copied from a spreadsheet to a Markdown table.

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
    rows.at(-1).push(cell.replace(/\s+/g, " ").trim().replaceAll("|", "\\|"));
    if (!separator) return rows;
    if (separator === "\n") rows.push([]);
  }
}

/**
 * Returns the table, or null unless `text` has several rows with the same number of tab-separated cells. Indented code
 * looks like that too, so indented cells count only if the clipboard also has an HTML table.
 */
export function tableOf(text, hasHtmlTable) {
  if (!text.includes("\t") || text.length > LENGTH_MAX) return null;
  const rows = readRows(text.replace(/\r\n?/g, "\n").replace(/\n$/, ""));
  const [head, ...body] = rows;
  if (body.length === 0 || head.length < 2 || body.some(row => row.length !== head.length)) return null;
  if (!hasHtmlTable && /^\t|\t /m.test(text)) return null;
  return [head, head.map(() => "---"), ...body].map(row => `| ${row.join(" | ")} |\n`).join("");
}
