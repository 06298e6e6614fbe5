// Tests the composer's formatting shortcuts and undo history, without a browser.

import assert from "node:assert/strict";
import { it } from "node:test";

import { EditHistory } from "../../../web/editing/edit_history.js";
import { closeSpans, FORMATS } from "../../../web/editing/formatting.js";
import { shortcutOf } from "../../../web/ui/keys.js";
import { codeBlockAt } from "../../../web/ui/markdown/code_blocks.js";

/** « and » mark the selection. */
const stateOf = marked => ({
  text: marked.replace(/[«»]/g, ""),
  start: marked.indexOf("«"),
  end: marked.indexOf("»") - 1,
});

function press(keys, marked) {
  const state = stateOf(marked);
  const { from, to, insert, select } = FORMATS.find(format => format.keys === keys).toggle(state);
  const text = state.text.slice(0, from) + insert + state.text.slice(to);
  const [start, end = start] = select ?? [from + insert.length];
  return `${text.slice(0, start)}«${text.slice(start, end)}»${text.slice(end)}`;
}

it("a formatting shortcut adds its style, and then removes it", () => {
  for (const [keys, plain, formatted] of [
    ["B", "a «b» c", "a **«b»** c"],
    ["B", "«»", "**«»**"],
    ["B", "**a** «»", "**a** **«»**"],
    ["B", "*«b»*", "***«b»***"],
    ["B", "- «a\n\n- b»", "- **«a**\n\n- **b»**"],
    ["I", "**«b»**", "***«b»***"],
    ["I", "请«看»一下", "请*«看»*一下"],
    ["shift+X", "`«b»`", "~~`«b»`~~"],
    ["shift+C", "«__init__»", "`«__init__»`"],
    ["alt+shift+C", "«a\n b»", "```\n«a\n b»\n```"],
    ["alt+shift+C", "«»", "```\n«»\n```"],
    ["shift+U", "«plan»", "[plan](«»)"],
    ["shift+U", "«https://x.org/a_(b)»", "[«»](https://x.org/a_(b))"],
  ])
    assert.deepEqual([press(keys, plain), press(keys, formatted)], [formatted, plain]);
});

it("a formatting shortcut puts delimiters where Markdown accepts them", () => {
  for (const [keys, before, after] of [
    ["B", "«word »next", "**«word»** next"],
    ["B", "wo«»rd", "**«word»**"],
    ["B", "«**word**»", "«word»"],
    ["B", "«**a** and **b**»", "**«a and b»**"],
    ["B", "**typed «»**", "**typed** «»"],
    ["B", "**one «two» three**", "one «two» three"],
    ["I", "«_word_»", "«word»"],
  ])
    assert.equal(press(keys, before), after);
});

it("a trailing space moves out of a formatted span, except in code", () => {
  assert.equal(closeSpans("*it * and ~~**both **~~"), "*it*  and ~~**both**~~ ");
  for (const text of ["**a**, **b**", "*a **b***", "2 * 3 * 4", "*.o *a", "`*a *`", "```\n*a *"])
    assert.equal(closeSpans(text), text);
});

it("shortcuts work in other keyboard layouts, and use Cmd on a Mac", () => {
  const on = (platform, event) => {
    Object.defineProperty(globalThis, "navigator", { value: { platform }, configurable: true });
    return shortcutOf(event);
  };
  const codeBlock = { code: "KeyC", altKey: true, shiftKey: true };
  assert.equal(on("Win32", { ctrlKey: true, key: "и", code: "KeyB" }), "B");
  assert.equal(on("Win32", { ctrlKey: true, key: "z", code: "KeyY" }), "Z");
  assert.notEqual(on("Win32", { ctrlKey: true, key: "Ć", ...codeBlock }), "alt+shift+C"); // AltGr in Polish
  assert.equal(on("MacIntel", { metaKey: true, key: "Ç", ...codeBlock }), "alt+shift+C");
  assert.equal(on("MacIntel", { ctrlKey: true, key: "b", code: "KeyB" }), null);
});

it("the caret is in a code block until the closing fence", () => {
  const isInside = marked => Boolean(codeBlockAt(marked.replace("|", ""), marked.indexOf("|")));
  for (const text of ["```|", "see ```js|", "```\na|\n```", "```a``` ```\nb|", "````\n```|"])
    assert(isInside(text), text);
  for (const text of ["`a`|", "```\na\n```|", "` ``` `|", "|```"]) assert(!isInside(text), text);
});

it("typing is undone word by word, and a new change ends redo", () => {
  const history = new EditHistory("");
  for (const text of ["h", "hi", "hi ", "hi @", "hi @b"]) history.record(stateOf(`${text}«»`), "typing");
  history.record(stateOf("hi @ben«»"));
  const steps = ["undo", "undo", "undo", "undo", "redo"].map(step => history[step]().text);
  assert.deepEqual(steps, ["hi @b", "hi ", "", "", "hi "]);
  history.record(stateOf("hi x«»"), "typing");
  assert.deepEqual([history.redo().text, history.undo().text], ["hi x", "hi "]);
});
