// Tests which characters count as visible.
#include "support/encoding/utf8.hpp"

#include <doctest/doctest.h>

namespace visible_text_test {

using namespace caucus;

TEST_CASE("the composed form keeps whitespace and invisible characters") {
  CHECK(caucus::composed_form(" u\u0308  x\u200B") == " \u00FC  x\u200B");
}

TEST_CASE("invisible text is detected") {
  for (const auto* text : {"",
                           " ",
                           "\u3000",
                           "\u00A0",
                           "\t\r\n",
                           "\u200B",
                           "\u200D",
                           "\uFE0F",
                           "\uFE0E",
                           "\u2060",
                           "\u00AD",
                           "\u200E\u200F",
                           "\u2066\u2069",
                           "\u202E",
                           "\u0301",
                           "\u20E3",
                           "\u3164",
                           "\u115F\u1160",
                           "\uFFA0",
                           "\u2800",
                           "\uFFFC",
                           "\uFEFF",
                           "\u034F",
                           "\u180E",
                           "\uFFFE",
                           "\U000E0061",
                           "\U000E0100",
                           "\U0001D159",
                           "\U0001D173",
                           " \u200B\u0301\u3164 "}) {
    CAPTURE(text);
    CHECK_FALSE(shows_something(text));
  }
  for (const auto* text :
       {"+1", "👍", "❤", "a\u0301", "é", "1\uFE0F\u20E3", "م", "한", "🇺🇦",
        "\U0001FAE8", // newer than Debian 12's Unicode tables
        "\u200F.", "�"}) {
    CAPTURE(text);
    CHECK(shows_something(text));
  }
}

TEST_CASE("an emoji with and without U+FE0F is the same reaction") {
  for (const auto* form : {"❤", "❤\uFE0F", "❤\uFE0E", " ❤\uFE0F\u200D",
                           "\u200E❤\uFE0F\uFE0F\u200B"})
    CHECK(reaction_form(form) == "❤\uFE0F");
  CHECK(reaction_form("👍\uFE0F") == "👍");
  CHECK(reaction_form("1\u20E3") == "1\uFE0F\u20E3");
  CHECK(reaction_form("☝🏽") == "☝🏽");
  CHECK(reaction_form("☝\uFE0F🏽") == "☝🏽");
  CHECK(reaction_form("❤\u200D🔥") == "❤\uFE0F\u200D🔥");
  CHECK(reaction_form("👁\u200D🗨") == "👁\uFE0F\u200D🗨\uFE0F");
}

TEST_CASE("reactions that look different stay different") {
  for (const auto* text :
       {"+1", "100 %", "👍🏽", "👨‍👩‍👧‍👦", "🇺🇦", "é",
        "نمی‌دانم", "👩🏿‍❤️‍💋‍👨🏻",
        "🏴\U000E0067\U000E0062\U000E0073"
        "\U000E0063\U000E0074\U000E007F"})
    CHECK(reaction_form(text) == text);
  CHECK(reaction_form("e\u0301") == "é");
  CHECK(reaction_form("👍\U000E0067") == "👍");
}

TEST_CASE("a single emoji cannot spell anything") {
  for (const auto* emoji :
       {"👍", "👍🏽", "❤\uFE0F", "🇩🇪", "5\uFE0F\u20E3",
        "👨\u200D👩\u200D👧\u200D👦",
        "🏴\U000E0067\U000E0062\U000E0073\U000E0063\U000E0074\U000E007F"})
    CHECK(is_single_emoji(emoji));
  for (const auto* text : {"", "5", "call 555", "👍a", "🅰🅱", "🅰\u200D🅱", "🇨🇦🇱🇱",
                           "5\u20E35\u20E3", "5\u200D5"})
    CHECK_FALSE(is_single_emoji(text));
}

} // namespace visible_text_test
