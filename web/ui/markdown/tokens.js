// Configures markdown-it for chat: punctuation counts as formatting only where that is unambiguous (decision 0059).

import MarkdownIt from "markdown-it";

import { linkParts } from "../links.js";
import { mentionParts } from "../mentions.js";
import { BLOCK_MARK, takeCodeBlocks } from "./code_blocks.js";

/**
 * Messages that exceed these limits are shown unformatted. Thousands of elements would block the browser for half a
 * second.
 */
const NESTING_MAX = 12;
const ELEMENTS_MAX = 1000;

/** Splits text into bare URLs, mentions and plain text. */
export function findMarks(text, isUser) {
  return linkParts(text).flatMap(part => (part.href ? part : mentionParts(part.text, isUser)));
}

/** Returns a mask that is 1 at each position inside a URL or mention. */
function maskMarks(source, isUser) {
  const mask = new Uint8Array(source.length);
  let start = 0;
  for (const { text, href, user } of findMarks(source, isUser)) {
    let { length } = text;
    while (href && "_~".includes(text[length - 1]))
      // A trailing _ or ~ may be a closing delimiter, as in _italics_.
      --length;
    if (href || user) mask.fill(1, start, start + length);
    start += text.length;
  }
  return mask;
}

/** A markdown-it rule that disables formatting inside URLs and mentions, as in example.org/__init__.py. */
function keepMarksWhole(state, isSilent) {
  const character = state.src[state.pos];
  if (!"_*~".includes(character)) return false;
  state.markMask ??= maskMarks(state.src, state.env.isUser);
  if (!state.markMask[state.pos]) return false;
  if (!isSilent) state.pending += character;
  ++state.pos;
  return true;
}

const anyOf = (flags, ...patterns) => new RegExp(patterns.map(({ source }) => source).join("|"), flags);

/** Punctuation that stays literal, although CommonMark would treat it as formatting. */
const LITERAL = anyOf(
  "uy",
  /\\_\(ツ\)_/,
  /\\[\\_`[]/, // a Windows path, as in \\nas\_old
  /\\\*(?!\*)/, // a wildcard in a path, as in C:\*.log
  /_{2,}|\*{4,}|~{3,}/, // repeated delimiters, as in __init__ or ****1234
  /(?<=[\p{Cased}\d])\*(?=[\p{Cased}\d])/u, // multiplication, as in 2*3*4
  /(?<=\d)\*(?=\p{L})|(?<=\p{L})\*(?=\d)/u, // multiplication by a word, as in 3*単価*2
  /(?<=\s)\*\//, // the end of a C block comment
  /(?<=[a-zA-Z])`(?=(?:[stmd]|ll|re|ve)\b(?!`))/, // a backtick typed as an apostrophe, as in it`s
  /(?<=\d)\*\*(?=\d)/,
);
/** Users type Windows paths and regexes, so a backslash is an escape only in \*a matching pair\*. */
const TYPED_ESCAPE = /(?<!\S)((?:\\[*_~`]){1,2})[\p{L}\d][\p{L}\d ]*\1(?=[.,;:!?]?(?!\S))/uy;
/**
 * Matches a CommonMark backslash escape in text from an incoming webhook or an importer. A path like \\nas is not an
 * escape, because the converter (net/slack/mrkdwn.cpp) never emits that sequence.
 */
const TRANSLATED_ESCAPE = /\\(?!\\[\p{L}\d])[!-/:-@[-`{-~]/uy;

/** A markdown-it rule that consumes escapes and literal punctuation. */
function keepLiteral(state, isSilent) {
  const find = pattern => {
    pattern.lastIndex = state.pos;
    return pattern.exec(state.src)?.[0];
  };
  const escaped =
    !state.src.startsWith("\\_(ツ)_", state.pos) && find(state.env.isTranslated ? TRANSLATED_ESCAPE : TYPED_ESCAPE);
  const text = escaped || find(LITERAL);
  if (!text) return false;
  if (!isSilent) state.pending += escaped ? text.replace(/\\(.)/g, "$1") : text;
  state.pos += text.length;
  return true;
}

/** Scripts in which an emphasised word need not be surrounded by spaces. */
const UNSPACED = /[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{scx=Hang}\p{scx=Thai}]/u;
/** Matches the characters before and after a delimiter that must not open emphasis. */
const NO_OPENING = anyOf(
  "u",
  /^[\p{Cased}\d/\\.=^$]/u, // inside a word, regex or path, as in f**k or .*a.*
  /[)\],;]$/, // before closing punctuation, as in count(*)
  /^(["'-])\1$/, // between quotes or dashes, as in '*' or -_-
);

// Enables only a subset of Markdown. It omits syntax that users type by accident, such as indented code, and syntax
// that hides text or loads resources: HTML, entities, references and images.
const parser = new MarkdownIt("zero", { maxNesting: NESTING_MAX }).enable([
  "blockquote",
  "list",
  "heading",
  "table",
  "backticks",
  "emphasis",
  "strikethrough",
  "link",
  "autolink",
]);
parser.inline.State = class extends parser.inline.State {
  scanDelims(start, canSplitWord) {
    const run = super.scanDelims(start, canSplitWord);
    const end = start + run.length;
    const [before = " ", after = " "] = [this.src[start - 1], this.src[end]];
    if (canSplitWord && UNSPACED.test(before + after)) {
      run.can_open ||= /\S/.test(after) && !/[\p{Pe}、。]/u.test(after);
      run.can_close ||= /[^\s\p{Ps}]/u.test(before);
    } else if (!this.env.isTranslated) {
      run.can_open &&= !NO_OPENING.test(before + after);
      run.can_close &&= !/^\.\w/.test(this.src.slice(end, end + 2)); // a file pattern such as *test*.js is not emphasis
    }
    return run;
  }
};
parser.inline.ruler.after("text", "marks", keepMarksWhole);
parser.inline.ruler.after("marks", "literal", keepLiteral);
// Disables CommonMark's lazy continuation, so that a reply on the line below a quote or list is not absorbed by it.
// These rules come after "paragraph", so they run only as block terminators.
// A table has the same terminators as a quote, and ends at the first line without a pipe.
const endsQuoteOrTable = ({ parentType, src, bMarks, eMarks }, line) =>
  parentType !== "table" || !src.slice(bMarks[line], eMarks[line]).includes("|");
parser.block.ruler.push("quote_end", endsQuoteOrTable, { alt: ["blockquote"] });
parser.block.ruler.push("list_end", (state, line) => state.sCount[line] < state.blkIndent, { alt: ["paragraph"] });
// Disables link titles, as in [a](http://b "a title"), because their text would be hidden.
parser.helpers.parseLinkTitle = () => ({ ok: false });
// The host length is limited, because Punycode conversion takes quadratic time.
parser.validateLink = url => /^(https?:\/\/[^\s/\\?#]{1,255}([/?#]|$)|mailto:)/i.test(url);
parser.normalizeLink = url => url.replace(/^www\./i, "https://$&");
parser.normalizeLinkText = url => url;

/** Lines that only look like a quote, a heading or a list. */
const PLAIN_LINE = anyOf(
  "gmu",
  /^ *>(?:[\d=<>.:$€/&-]|_[<>])/, // comparisons, emoticons and redirections: >5, >_<, >> log.txt, >/dev/null
  /^(?<!^ *>.*\n) *>[ \t]*$|^ *>[ \t]*$(?!\n *> *\S)/, // a lone ">", unless it is inside a quote
  /^ *\* +\*[ /]/, // a crontab line
  /^ *#(?: +[\p{Ll}\d]|.* #+ *$|#* *$)/u, // a number sign, as in "# of users"
  /^ *\d+\. \d+\./, // a date, as in 3. 10. 2026
);
/**
 * In text that a user typed, ">" starts a blockquote only before a space, so that >out.txt stays literal. Text
 * converted from Slack needs no space.
 */
const TYPED_PLAIN_LINE = anyOf("gmu", PLAIN_LINE, /^ *>\S/);
/** Prefixed to lines that match PLAIN_LINE, so that the parser does not see their block marker. */
const LINE_MARK = "\ufdd1";

/** Returns a paragraph's tokens with its leading whitespace restored, so that pasted code keeps its indentation. */
function withIndent({ children, level, map }, lines) {
  const [content] = /^[ \t]*/.exec(level === 1 ? lines[map[0]] : "");
  return content ? [{ type: "text", content }, ...children] : children;
}

/** The parser pads short rows, so a few pipes can make very many cells. */
function hasTooManyCells(lines) {
  const pipes = lines.map(line => line.split("|").length - 1).filter(count => count > 0);
  return pipes.length * pipes.reduce((most, count) => Math.max(most, count), 0) > 2 * ELEMENTS_MAX;
}

const countLetters = text => text.replace(/[^\p{L}\p{N}\p{So}]/gu, "").length;

/** Whether each table has a body and shows all its text. The parser drops the cells that a header has no column for. */
function areWholeTables(tokens, lines) {
  let missing = 0;
  let rows = 0;
  return tokens.every(({ type, map, content }) => {
    if (type === "table_open") [missing, rows] = [countLetters(lines.slice(...map).join("")), 0];
    if (type === "tr_open") ++rows;
    missing -= countLetters(content);
    return type !== "table_close" || (missing <= 0 && rows > 1);
  });
}

function parseBlocks(source, env, lines) {
  const tokens = !hasTooManyCells(lines) && parser.parse(source, env);
  if (tokens && areWholeTables(tokens, lines)) return tokens;
  try {
    return parser.disable("table").parse(source, env);
  } finally {
    parser.enable("table");
  }
}

/** Returns {tokens, blocks}, or null if the text must be shown as it was typed. Text
 * tokens have a BLOCK_MARK for each code block. `env`: {isUser, isTranslated}. */
export function readTokens(text, env) {
  if (text.includes(BLOCK_MARK) || text.includes(LINE_MARK)) return null;
  const { prose, blocks } = takeCodeBlocks(text.replace(/\r\n?/g, "\n"));
  const lines = prose.split("\n");
  const plainLine = env.isTranslated ? PLAIN_LINE : TYPED_PLAIN_LINE;
  const tokens = parseBlocks(prose.replace(plainLine, `${LINE_MARK}$&`), env, lines).flatMap(token =>
    token.children ? withIndent(token, lines) : token,
  );
  let placedBlocks = 0; // excludes placeholders that ended up in inline code or a link target
  for (const token of tokens) {
    token.content = token.content.replaceAll(LINE_MARK, "");
    if (token.type === "text") placedBlocks += token.content.split(BLOCK_MARK).length - 1;
  }
  const elements = tokens.filter(({ tag, nesting }) => tag && tag !== "p" && nesting >= 0);
  const isTooMuch =
    elements.length + blocks.length > ELEMENTS_MAX || elements.some(({ level }) => level >= NESTING_MAX - 1);
  // A lone ">", "-" or "42." is a message, and not an empty quote or list.
  const isEmpty = !tokens.some(({ content }) => content);
  return isTooMuch || isEmpty || placedBlocks < blocks.length ? null : { tokens, blocks };
}
