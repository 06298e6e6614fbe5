// Adds the Markdown that makes pasted cells and code appear as they were copied.

import { codeBlockAt } from "../ui/markdown/code_blocks.js";
import { quotedCodeOf } from "./pasted_code.js";
import { tableOf } from "./pasted_table.js";

/** Longer text does not fit into a message, so the composer offers to attach it as it is. */
const LENGTH_MAX = 16_000;

/**
 * Returns the Markdown to insert instead of `pasted`, or null to paste it unchanged.
 * @param {string} pasted with "\n" as its line ending
 * @param {{draft: string, caret: number, hasHtmlTable: boolean}} context
 */
export function markdownOfPaste(pasted, { draft, caret, hasHtmlTable }) {
  const line = draft.slice(0, caret).split("\n").at(-1) ?? "";
  const isInCode = codeBlockAt(draft, caret) || line.split("`").length % 2 === 0;
  if (isInCode || pasted.length > LENGTH_MAX) return null;
  const markdown = tableOf(pasted, hasHtmlTable) ?? quotedCodeOf(pasted);
  return markdown && (line && markdown.trim().includes("\n") ? `\n${markdown}` : markdown);
}
