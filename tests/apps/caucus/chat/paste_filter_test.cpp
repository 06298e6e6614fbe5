// Tests how the terminal client distinguishes pasted text from typed keys.
#include "apps/caucus/chat/screen/paste_filter.hpp"

#include <doctest/doctest.h>

#include <map>

namespace paste_filter_test {

using namespace caucus::cli::chat;

struct terminal {
  /// In `input`, brackets enclose a paste. In the result, `!` stands for a key
  /// that triggers an action.
  std::string read(std::string_view input) {
    static const std::map<char, key> special{{'[', key::paste_start},
                                             {']', key::paste_end},
                                             {'\r', key::enter},
                                             {'\n', key::enter},
                                             {'\4', key::end_of_input}};
    std::vector<keystroke> keys;
    for (const char next : input)
      keys.push_back(
        {special.contains(next) ? special.at(next) : key::character,
         static_cast<char32_t>(next)});
    std::string result;
    for (const auto& [pressed, point] : pastes.filter(keys, now))
      result += pressed == key::character ? static_cast<char>(point) : '!';
    return result;
  }

  paste_filter pastes;
  paste_filter::time_point now{};
};

TEST_CASE_FIXTURE(
  terminal, "a bracketed paste is plain text, even if it arrives in pieces") {
  CHECK(read("[a\r") == "a\n");
  CHECK(read("\nb\4\rc]\r") == "b\4\nc!");
}

TEST_CASE_FIXTURE(terminal, "lines that arrive together are a paste") {
  CHECK(read("a\rb\r\nc\n") == "a\nb\nc\n");
  CHECK(read("d\r") == "d!");
}

TEST_CASE_FIXTURE(terminal, "Enter works again if the end of a paste is lost") {
  CHECK(read("[a") == "a");
  now += 2 * paste_filter::silence_max;
  CHECK(read("\r") == "!");
}

} // namespace paste_filter_test
