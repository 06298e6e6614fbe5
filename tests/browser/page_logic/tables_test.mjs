// Tests Markdown tables, and the conversion of pasted spreadsheet cells.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { tableOf } from "../../../web/editing/pasted_table.js";
import { parseText, plainText } from "../../../web/ui/markdown.js";
import { Random } from "../../process/lib/traffic/random.mjs";

const findAll = (nodes, tags) =>
  nodes.flatMap(node => (tags.includes(node.tag) ? [node] : findAll(node.children ?? [], tags)));
const cellsOf = text =>
  findAll(parseText(text), ["tr"]).map(({ children }) => children.map(cell => plainText(cell.children)));

describe("tables", () => {
  it("end at the first line without a pipe", () => {
    const text = "Prices:\n| a | b |\n|---|--:|\n| **1** | 2 |\nThanks";
    assert.deepEqual(cellsOf(text), [
      ["a", "b"],
      ["1", "2"],
    ]);
    assert.equal(plainText(parseText(text)), "Prices: a b 1 2 Thanks");
    assert.deepEqual(
      findAll(parseText(text), ["td"]).map(({ align }) => align),
      [undefined, "right"],
    );
  });

  it("never hide a typed word", () => {
    const random = new Random();
    const parts = ["|", "|", "|", "\\|", " ", "> ", "- ", "`", "word"];
    for (let i = 0; i < 1000; ++i) {
      const line = () => Array.from({ length: 6 }, () => random.pick(parts)).join("");
      const margin = random.pick(["", "  ", "> "]);
      const text = `${margin === "  " ? "- " : margin}${["|a|b|", "|--|--|", line(), line()].join(`\n${margin}`)}`;
      assert.equal(plainText(parseText(text)).split("word").length, text.split("word").length, text);
    }
  });

  it("are made from pasted cells, but not from indented code", () => {
    assert.deepEqual(cellsOf(tableOf('a\tb\r\n"two\nlines"\tx|y\r\n\t"5"" disk"\r\n', true)).slice(0, 2), [
      ["a", "b"],
      ["two lines", "x|y"],
    ]);
    for (const text of ["a\tb", "a\tb\nc", "\tone\n\ttwo", "1\t    return;\n2\t}"])
      assert.equal(tableOf(text, false), null, text);
  });
});
