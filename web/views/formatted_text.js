// Builds the elements of a message's text from the tree of ui/markdown.js.

import { copyText } from "../ui/clipboard.js";
import { h, icon, iconButton } from "../ui/dom.js";
import { parseText } from "../ui/markdown.js";

const COPIED_MS = 2000;

/** Finds piles of accents on one letter, also of Thai and Lao vowels and emoji
 * modifiers. A browser's time to place them grows with the square of their
 * number, and no language has more than a few. */
const PILED_UP = /([\p{M}\p{Emoji_Modifier}\u0e33\u0eb3]{10})[\p{M}\p{Emoji_Modifier}\u0e33\u0eb3]+/gu;

/** Splits a text into several nodes, which look like one. A browser's time to
 * break a word into lines grows with the square of the word's length. */
export function pieces(text) {
  return text.replace(PILED_UP, "$1").match(/[^]{1,500}\p{M}*/gu) ?? [];
}

function codeBlock(children) {
  const code = h("code", {}, children);
  const showState = (name, label) => {
    button.replaceChildren(icon(name));
    button.title = button.ariaLabel = label;
  };
  const button = iconButton("copy", "Copy code", async () => {
    if (!await copyText(code.textContent))
      return;
    showState("check", "Copied");
    setTimeout(showState, COPIED_MS, "copy", "Copy code");
  });
  return h("div", { class: "code-block", dir: "ltr" }, h("pre", {}, code),
           button);
}

function build(node, buildMention) {
  const { text, user, tag, href, start } = node;
  if (!tag)
    return user ? buildMention(user, text) : pieces(text);
  const children = node.children.flatMap(child => build(child, buildMention));
  switch (tag) {
    case "a": // the title shows where it leads, whatever its text claims
      return h("a", { href, title: href, target: "_blank",
                      rel: "noopener noreferrer nofollow" }, children);
    case "pre":
      return codeBlock(children);
    case "heading": // a real one would become part of the page's outline
      return h("strong", { class: "heading" }, children);
    default:
      return h(tag, { start }, children);
  }
}

/** Returns the nodes of a text. `mentions`: the ids that it may mention.
 * `buildMention(id, typed)` returns the element of one. */
export function formattedText(text, mentions, buildMention) {
  return parseText(text, id => mentions.includes(id))
    .flatMap(node => build(node, buildMention));
}
