// Tests that pasted cells and code are shown as they were copied.

import assert from "node:assert/strict";
import { it } from "node:test";

import { markdownOfPaste } from "../../../web/editing/paste.js";
import { parseText, plainText } from "../../../web/ui/markdown.js";

const findAll = (nodes, tag) => nodes.flatMap(node => (node.tag === tag ? [node] : findAll(node.children ?? [], tag)));
const paste = (text, draft = "", hasHtmlTable = false) =>
  markdownOfPaste(text, { draft, caret: draft.length, hasHtmlTable });
const show = (...pasted) => parseText((paste(...pasted) ?? pasted[0]).trim());
const codeOf = nodes => [...findAll(nodes, "pre"), ...findAll(nodes, "code")].map(({ children }) => children[0].text);
const copy = rows => rows.map(row => `${row.join("\t")}\n`).join("");

it("pasted cells keep their places and their text", () => {
  const texts = [
    "_id_",
    "*required*",
    "**x**",
    "~~y~~",
    "`z`",
    "[a](https://b.org)",
    "a|b",
    "C:\\",
    "- 5",
    "# 1",
    "\\*a\\*",
  ];
  for (const hasHtmlTable of [true, false]) {
    const rows = [["", "Q1", "Q2"], ...texts.map(text => [text, "", text])];
    const shown = findAll(show(copy(rows), "", hasHtmlTable), "tr");
    assert.deepEqual(
      shown.map(row => row.children.map(cell => plainText(cell.children))),
      rows,
    );
  }
});

it("cells that no table can show become an aligned code block", () => {
  const many = Array.from({ length: 100 }, (_, y) => Array.from({ length: 10 }, (_, x) => `${x * y}`));
  for (const rows of [
    many,
    [
      ["a", "b"],
      ["``x`` ```y```", "*c*"],
    ],
  ]) {
    const lines = codeOf(show(copy(rows)))[0].split("\n");
    assert.deepEqual(
      lines.map(line => line.split(/ {2,}/)),
      rows,
    );
    assert.equal(new Set(lines.map(line => line.lastIndexOf("  "))).size, 1);
  }
});

it("pasted code is shown unchanged", () => {
  for (const code of [
    "w *h* 2",
    "area = w *h* 2",
    "ls *foo* bar",
    "const a = `x`;",
    "def area(w, h):\n    # Twice the area\n    return w *h* 2",
    "    total += 1\n    print(total)",
    "# Services\nports:\n  - 80\n  - http\nname: _web_",
    "--- a/x\n+++ b/x\n@@ -1 +1 @@\n- old\n- older",
    "$ make\n> Building",
    "SELECT _id_\nFROM t;",
  ])
    assert.deepEqual(codeOf(show(code)), [code]);
});

it("prose, Markdown, and text that is pasted into code stay as they are", () => {
  for (const text of [
    "This is *really* 2 days late",
    "# Plan\n\n- **Monday:** ship it\n- test f(x) = 3\n\nThanks, *Ann*",
    "Note: see [the plan](https://a.org)",
    "if you *really* want it, ask (politely)",
    "for the record: it was *not* me",
    "find the *right* one",
    "todo:\n- milk\n- *fresh* eggs",
    "x = 1",
    "Try:\n```\na = *b*;\n```",
  ])
    assert.equal(paste(text), null, text);
  for (const draft of ["```\n", "run `"]) assert.equal(paste("a = w *h* 2", draft), null);
});

it("a fence's language tag is not shown as code", () => {
  for (const language of ["kt", "terraform", "tf", "ps1", "vue", "proto", "zig"]) {
    const [block] = parseText(`\`\`\`${language}\na\n\`\`\``);
    assert.deepEqual([block.language, block.children[0].text], [language, "a"]);
  }
});
