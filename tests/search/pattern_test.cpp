// Behaviour of search/pattern.hpp.
#include "search/pattern.hpp"

#include <doctest/doctest.h>

namespace pattern_test {

using namespace caucus;

/// The text with brackets around each match. Empty: it does not match.
std::string marked(std::string_view wanted, std::string text) {
  const conv_entry entry{
    .content = message_entry{.body = R"({"text":")" + text + "\"}"}};
  const search::pattern pattern{wanted, {}};
  const auto places = pattern.match(entry);
  if (places.empty())
    return {};
  for (const auto& prefix : pattern.terms()) // the index must propose it too
    CHECK(std::ranges::any_of(search::terms_of(entry), [&](const auto& term) {
      return term.starts_with(prefix);
    }));
  for (auto place = places.rbegin(); place != places.rend(); ++place)
    text.insert(place->end, "]").insert(place->start, "[");
  return text;
}

TEST_CASE("case and accents do not matter") {
  CHECK(marked("cafe", "Le CAFÉ!") == "Le [CAFÉ]!");
  CHECK(marked("Café", "cafe\u0301 noir") == "[cafe\u0301] noir");
  CHECK(marked("strasse lodz", "Łódź, Straße") == "[Łódź], [Straße]");
  CHECK(marked("αθηνα", "Ἀθῆναι") == "[Ἀθῆναι]");
  CHECK(marked("елка", "ЁЛКА") == "[ЁЛКА]");
}

TEST_CASE("each word must begin a word of the message") {
  CHECK(marked("fi te", "tea at five") == "[tea] at [five]");
  CHECK(marked("서울", "나는 서울에서") == "나는 [서울에서]");
  CHECK(marked("ive", "tea at five") == "");
  CHECK(marked("tea six", "tea at five") == "");
  CHECK(marked(std::string(40, 'a') + 'b', std::string(41, 'a')) == "");
}

TEST_CASE("without blanks, a word is found anywhere in a sentence") {
  CHECK(marked("北京", "我爱北京天安门") == "我爱[北京]天安门");
  CHECK(marked("门", "天安门") == "天安[门]");
  CHECK(marked("iphone", "买iPhone了") == "买[iPhone]了");
  CHECK(marked("ｶﾞｲﾄﾞ", "このガイドは") == "この[ガイド]は");
  CHECK(marked("ไทย", "ภาษาไทยง่าย") == "ภาษา[ไทย]ง่าย");
  CHECK(marked("北京", "北，京") == "");
  CHECK(marked("北京大", "北京和京大") == "");
}

TEST_CASE("no character and no word is an operator") {
  CHECK(marked("\"a* NOT (b", "b not a") == "[b] [not] [a]");
  CHECK(marked("* \xff 😀", "* 😀") == "");
}

TEST_CASE("the names of files count too") {
  message_entry message{.body = "{}"};
  message.files.resize(2);
  message.files[1].name = "tax_Report.pdf";
  CHECK(search::pattern{"report", {}}.match({.content = message})
        == std::vector<frame::match_place>{{4, 10, 1}});
}

} // namespace pattern_test
