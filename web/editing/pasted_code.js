// Puts backticks around pasted code that Markdown would otherwise change.

import { parseText, plainText } from "../ui/markdown.js";

/** Only the start and the end of a longer line are examined, which keeps the patterns fast. */
const EDGE_MAX = 100;
/** Matches a trimmed line that is typical of code, and rare in prose. */
const CODE_LINE = new RegExp(
  [
    /[{}]$|[\w)\]"'];$|^[)\]]/, // the end of a statement or block
    /^([\w*&.[\]$]+ ){0,2}[\w*&.[\]$]+ ?[-+*/:|]?= ?[^\s=]/, // an assignment
    /^[\w.]+\(.*[(),]$/, // a call
    /^(def|class|if|elif|else|for|while|with|try|except)\b.*:$|^(import|from) [\w.]+( import|$)|^return\b/,
    /^(SELECT|FROM|WHERE|INSERT|UPDATE|CREATE) |^#(!|include|define)|^@@ |^(\+\+\+|---) \S|^(\$|>>>) |^\/\*/,
    /^(sudo|ls|rm|cp|mv|cd|grep|find(?= [-./~])|git|sed|awk|tar|curl|echo|docker|kubectl) (\S+ ){0,2}[-./'"*~$]/,
    /^(- )?"?[a-z_][\w.-]*"?: (\S+|["'[].*)$/, // a key in YAML or JSON
    /\b[a-z] \*[a-z]\* [\d(]/, // a product, as in w *h* 2
  ]
    .map(({ source }) => source)
    .join("|"),
);
/** Comments, and keys and items in YAML, look like headings and lists, so they count neither as code nor as prose. */
const NEUTRAL_LINE = /^(#|\/\/|[-+*]|[\w.-]+:$|$)/;

/** @param {string} text */
function looksLikeCode(text) {
  const lines = text
    .split("\n")
    .map(line => line.trim())
    .map(line => (line.length > 2 * EDGE_MAX ? line.slice(0, EDGE_MAX) + line.slice(-EDGE_MAX) : line));
  const code = lines.filter(line => CODE_LINE.test(line)).length;
  return code > 0 && code >= lines.filter(line => !CODE_LINE.test(line) && !NEUTRAL_LINE.test(line)).length;
}

/**
 * Returns `text` as inline code, which shows every character.
 * @param {string} text
 */
export const inlineCodeOf = text => (text.includes("`") ? `\`\` ${text} \`\`` : `\`${text}\``);

/**
 * Returns `text` as a code block, with a fence that is longer than any in the text.
 * @param {string} text
 */
export function codeBlockOf(text) {
  const longest = [...text.matchAll(/`+/g)].reduce((most, [run]) => Math.max(most, run.length), 2);
  const fence = "`".repeat(longest + 1);
  return `${fence}\n${text.replace(/\n$/, "")}\n${fence}\n`;
}

/**
 * Returns `text` in backticks. Returns null if it is prose, has a code block already, or would be shown as it is.
 * @param {string} text
 */
export function quotedCodeOf(text) {
  if (text.includes("```") || !looksLikeCode(text)) return null;
  const isBlock = text.trim().includes("\n");
  const losesIndent = isBlock && /^\n*[ \t]/.test(text); // a message is trimmed when it is sent
  if (!losesIndent && plainText(parseText(text)) === text.replace(/\s+/g, " ").trim()) return null;
  return isBlock ? codeBlockOf(text) : text.replace(text.trim(), inlineCodeOf);
}
