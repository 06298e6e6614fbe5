// Tests Markdown formatting and the emoji search.

import assert from "node:assert/strict";
import { test } from "node:test";

import { readEmoji } from "../../../web/bundler/emoji_table.js";
import { codeAt, searchEmoji } from "../../../web/emoji/search.js";
import { takeCodes } from "../../../web/emoji/table.js";
import { parseText, plainText, summaryOf } from "../../../web/ui/markdown.js";
import { withGroupLinks } from "../../../web/ui/markdown/group_links.js";

takeCodes(readEmoji());

const plain = text => plainText(parseText(text));

function show({ text, user, tag, href, children }) {
  if (!tag) return user ? `{${user}}` : text;
  return `<${[tag, href].filter(Boolean).join(" ")}|${children.map(show).join("")}>`;
}

function check(text, expected = text) {
  const isUser = id => ["ann", "_bot_"].includes(id);
  assert.equal(parseText(text, isUser).map(show).join(""), expected);
}

test("formatting becomes elements", () => {
  check("**a _b_** ~~c~~ `*d*`", "<strong|a <em|b>> <s|c> <code|*d*>");
  check("a\n```js\n  <b>\n\n```\nc", "a<pre|  <b>\n>c");
  check("- a\n- b\n\n3. c", "<ul|<li|a><li|b>><ol|<li|<marker|3. >c>>");
  check("# A\n> b\n\n\\*c\\*", "<heading|A><blockquote|b>*c*");
});

test("the line below a quote or a list is not part of it", () => {
  check("> a\n> b\nc\nd", "<blockquote|a\nb>c\nd");
  check("- a\n  b\nc", "<ul|<li|<marker|- >a\nb>>c");
});

test("ordinary text stays as it was typed", () => {
  for (const text of [
    "a\n  b\n\nc",
    "snake_case_name",
    "2 * 3 * 4",
    "#1",
    "42.",
    "-",
    "a\n---",
    "[a]: b",
    "<img src=x>",
    "C:\\dir",
    "a \\\nb",
    "awww.nice",
    "main.py",
  ])
    check(text);
});

test("paths, patterns, code and smileys keep their punctuation", () => {
  for (const text of String.raw`del C:\tmp\*.log on \\nas\team\_old
    edit __init__.py
    if __name__ == "__main__":
    src/*/test/*.js and a/**/b/**/c
    rm *.* *test*.js
    ^\d+\.\[a\]\(.*\)\\$ or .*a.*
    count(*), sum(*) and '*' or '*'
    f(*args, **kwargs) handlers[0]()
    f**k this s**t, ****1234**** а*б*в
    -_- well -_- ^_^ so ^_^
    &amp; &copy; &#65; a?b=1&not;
    /* a */ /*b*/ 3*単価*2 logo@2x.png
    **/node_modules/**
    **/*.js and src/**/test/**
    cleaned *.log and build/*
    int *p = (int*)q
    >/dev/null
    >> log.txt
    >out.txt
    >5 people
    >= 3
    >_<
    >>> 1 + 1
    # of users
    ### Done ###
    3. 10. 2026
    ~~~ hello ~~~`.split(/\n */))
    check(text);
  check("x\n>");
  check("x\n>\n>\n>");
  check("* * * * * a\n* */5 * * * b");
  check("> a\n>\n> **src/** *b :(*", "<blockquote|a\n\n<strong|src/> <em|b :(>>");
  check("it`s Ann`s");
  check("if a:\n\n    b\n    c");
});

test("a list keeps its numbers, and markers that may carry meaning", () => {
  for (const text of [
    "3. Mai\n10. Mai\n17. Mai",
    "+ on\n- off",
    "- a\n- b\n+ c",
    "007) a\n1) b\n1) c",
    "- 5 degrees",
    "* typo",
    "1. a\n2.",
    "- 5 °C\n- 3 °C",
    "- $5\n- $3",
    "* 5 * * * a\n* 6 * * * b",
  ])
    assert.equal(plain(text), text.replaceAll("\n", " "));
});

test("a code block may begin and end anywhere in a line", () => {
  check("```cd /srv/app\nrm -r cache```\nok @ann?", "<pre|cd /srv/app\nrm -r cache>ok {ann}?");
  check("try ```a\n\n# B\n- *c*``` or ```d```", "try<pre|a\n\n# B\n- *c*>or<pre|d>");
  check("```ls\npwd\n``` ```go``` ```js x\ny```", "<pre|ls\npwd><pre|go><pre|js x\ny>");
  check("> ```\n> a\n>\n> b\n> ```", "<blockquote|<pre|a\n\nb>>");
  check("- a\n  ```sh\n  b\n  ```\n- c", "<ul|<li|a<pre|b>><li|c>>");
  check("````\n```\n```` ```\nf('```')\n```", "<pre|```><pre|f('```')>");
  check("```py\r\nstill *open*", "<pre|still *open*>");
  check("` ``` ` a ` ``` `", "<code|```> a <code|```>");
  check("type ``` first\nthen code");
});

test("bold needs no spaces in Japanese, Chinese and Korean", () => {
  check("これは**「重要」**です", "これは<strong|「重要」>です");
  check("**注意：**请看**这个。**好 **A(b)**는", "<strong|注意：>请看<strong|这个。>好 <strong|A(b)>는");
});

test("an email address is a link, but user@host is not", () => {
  check(
    "_ann@example.org_, jo_ß+x@www.b.de.",
    "<em|<a mailto:ann@example.org|ann@example.org>>, " + "<a mailto:jo_ß+x@www.b.de|jo_ß+x@www.b.de>.",
  );
  check("git@a.example.org:app db://u:key@example.org @bob@example.org react@19.3.1");
});

test("a known shortcode becomes an emoji, except in code and URLs", () => {
  check(":tada::+1: :nothing: `:tada:`", "🎉👍 :nothing: <code|:tada:>");
  check("1:100:2 std::cat::x fe80::a:b");
  assert.equal(plain("http://a/-:tada:-"), "http://a/-:tada:-");
});

test("escapes stored by rc.1's incoming webhooks and importers are not shown", () => {
  const text = String.raw`\# 2\*3 \_\_init\_\_.py C:\tmp\\\*.log \\\nas ¯\\\_(ツ)\_/¯`;
  for (const source of [{ hook: "CI" }, { imported: true, cid: "slack-1.2" }])
    assert.equal(summaryOf({ ...source, body: { text } }), String.raw`# 2*3 __init__.py C:\tmp\*.log \\nas ¯\_(ツ)_/¯`);
  // A message imported from a Caucus export was typed by a user, so its backslashes must stay visible.
  assert.equal(summaryOf({ imported: true, cid: "a1", body: { text } }), text);
});

test("a star inside a word or a formula is no formatting", () => {
  for (const text of ["2*3*4", "a*b + c*d", "2**8 or 2**16", "¯\\_(ツ)_/¯", "Spieler*innen und Trainer*innen"])
    check(text);
  check("*2*3* **un**fair 很*好*的", "<em|2*3> <strong|un>fair 很<em|好>的");
});

test("URLs become links, and have no formatting inside", () => {
  check("(www.a.org).", "(<a https://www.a.org|www.a.org>).");
  check("[a](www.a.org) [](http://b)", "<a https://www.a.org|a> <a http://b|http://b>");
  const url = "http://a/__init__.py/*/x/*/y";
  check(`_${url}_ **${url}**`, `<em|<a ${url}|${url}>> <strong|<a ${url}|${url}>>`);
});

test("a link that names another host also shows where it leads", () => {
  check("[http://a](http://b)", "<a http://b|http://a <bdi|(b)>>");
  check("[*www.a* b](http://b)", "<a http://b|<em|www.a> b <bdi|(b)>>");
  for (const label of [
    "bank.example/login",
    "bank\u200b.\u200bexample",
    "bank\u2024example",
    "10.0.0.1",
    "ann@bank.example",
    "evil.example.org",
  ])
    for (const href of ["https://evil.example", "https://bank.example@evil.example/a"])
      assert.equal(plain(`[${label}](${href})`), `${label} (evil.example)`);
  assert.equal(plain("[a@b.org](mailto:c@d.org)"), "a@b.org (c@d.org)");
  check("[www.a.org](http://www.a.org/x)", "<a http://www.a.org/x|www.a.org>");
});

test("a bare URL with look-alike letters shows its host in Punycode", () => {
  assert.equal(plain("https://\u0430pple.com/a"), "https://\u0430pple.com/a (xn--pple-43d.com)");
  assert.equal(plain("www.\u0430pple.com"), "www.\u0430pple.com (www.xn--pple-43d.com)");
  assert.equal(plain("https://a.org/Köln"), "https://a.org/Köln");
});

test("a URL that is split up or has credentials also shows its real host", () => {
  for (const text of [
    "[bank](E)[.](E)[example](E)",
    "bank.[example/login](E)",
    "[bank](E).example",
    "**[bank](E)**`.example`",
    "[bank\u2009.\u2009example](E)",
    `[bank](E)${"\u200b".repeat(500)}.example`,
    "https://bank.example[/login](E)",
    "https://bank.example@evil.example/",
    "[](https://bank.example@evil.example)",
  ])
    assert.match(plain(text.replaceAll("E", "https://evil.example")), / \(evil\.example\)/, text);
  assert.equal(
    plain("b.org: [plan](http://a.org). ([a.org](http://a.org)), http://a.org/@b"),
    "b.org: plan. (a.org), http://a.org/@b",
  );
});

test("a link leads only to the web or to mail, and an image is only a link", () => {
  for (const url of ["javascript:alert(1)", "data:text/html,x", "#/c/x", "//a"]) check(`[a](${url}) <${url}>`);
  check("![a](http://b)", "!<a http://b|a>");
});

test("mentions work inside formatting, but not in code", () => {
  check("**@ann** _@ann_ @_bot_ `@ann` @bob", "<strong|{ann}> <em|{ann}> {_bot_} <code|@ann> @bob");
});

test("too much formatting loses no word", () => {
  check("*a* ".repeat(1001));
  for (let depth = 1; depth < 30; ++depth)
    for (const mark of ["> ", "- ", "> - ", "["]) assert.match(plain(`a\n${mark.repeat(depth)}deep`), /deep/);
});

test("plain text has one line and no markup", () => {
  assert.equal(plain("**a**b\n- [c](http://x)\n- d\n```\ne\n```"), "ab c d e");
});

test("an emoji is found by its shortcode, its name or a related word", () => {
  const table = readEmoji();
  for (const [query, emoji] of [
    ["smile", "😄"],
    [":+1:", "👍"],
    ["heart", "❤️"],
    ["Popper par", "🎉"],
    ["pepperoni", "🍕"],
    ["qqq", undefined],
  ])
    assert.equal(searchEmoji(table, query)[0]?.emoji, emoji);
});

test("times, smileys and code are not emoji shortcodes", () => {
  assert.deepEqual(codeAt("a :Smi b", 6), { start: 2, code: "smi", isClosed: false });
  for (const text of ["10:30", ":D", ":-D", "std::cat", "`a :cat", "```\n:cat:"])
    assert.equal(codeAt(text, text.length), null, text);
});

test("only the channel references of imported messages become links", () => {
  const text = "#tea, **(#2027-plans)** #日本 ~off-topic #12 #G1 #abC a#b ~5 `#code` [#x](https://e.org) ~bob/x";
  const linksIn = ({ text, onClick, children = [] }) => (onClick ? text : children.flatMap(linksIn));
  const find = message => withGroupLinks(parseText(text), message, () => {}).flatMap(linksIn);
  assert.deepEqual(find({ imported: true, cid: "slack-1.2" }), ["#tea", "#2027-plans", "#日本"]);
  assert.deepEqual(find({ imported: true, cid: "mm-1" }), ["~off-topic"]);
  assert.deepEqual([...find({ imported: true, cid: "a1" }), ...find({ cid: "slack-1.2" })], []);
});
