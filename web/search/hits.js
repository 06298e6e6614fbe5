// Finds the place in a rendered message at which a search matched it.

import { patternOfMatches } from "./context.js";

/** @typedef {{conv: string, seq: number}} Result */

/**
 * The results of each store's latest search, which the user may go on to open.
 * @type {WeakMap<object, Result[]>}
 */
const latestResults = new WeakMap();

/** @type {(store: object, results: Result[]) => void} */
export function rememberResults(store, results) {
  latestResults.set(store, results);
}

/**
 * Joins the text nodes in `element`, with a space between elements. Returns the text, and where each node starts in it.
 * @param {Element} element
 */
function readText(element) {
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  const nodes = [];
  let text = "";
  for (let node; (node = /** @type {Text | null} */ (walker.nextNode())); ) {
    if (!(node.previousSibling instanceof Text) && /^\S\S$/.test(text.slice(-1) + node.data.charAt(0))) text += " ";
    nodes.push({ node, start: text.length });
    text += node.data;
  }
  return { text, nodes };
}

/**
 * Returns the range of the first match in `element`, the text of message `seq`. Null if that is no search result.
 * @param {Element} element
 * @param {number} seq
 * @param {{openConv: string}} store
 */
export function findHit(element, seq, store) {
  const result = latestResults.get(store)?.find(one => one.conv === store.openConv && one.seq === seq);
  const pattern = result && patternOfMatches(result);
  if (!pattern) return null;
  const { text, nodes } = readText(element);
  const match = pattern.exec(text);
  const place = match && nodes.findLast(({ start }) => start <= match.index);
  if (!match || !place) return null;
  const range = new Range();
  range.setStart(place.node, match.index - place.start);
  range.setEnd(place.node, Math.min(range.startOffset + match[0].length, place.node.length));
  return range;
}
