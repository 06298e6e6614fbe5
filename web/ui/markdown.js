// Parses a message's Markdown without ever hiding a typed letter or digit (decision 0059). The result is a tree of
// plain objects, never HTML:
//
//   {text, user?}           text, or a mention if `user` is set
//   {tag, children, href?}  an element. A code block may have `language`, and a table cell `align`

import { visibleText } from "../client/visible_text.js";
import { replaceEmojiCodes } from "../emoji/table.js";
import { filesText } from "../files/kinds.js";
import { orElse } from "./dom.js";
import { beginningOf, textOf, unsupportedText } from "./format.js";
import { disguisedHostOf, hiddenTargetOf, visibleForm } from "./links.js";
import { BLOCK_MARK } from "./markdown/code_blocks.js";
import { findMarks, readTokens } from "./markdown/tokens.js";
import { MENTION_SCOPES, MENTIONS_MAX } from "./mentions.js";

/**
 * Maximum number of auto-detected links and mentions per message. The rest stay plain text, because thousands of
 * elements would block the browser for half a second.
 */
const MARKS_MAX = 200;
/** Previews parse only this many characters, because the conversation list renders many of them. */
const SUMMARY_SOURCE_MAX = 1000;
const BLOCKS = new Set(["blockquote", "ul", "ol", "li", "pre", "heading", "table", "th", "td"]);
const EMPHASES = new Set(["em", "strong", "s"]);
const DELIMITERS = /`{1,3}|\*{1,3}|~~|(?<!\w)_/g;
const WORD = /[\p{L}\p{N}\p{So}]/u;
/** How many characters on each side of a link's label are included in the check for misleading labels. */
const LABEL_CONTEXT_MAX = 100;

/** Whether the delimiters around these nodes are really emphasis, rather than glob wildcards or C pointers. */
function isEmphasis(children, markup) {
  const text = flatten(children);
  const endsInPath = /[/\\]$/.test(children.at(-1)?.text ?? "");
  const isBoldFolder = markup.length > 1 && /^\.?[\p{L}\d]\S*$/u.test(text);
  const endsInBracket = /\([\w ]+$/.test(text); // as in the C code *p = (int*)q
  return WORD.test(text) && !endsInBracket && (!endsInPath || isBoldFolder);
}

/**
 * Whether a list item starts with a number, in which case its "-" or "*" may be a minus sign or a crontab field rather
 * than a bullet.
 */
function beginsWithNumber({ children: [, first] }) {
  return /^[\p{Sc}.]? ?\p{Nd}/u.test(first?.text ?? "");
}

/**
 * Shows a link's real host in brackets after its label, because phones have no tooltips. The `bdi` element prevents
 * bidi controls in the label from reversing the host.
 */
function targetNodes(target) {
  return target ? [{ text: " " }, { tag: "bdi", children: [{ text: `(${target})` }] }] : [];
}

class TreeBuilder {
  roots = [];
  #open = [{ children: this.roots }];
  #marks = 0;
  #labelledLinks = new Set();
  #isUser;
  #blocks;
  /** Whether any list marker is "+". If so, "-" probably means minus, so markers are shown as typed. */
  #hasPlusItem;

  constructor({ tokens, blocks }, isUser) {
    this.#isUser = isUser;
    this.#blocks = blocks;
    this.#hasPlusItem = tokens.some(({ markup }) => markup === "+");
    tokens.forEach(token => this.#add(token));
    if (this.#labelledLinks.size > 0) this.#showTargets();
  }

  #add(token) {
    const { type, content, nesting } = token;
    if (token.tag === "p") {
      // Paragraphs become line breaks rather than elements, so that the timestamp can share the last line.
      const previous = this.#siblings.at(-1);
      if (nesting > 0 && previous && !BLOCKS.has(previous.tag) && previous.tag !== "marker") this.#addText("\n\n");
    } else if (nesting > 0) {
      this.#openElement(token);
    } else if (nesting < 0) {
      this.#closeElement(token);
    } else if (type === "code_inline") {
      this.#siblings.push({ tag: "code", children: [{ text: content }] });
    } else {
      const [first, ...rest] = content.split(BLOCK_MARK);
      this.#addWords(first);
      for (const words of rest) {
        this.#addCodeBlock();
        this.#addWords(words.trimStart());
      }
    }
  }

  get #siblings() {
    return this.#open.at(-1).children;
  }

  #openElement(token) {
    const tag = token.type === "heading_open" ? "heading" : token.tag;
    const element = { tag, children: [], href: token.attrGet("href") };
    if (token.attrGet("style")) element.align = token.attrGet("style").replace("text-align:", "");
    if (tag === "li")
      // Keep the list marker as typed, because the browser would renumber the items.
      element.children.push({ tag: "marker", children: [{ text: `${token.info}${token.markup} ` }] });
    this.#siblings.push(element);
    this.#open.push(element);
  }

  #closeElement({ markup }) {
    const { tag, href, children } = this.#open.pop();
    if (tag === "a" && !href)
      // An empty link target indicates code rather than a link, as in handlers[0]().
      this.#undoElement("[", "]()");
    else if (tag === "a" && children.length === 0) children.push({ text: href }, ...targetNodes(disguisedHostOf(href)));
    else if (markup === "autolink")
      // An autolink's label is its whole URL, so the surrounding text need not be checked.
      children.push(...targetNodes(hiddenTargetOf(href, visibleForm(flatten(children)))));
    else if (tag === "a") this.#labelledLinks.add(this.#siblings.at(-1));
    else if (EMPHASES.has(tag) && !isEmphasis(children, markup)) this.#undoElement(markup, markup);
    else if (tag === "ul" && children.length > 1 && !this.#hasPlusItem && !children.some(beginsWithNumber))
      children.forEach(item => item.children.shift()); // an ordinary list, so use normal bullets
  }

  /** Unwraps the last element, and restores its delimiters as literal text. */
  #undoElement(before, after) {
    const { children } = this.#siblings.pop();
    this.#siblings.push({ text: before }, ...children, { text: after });
  }

  /** Reveals the targets of misleading links. Includes adjacent text, since a fake URL can span several elements. */
  #showTargets() {
    let shown = "";
    const links = [];
    const read = node => {
      const start = shown.length;
      const edge = BLOCKS.has(node.tag) ? " " : "";
      shown += edge + visibleForm(node.text ?? "");
      node.children?.forEach(read);
      shown += edge;
      if (this.#labelledLinks.has(node)) links.push({ ...node, start, end: shown.length });
    };
    this.roots.forEach(read);
    for (const { href, children, start, end } of links) {
      const before = shown
        .substring(start - LABEL_CONTEXT_MAX, start)
        .split(/\s/)
        .at(-1);
      const [after] = shown.slice(end, end + LABEL_CONTEXT_MAX).split(/\s/);
      const label = shown.slice(start, end);
      children.push(...targetNodes(hiddenTargetOf(href, `${label} ${before}${label}${after}`)));
    }
  }

  #addCodeBlock() {
    const previous = this.#siblings.at(-1);
    if (previous?.text) previous.text = previous.text.trimEnd();
    const { code, language } = this.#blocks.shift();
    this.#siblings.push({ tag: "pre", children: [{ text: code }], ...(language && { language }) });
  }

  #addWords(words) {
    if (this.#open.some(({ tag }) => tag === "a")) return this.#addText(words);
    for (const { text, href, user } of findMarks(words, this.#isUser)) {
      if (!(href || user)) this.#addText(replaceEmojiCodes(text));
      else if (++this.#marks > MARKS_MAX) this.#addText(text);
      else
        this.#siblings.push(
          user ? { text, user } : { tag: "a", href, children: [{ text }, ...targetNodes(disguisedHostOf(href))] },
        );
    }
  }

  #addText(text) {
    const previous = this.#siblings.at(-1);
    if (previous?.text && !previous.user) previous.text += text;
    else if (text) this.#siblings.push({ text });
  }
}

/** Parses Markdown into nodes. `isUser(id)` returns whether "@id" is a mention. */
export function parseText(text, isUser = () => false, isTranslated = false) {
  const read = readTokens(text, { isUser, isTranslated }) ?? {
    tokens: [{ content: text.replaceAll(BLOCK_MARK, "\ufffd") }],
    blocks: [],
  };
  return new TreeBuilder(read, isUser).roots;
}

/**
 * Whether the text was converted by an incoming webhook or by the Slack or Mattermost importer, which escape
 * punctuation with backslashes. Imports are recognised by the prefix of their idempotency key, `cid`
 * (apps/caucus/import/), which survives an export.
 */
function isTranslated({ hook, imported, cid }) {
  return Boolean(hook || (imported && /^(slack|mm|import)-/.test(cid)));
}

/** Returns an approval request's text with every character visible. A body without text is shown as JSON. */
export function approvalTextOf({ body }) {
  return visibleText(typeof body?.text === "string" ? body.text : body);
}

/** Parses a message's text, or a part of it. An approval request has no markup, which could hide what is approved. */
export function parseMessage(message, text = textOf(message)) {
  if (message.once) return [{ text: approvalTextOf(message) }];
  const isUser = id => message.mentions?.includes(id) || (message.mentions_all && MENTION_SCOPES.has(id));
  return parseText(text, isUser, isTranslated(message));
}

/** Returns the distinct users mentioned in `text`, ignoring code. */
export function mentionsIn(text, isUser) {
  const findUsers = ({ user, children = [] }) => user ?? children.flatMap(findUsers);
  return [...new Set(parseText(text, isUser).flatMap(findUsers))].slice(0, MENTIONS_MAX);
}

function flatten(nodes, nameOf = id => id) {
  return nodes
    .map(({ text, user, tag, children }) => {
      const inner = user && !MENTION_SCOPES.has(user) ? `@${nameOf(user)}` : (text ?? flatten(children, nameOf));
      return BLOCKS.has(tag) ? ` ${inner} ` : inner;
    })
    .join("");
}

/** Flattens nodes into one line of plain text. `nameOf(id)` returns a mentioned user's display name. */
export function plainText(nodes, nameOf) {
  return flatten(nodes, nameOf).replace(/\s+/g, " ").trim();
}

/**
 * Repairs a message's truncated text, which ends in an ellipsis: drops a partial link target, mention or emoji code, and
 * closes open code and emphasis.
 */
export function withWholeMarkup(message, truncated) {
  let text = truncated
    .replace(/\[([^[\]\n]*)(?:\](?:\([^\s)]*)?)?…$/, "$1…")
    .replace(/(?:(?<=\s)(?:@[\w.@|+=~-]*|:[\w+-]*)|(?<![\s*_~`])[\s*_~`]+)…$/, "…");
  let shown = flatten(parseMessage(message, text));
  // A delimiter closes markup if appending it shortens the displayed text. The innermost markup is closed first.
  for (const delimiter of new Set(shown.match(DELIMITERS)?.reverse())) {
    const closed = flatten(parseMessage(message, text + delimiter));
    if (closed.length < shown.length) [text, shown] = [text + delimiter, closed];
  }
  return text;
}

/** The beginning of a message in plain text, for lists, quotes and the like. */
export function summaryOf(message, length, nameOf) {
  return orElse(
    () => {
      let source = textOf(message);
      if (source.length > SUMMARY_SOURCE_MAX && !message.once)
        source = withWholeMarkup(message, beginningOf(source, SUMMARY_SOURCE_MAX));
      return beginningOf(
        !source && message.files?.length ? filesText(message.files) : plainText(parseMessage(message, source), nameOf),
        length,
      );
    },
    () => unsupportedText(),
  );
}

/** A group's topic without its formatting. */
export function plainTopic({ topic = "" }) {
  return plainText(parseMessage({}, topic));
}
