// Tests how Markdown is rendered for notifications on phones.
#include "net/markdown/plain_text.hpp"
#include "support/encoding/utf8.hpp"

#include <doctest/doctest.h>

namespace plain_text_test {

using caucus::net::plain_text_of;

TEST_CASE("plain text has no markup, shortcodes or user ids") {
  const std::map<std::string, std::string> cases{
    {"**there** @liam.byrne :tada:", "there @Liam *B* 🎉"},
    {"_@Liam.Byrne_, @liam.byrne.", "@Liam *B*, @Liam *B*."},
    {"`@liam.byrne :tada: **a** C:\\`", "@liam.byrne :tada: **a** C:\\"},
    {"# Plan\n> ~~old~~ ***new.***\n\n- a\n- b", "Plan old new. a b"},
    {"3. a\n7) b\n---", "3. a 7) b ---"},
    {"[the plan](https://a.example/1) <https://b.example>",
     "the plan https://b.example"},
    {"**https://a.example/_b_/c**.", "https://a.example/_b_/c."},
    {"run ```a *b*\n# C``` now", "run a *b* # C now"},
    {"```js\nf(`:tada:`)\n```\n**ok**", "f(`:tada:`) ok"},
    {"```\nstill *streaming*", "still *streaming*"},
    {"これは**重要**です", "これは重要です"},
    {"a\x01\tb", "a b"},
    {" \n", ""}};
  for (const auto& [source, shown] : cases)
    CHECK(plain_text_of(source, {{{"liam.byrne", "Liam *B*"}}}) == shown);
  CHECK(plain_text_of("\\*a\\* b\\_c", {.has_escapes = true}) == "*a* b_c");
}

TEST_CASE("verbatim Markdown shows every character, or ends in an ellipsis") {
  const std::string parts[]{"*a*",  "```", "\\", " ",      "\n",     ":tada:",
                            "&lt;", "# ",  "sh", "\u200B", "\uFDD0", "[a](b)"};
  for (const auto& first : parts)
    for (const auto& second : parts)
      for (auto text = first + second; text.size() < 200; text += text) {
        const auto source = caucus::net::verbatim_markdown(text, 100);
        CHECK(source.size() <= 100);
        const auto whole = caucus::visible_text(text);
        const auto shown = plain_text_of(source);
        const auto cut = shown.find("…");
        CHECK(shown.substr(0, cut) == whole.substr(0, cut));
      }
}

TEST_CASE("plain text keeps punctuation that users mean literally") {
  for (const char* text : {"2*3*4 and 2**3**4",
                           "__init__.py",
                           "\\\\nas\\_old\\*.log",
                           "¯\\_(ツ)_/¯",
                           "src/**/*.js, lib/*.js",
                           "count(*) + count(*)",
                           "~5 to 7~",
                           "- 5 degrees",
                           "+ 1",
                           ">5",
                           ">",
                           "42.",
                           "# of users",
                           "* * * * * run",
                           "handlers[0](x)",
                           "[todo]: later",
                           "<b>&amp;</b>",
                           "10:100:45",
                           "a@ann @anna @ann.lee",
                           "``` a"})
    CHECK(plain_text_of(text, {{{"ann", "Zoe"}}}) == std::string{text});
}

} // namespace plain_text_test
