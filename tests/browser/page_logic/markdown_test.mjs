// The formatting of messages, and the search for emoji.

import assert from "node:assert/strict";
import { test } from "node:test";

import { readEmoji } from "../../../web/bundler/emoji_table.js";
import { codeAt, searchEmoji } from "../../../web/emoji/search.js";
import { parseText, plainText } from "../../../web/ui/markdown.js";

function show({ text, user, tag, href, start, children }) {
  if (!tag)
    return user ? `{${user}}` : text;
  return `<${[tag, href, start].filter(Boolean).join(" ")}|${
    children.map(show).join("")}>`;
}

function check(text, expected = text) {
  const isUser = id => ["ann", "_bot_"].includes(id);
  assert.equal(parseText(text, isUser).map(show).join(""), expected);
}

test("formatting becomes elements", () => {
  check("**a _b_** ~~c~~ `*d*`", "<strong|a <em|b>> <s|c> <code|*d*>");
  check("a\n```js\n  <b>\n\n```\nc", "a<pre|  <b>\n>c");
  check("- a\n- b\n\n3. c", "<ul|<li|a><li|b>><ol 3|<li|c>>");
  check("# a\n> b\n\n\\*c\\*", "<heading|a><blockquote|b>*c*");
});

test("the line below a quote or a list is not part of it", () => {
  check("> a\n> b\nc\nd", "<blockquote|a\nb>c\nd");
  check("- a\n  b\nc", "<ul|<li|a\nb>>c");
});

test("ordinary text stays as it was typed", () => {
  for (const text of ["a\n  b\n\nc", "snake_case_name", "2 * 3 * 4", "#1", "42.",
                      "-", "a\n---", "[a]: b", "<img src=x>", "C:\\dir", "a \\\nb",
                      "awww.nice", "main.py", "me@www.example.org"])
    check(text);
});

test("a star inside a word or a formula is no formatting", () => {
  for (const text of ["2*3*4", "a*b + c*d", "2**8 or 2**16", "¯\\_(ツ)_/¯",
                      "Spieler*innen und Trainer*innen"])
    check(text);
  check("*2*3* **un**fair 很*好*的", "<em|2*3> <strong|un>fair 很<em|好>的");
});

test("addresses become links, and have no formatting inside", () => {
  check("(www.a.org).", "(<a https://www.a.org|www.a.org>).");
  check("[a](www.a.org) [](http://b)",
        "<a https://www.a.org|a> <a http://b|http://b>");
  const url = "http://a/__init__.py/*/x/*/y";
  check(`_${url}_ **${url}**`,
        `<em|<a ${url}|${url}>> <strong|<a ${url}|${url}>>`);
});

test("a link that names another host also shows where it leads", () => {
  check("[http://a](http://b)", "<a http://b|http://a (http://b)>");
  check("[*www.a* b](http://b)", "<a http://b|<em|www.a> b (http://b)>");
  check("[www.a.org](http://www.a.org/x)", "<a http://www.a.org/x|www.a.org>");
});

test("a link leads only to the web or to mail, and an image is only a link", () => {
  for (const url of ["javascript:alert(1)", "data:text/html,x", "#/c/x", "//a"])
    check(`[a](${url}) <${url}>`);
  check("![a](http://b)", "!<a http://b|a>");
});

test("mentions work inside formatting, but not in code", () => {
  check("**@ann** _@ann_ @_bot_ `@ann` @bob",
        "<strong|{ann}> <em|{ann}> {_bot_} <code|@ann> @bob");
});

test("too much formatting loses no word", () => {
  check("*a* ".repeat(1001));
  for (let depth = 1; depth < 30; ++depth)
    for (const mark of ["> ", "- ", "> - ", "["])
      assert.match(plainText(`a\n${mark.repeat(depth)}deep`), /deep/);
});

test("plain text has one line and no markup", () => {
  assert.equal(plainText("**a**b\n- [c](http://x)\n- d\n```\ne\n```"), "ab c d e");
});

test("an emoji is found by its code, its name or a related word", () => {
  const table = readEmoji();
  for (const [query, emoji] of [["smile", "😄"], [":+1:", "👍"], ["heart", "❤️"],
                                ["Popper par", "🎉"], ["pepperoni", "🍕"],
                                ["qqq", undefined]])
    assert.equal(searchEmoji(table, query)[0]?.emoji, emoji);
});

test("times, smileys and code are no codes of emoji", () => {
  assert.deepEqual(codeAt("a :Smi b", 6),
                   { start: 2, code: "smi", isClosed: false });
  for (const text of ["10:30", ":D", ":-D", "std::cat", "`a :cat", "```\n:cat:"])
    assert.equal(codeAt(text, text.length), null, text);
});
