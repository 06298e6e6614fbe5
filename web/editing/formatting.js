// Toggles Markdown formatting. Each toggle takes the text and its selection as {text, start, end}, and returns the
// argument for `TextEditor.replace`.

import { t } from "../i18n/i18n.js";
import { codeBlockAt, MARGIN, readCode } from "../ui/markdown/code_blocks.js";

/** Emphasis cannot start inside a word of these characters (ui/markdown/tokens.js). */
const WORD = /^[\p{Cased}\p{M}\d]{2}$/u;
const MARKS_MAX = "***~~`".length;
const LINK = /\[([^[\]\n]*)\]\(((?:[^\s()]|\([^\s()]*\))*)\)/g;
/** Matches a text that is formatted as a whole, unlike "**a** and **b**". */
const FORMATTED = /^(\*{1,3}|~~|`|_)((?:(?!\1).)+)\1$/;
/** Matches a span that has a single style. */
const SPAN = /(?<![\w*~`])(\*\*?|~~|`)([^\s*~`][^*~`\n]*)\1/g;
/** Matches code, or else an emphasised span as (opening delimiters, text, closing delimiters). */
const CODE_OR_EMPHASIS = /```.*?(?:```|$)|`[^`]*`|(?<![\w*~\\])([*~]+)([^\s*~][^*~`\n]*)([*~]+)(?![\w*~])/gs;

const leadingMarks = text => /^[*~`]*/.exec(text)[0];
const mirrored = marks => [...marks].reverse().join("");
const isInWord = (text, at) => WORD.test(text.substring(at - 1, at + 1));

function trimmed(text, start, end) {
  const selected = text.slice(start, end);
  const from = end - selected.trimStart().length;
  return [from, from + selected.trim().length];
}

/** Adds `mark` to a span's opening delimiters, or removes it. Code is innermost, because it cannot contain emphasis. */
function toggled(marks, mark) {
  if (mark === "*" && marks.includes("_")) return marks.replace("_", "");
  const isOn = mark === "*" ? marks.split("*").length % 2 === 0 : marks.includes(mark);
  return isOn ? marks.replace(mark, "") : mark === "`" ? marks + mark : mark + marks;
}

/** Toggles `mark` around a range within one line. The range may include or exclude the existing delimiters. */
function toggleSpan(text, [start, end], mark) {
  if (mark !== "`" || start === end) {
    while (isInWord(text, start)) --start;
    while (isInWord(text, end)) ++end;
  }
  // In a selection of several lines, the first and last lines include their delimiters on one side only.
  const [left, right] = [mirrored(text.substring(start - MARKS_MAX, start)), text.slice(end)].map(leadingMarks);
  if (start < end && FORMATTED.test(text.slice(start - left.length, end + right.length))) {
    start -= left.length;
    end += right.length;
  }
  for (let match; (match = FORMATTED.exec(text.slice(start, end))); ) {
    start += match[1].length;
    end -= match[1].length;
  }
  let [from, to] = [start, end];
  while (text[from - 1] === text[to] && /[*~`]$|(?<!\w)_$/.test(text.substring(from - 2, from))) {
    --from;
    ++to;
  }
  const marks = toggled(text.slice(from, start), mark);
  // Nested spans of the same style would cancel the new one.
  const words = text.slice(start, end).replace(SPAN, (span, own, inner) => (own === mark ? inner : span));
  const first = from + marks.length;
  return { from, to, insert: marks + words + mirrored(marks), select: [first, first + words.length] };
}

/** If the caret is at the end of a `mark` span, moves it out, so that the user continues without that style. */
function leaveSpan(text, caret, mark) {
  const closing = leadingMarks(text.slice(caret));
  const line = text.slice(0, caret).split("\n").at(-1);
  const parts = line.split(mirrored(closing));
  if (toggled(closing, mark).length > closing.length || parts.length % 2 === 1 || !parts.at(-1).trim()) return null;
  const spaces = line.slice(line.trimEnd().length); // a delimiter after a space would not close the span
  return { from: caret - spaces.length, to: caret + closing.length, insert: closing + spaces };
}

/** If the selection lies inside a `mark` span, removes the style from the whole span. */
function unwrapSpan({ text, start, end }, mark) {
  const select = [start - mark.length, end - mark.length];
  for (const { 0: span, 1: own, 2: insert, index: from } of text.matchAll(SPAN))
    if (own === mark && from <= select[0] && select[1] <= from + insert.length)
      return { from, to: from + span.length, insert, select };
  return null;
}

/** Formats each line separately, because a span cannot cross paragraphs or list items. */
function toggleInline({ text, start, end }, mark) {
  const ending = (start === end && leaveSpan(text, end, mark)) || unwrapSpan({ text, start, end }, mark);
  if (ending) return ending;
  const edits = [];
  for (const { 0: line, index } of text.matchAll(/.+/g)) {
    const [from, to] = [Math.max(start, index + MARGIN.exec(line)[0].length), Math.min(end, index + line.length)];
    if (text.slice(from, to).trim()) edits.push(toggleSpan(text, trimmed(text, from, to), mark));
  }
  if (edits.length === 0) return toggleSpan(text, [end, end], mark);
  return edits.reduce((all, next) => {
    const before = all.insert + text.slice(all.to, next.from);
    const select = [all.select[0], all.from + before.length + next.select[1] - next.from];
    return { from: all.from, to: next.to, insert: before + next.insert, select };
  });
}

function toggleCodeBlock({ text, start, end }) {
  const block = codeBlockAt(text, Math.floor((start + end) / 2));
  if (block) {
    const insert = block.typed.trim() && readCode(block.typed, "");
    return { from: block.from, to: block.to, insert, select: [block.from, block.from + insert.length] };
  }
  const breakAt = at => ((text[at] ?? "\n") === "\n" ? "" : "\n");
  const opening = `${breakAt(start - 1)}\`\`\`\n`;
  return {
    from: start,
    to: end,
    insert: `${opening}${text.slice(start, end)}\n\`\`\`${breakAt(end)}`,
    select: [start + opening.length, end + opening.length],
  };
}

/** Puts the caret where the missing part, the label or the URL, belongs. */
function toggleLink({ text, start, end }) {
  const [from, to] = trimmed(text, start, end);
  for (const { 0: link, 1: label, 2: url, index } of text.matchAll(LINK)) {
    const insert = label || url;
    if (index < to && from < index + link.length)
      return { from: index, to: index + link.length, insert, select: [index, index + insert.length] };
  }
  const selected = text.slice(from, to);
  return /^((https?:\/\/|www\.)\S+)?$/i.test(selected)
    ? { from, to, insert: `[](${selected})`, select: [from + 1] }
    : { from, to, insert: `[${selected}]()`, select: [to + 3] };
}

/** Turns "*it *" into "*it* ", because a delimiter after a space does not close its span. */
export function closeSpans(text) {
  return text.replace(CODE_OR_EMPHASIS, (span, opening, inner, closing) => {
    if (!opening || closing !== mirrored(opening)) return span;
    const words = inner.trimEnd();
    return opening + words + closing + inner.slice(words.length);
  });
}

/** Slack's shortcuts. `keys` are pressed together with Ctrl or Cmd. */
export const FORMATS = [
  { keys: "B", label: () => t("Bold"), toggle: state => toggleInline(state, "**") },
  { keys: "I", label: () => t("Italic"), toggle: state => toggleInline(state, "*") },
  { keys: "shift+X", label: () => t("Strikethrough"), toggle: state => toggleInline(state, "~~") },
  { keys: "shift+C", label: () => t("Inline code"), toggle: state => toggleInline(state, "`") },
  { keys: "alt+shift+C", label: () => t("Code block"), toggle: toggleCodeBlock },
  { keys: "shift+U", label: () => t("Insert link"), toggle: toggleLink },
];
