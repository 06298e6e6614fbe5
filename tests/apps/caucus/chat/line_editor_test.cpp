// Tests apps/caucus/chat/screen/line_editor.hpp.
#include "apps/caucus/chat/safe_text.hpp"
#include "apps/caucus/chat/screen/line_editor.hpp"

#include <doctest/doctest.h>

namespace line_editor_test {

using namespace caucus::cli::chat;

namespace {

void type(line_editor& into, std::string_view text) {
  for (const auto point : code_points(text))
    into.insert(point);
}

} // namespace

TEST_CASE("characters are inserted and deleted at the cursor") {
  line_editor line;
  type(line, "hällo");
  line.press(key::left);
  line.press(key::backspace);
  CHECK(line.text() == "hälo");
  line.press(key::home);
  line.press(key::erase);
  type(line, "H");
  CHECK(line.text() == "Hälo");
  line.press(key::end);
  type(line, " you there");
  line.press(key::erase_word);
  CHECK(line.text() == "Hälo you ");
  line.press(key::home);
  line.press(key::backspace);
  line.press(key::left);
  line.press(key::right);
  line.press(key::erase_rest);
  CHECK(line.text() == "H");
  line.press(key::erase_all);
  CHECK(line.empty());
  line.insert(U'\x1b');
  CHECK(line.empty());
}

TEST_CASE("earlier lines can be recalled, and the unfinished one comes back") {
  line_editor line;
  type(line, "one");
  CHECK(line.enter() == "one");
  type(line, "two");
  CHECK(line.enter() == "two");
  type(line, "thr");
  line.press(key::older);
  CHECK(line.text() == "two");
  line.press(key::older);
  line.press(key::older);
  CHECK(line.text() == "one");
  line.press(key::newer);
  line.press(key::newer);
  line.press(key::newer);
  CHECK(line.text() == "thr");
}

TEST_CASE("the visible part of the line includes the cursor") {
  use_utf8_locale();
  line_editor line;
  type(line, "abcdefgh");
  CHECK(line.window(20).text == "abcdefgh");
  CHECK(line.window(20).cursor == 8);
  CHECK(line.window(5).text == "efgh");
  CHECK(line.window(5).cursor == 4);
  line.press(key::home);
  CHECK(line.window(5).text == "abcde");
  CHECK(line.window(5).cursor == 0);
}

} // namespace line_editor_test
