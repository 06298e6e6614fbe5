// Finds the channel references in imported messages: Slack's `#general` and Mattermost's `~town-square`.

import { foldName } from "../names.js";

/** As for other links, the rest stay plain text. */
const LINKS_MAX = 50;
/** Channel names have no capital letters, and "#123" is usually a ticket. */
const REFERENCE = /(?<=^|[\s("'“])([#~](?=[\d_-]{0,79}[\p{Ll}\p{Lo}])[\p{Ll}\p{Lo}\p{M}\d_-]{1,80})(?![\p{L}\d_/-])/u;
/** By the prefix of a message's `cid`. The importer uses `import` for a part of a split message from either source. */
const SIGNS = new Map(Object.entries({ slack: "#", mm: "~", import: "#~" }));

/** @typedef {{text?: string, user?: string, tag?: string, children?: Node[], onClick?: () => void}} Node */

/**
 * Gives each reference outside code and links a node of its own, whose `onClick` calls `open`.
 * @param {Node[]} nodes the parsed text of the message
 * @param {{imported?: boolean, cid?: string}} message
 * @param {(reference: string) => void} open
 * @returns {Node[]}
 */
export function withGroupLinks(nodes, { imported, cid = "" }, open) {
  const signs = imported && SIGNS.get(cid.split("-")[0]);
  if (!signs) return nodes;
  let count = 0;
  /** @type {(node: Node) => Node | Node[]} */
  const link = node => {
    if (node.user || ["a", "code", "pre"].includes(node.tag ?? "")) return node;
    if (node.text === undefined) return { ...node, children: node.children?.flatMap(link) };
    return node.text
      .split(REFERENCE)
      .map((text, i) =>
        i % 2 && signs.includes(text[0]) && ++count <= LINKS_MAX ? { text, onClick: () => open(text) } : { text },
      );
  };
  return nodes.flatMap(link);
}

/**
 * Opens the user's group that `#name` or `~name` refers to. If there are several or none, searches for the name.
 * @param {any} store
 * @param {string} reference
 */
function openGroup(store, reference) {
  const slugOf = (/** @type {string} */ text) => foldName(text).replace(/[^\p{L}\d]+/gu, "-");
  const name = reference.slice(1);
  const found = store.sorted().filter((/** @type {{title: string}} */ { title }) => slugOf(title) === slugOf(name));
  if (found.length === 1) store.goTo(found[0].conv);
  // Mattermost's `~town-square` has the title "Town Square".
  else store.showSwitcher(reference.startsWith("~") ? name.split("-")[0] : name);
}

/** @type {(message: {imported?: boolean, cid?: string}, store: any) => (nodes: Node[]) => Node[]} */
export const linkerOf = (message, store) => nodes =>
  withGroupLinks(nodes, message, reference => openGroup(store, reference));
