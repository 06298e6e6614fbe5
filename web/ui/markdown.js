// Reads the formatting of a message: CommonMark with ~~strikethrough~~, where each
// newline is a line break. The result is a tree of plain objects, never HTML:
//
//   {text, user?}                   text; with `user`, a mention
//   {tag, children, href?, start?}  an element

import MarkdownIt from "markdown-it";

import { filesText } from "../files/kinds.js";
import { beginningOf, textOf } from "./format.js";
import { linkParts } from "./links.js";
import { mentionParts, MENTIONS_MAX } from "./mentions.js";

/** A text that nests deeper, or has more elements, is shown as it was typed.
 * Thousands of elements would block the browser for half a second. */
const NESTING_MAX = 12;
const ELEMENTS_MAX = 1000;
/** Further bare addresses and mentions stay plain text, for the same reason. */
const MARKS_MAX = 200;
/** A summary reads only this much, because the list of conversations has many. */
const SUMMARY_SOURCE_MAX = 1000;
const BLOCKS = new Set(["blockquote", "ul", "ol", "li", "pre", "heading"]);

/** Splits a text at its bare addresses and mentions. */
function findMarks(text, isUser) {
  return linkParts(text).flatMap(
    part => part.href ? part : mentionParts(part.text, isUser));
}

/** Returns a flag for each position: it is inside an address or a mention. */
function maskMarks(source, isUser) {
  const mask = new Uint8Array(source.length);
  let start = 0;
  for (const { text, href, user } of findMarks(source, isUser)) {
    let { length } = text;
    while (href && "_~".includes(text[length - 1])) // may close _italics_
      --length;
    if (href || user)
      mask.fill(1, start, start + length);
    start += text.length;
  }
  return mask;
}

/** A rule for the parser: example.org/__init__.py has no bold part. */
function keepMarksWhole(state, isSilent) {
  const character = state.src[state.pos];
  if (!"_*~&".includes(character))
    return false;
  state.markMask ??= maskMarks(state.src, state.env.isUser);
  if (!state.markMask[state.pos])
    return false;
  if (!isSilent)
    state.pending += character;
  ++state.pos;
  return true;
}

/** Stars inside a word or a formula, and the arm of a shrug. Only Latin letters
 * count, because Chinese and Japanese have no blank before a bold word. */
const LITERAL = /(?<=[a-z\d])\*(?=[a-z\d])|(?<=\d)\*\*(?=\d)|\\_\(ツ\)_/iy;

/** A rule for the parser: CommonMark would show 2*3*4 as 234. */
function keepLiteral(state, isSilent) {
  LITERAL.lastIndex = state.pos;
  const [text] = LITERAL.exec(state.src) ?? [];
  if (!text)
    return false;
  if (!isSilent)
    state.pending += text;
  state.pos += text.length;
  return true;
}

// Leaves out what people type by accident, such as indented code, and what would
// hide their words or load something: HTML, references and images.
const parser = new MarkdownIt("zero", { maxNesting: NESTING_MAX }).enable([
  "fence", "blockquote", "list", "heading", "escape", "entity", "backticks",
  "emphasis", "strikethrough", "link", "autolink"]);
parser.inline.ruler.after("text", "marks", keepMarksWhole);
parser.inline.ruler.after("marks", "literal", keepLiteral);
// In CommonMark, an answer in the line below a quote or a list would belong to it.
// These rules come after "paragraph", so the parser only asks them if a block ends.
parser.block.ruler.push("quote_end", () => true, { alt: ["blockquote"] });
parser.block.ruler.push("list_end",
  (state, line) => state.sCount[line] < state.blkIndent, { alt: ["paragraph"] });
parser.validateLink = url => /^(https?:\/\/|mailto:)/i.test(url);
// The browser does this better, and Punycode takes quadratic time.
parser.normalizeLink = url => url.replace(/^www\./i, "https://$&");
parser.normalizeLinkText = url => url;

function readTokens(text, isUser) {
  const tokens = parser.parse(text, { isUser })
    .flatMap(token => token.children ?? token);
  const elements = tokens.filter(
    ({ tag, nesting }) => tag && tag !== "p" && nesting >= 0);
  const isTooMuch = elements.length > ELEMENTS_MAX
    || elements.some(({ level }) => level >= NESTING_MAX - 1);
  // A lone "#", "-" or "42." is a message, and not an empty heading or list.
  const isEmpty = !tokens.some(({ content }) => content);
  return isTooMuch || isEmpty ? [{ type: "text", content: text }] : tokens;
}

/** Whether the text of a link shows an address on another host than its own. */
function isMisleading(href, children) {
  const hostOf = url => url.split(/[/?#]/)[2]?.toLowerCase();
  return linkParts(flatten(children))
    .some(part => part.href && hostOf(part.href) !== hostOf(href));
}

class TreeBuilder {
  roots = [];
  #open = [{ children: this.roots }];
  #marks = 0;
  #isUser;

  constructor(isUser) {
    this.#isUser = isUser;
  }

  add(token) {
    const { type, content, nesting } = token;
    if (token.tag === "p") {
      // Paragraphs are no elements, so that the time fits into the last line.
      const previous = this.#siblings.at(-1);
      if (nesting > 0 && previous && !BLOCKS.has(previous.tag))
        this.#addText("\n\n");
    } else if (nesting > 0) {
      this.#openElement(token);
    } else if (nesting < 0) {
      const { href, children } = this.#open.pop();
      if (href && children.length === 0)
        children.push({ text: href });
      else if (href && isMisleading(href, children)) // a phone shows no title
        children.push({ text: ` (${href})` });
    } else if (type === "fence" || type === "code_inline") {
      this.#siblings.push({ tag: type === "fence" ? "pre" : "code",
                            children: [{ text: content.replace(/\n$/, "") }] });
    } else {
      this.#addWords(type === "hardbreak" ? "\\\n" : content);
    }
  }

  get #siblings() {
    return this.#open.at(-1).children;
  }

  #openElement(token) {
    const element = {
      tag: token.type === "heading_open" ? "heading" : token.tag, children: [],
      href: token.attrGet("href") || null, start: token.attrGet("start") };
    this.#siblings.push(element);
    this.#open.push(element);
  }

  #addWords(words) {
    if (this.#open.some(({ tag }) => tag === "a"))
      return this.#addText(words);
    for (const { text, href, user } of findMarks(words, this.#isUser)) {
      if (!(href || user) || ++this.#marks > MARKS_MAX)
        this.#addText(text);
      else
        this.#siblings.push(
          href ? { tag: "a", href, children: [{ text }] } : { text, user });
    }
  }

  #addText(text) {
    const previous = this.#siblings.at(-1);
    if (previous?.text && !previous.user)
      previous.text += text;
    else if (text)
      this.#siblings.push({ text });
  }
}

/** Returns the nodes of a text. `isUser(id)`: whether "@id" is a mention. */
export function parseText(text, isUser = () => false) {
  const builder = new TreeBuilder(isUser);
  for (const token of readTokens(text, isUser))
    builder.add(token);
  return builder.roots;
}

/** All users that a text mentions, without duplicates. Code mentions nobody. */
export function mentionsIn(text, isUser) {
  const findUsers = ({ user, children = [] }) =>
    user ?? children.flatMap(findUsers);
  return [...new Set(parseText(text, isUser).flatMap(findUsers))]
    .slice(0, MENTIONS_MAX);
}

function flatten(nodes, nameOf) {
  return nodes.map(({ text, user, tag, children }) => {
    const inner = user ? `@${nameOf(user)}` : text ?? flatten(children, nameOf);
    return BLOCKS.has(tag) ? ` ${inner} ` : inner;
  }).join("");
}

/** A text in one line, without its formatting. `nameOf(id)` names the people
 * whom it `mentions`. */
export function plainText(text, mentions = [], nameOf = id => id) {
  return flatten(parseText(text, id => mentions.includes(id)), nameOf)
    .replace(/\s+/g, " ").trim();
}

/** The beginning of a message in plain text, for lists, quotes and the like. */
export function summaryOf(message, length, nameOf) {
  const source = beginningOf(textOf(message), SUMMARY_SOURCE_MAX);
  if (!source && message.files?.length)
    return beginningOf(filesText(message.files), length);
  return beginningOf(plainText(source, message.mentions, nameOf), length);
}
