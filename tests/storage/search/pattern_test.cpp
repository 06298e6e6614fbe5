// Tests whether and where a message matches a search query.
#include "model/frames/back_end_ops.hpp"
#include "model/frames/frame_ops.hpp"
#include "model/frames/stream_ops.hpp"
#include "storage/search/pattern.hpp"

#include <doctest/doctest.h>

namespace pattern_test {

using namespace caucus;

/// Returns the text with brackets around each match, or an empty string if
/// nothing matches.
std::string marked(std::string_view wanted, std::string text) {
  const conv_entry entry{
    .content = message_entry{.body = R"({"text":")" + text + "\"}"}};
  const search::pattern pattern{wanted, {}};
  const auto places
    = pattern.match(entry).value_or(std::vector<frame::match_place>{});
  if (places.empty())
    return {};
  // The index terms must match the message too.
  for (const auto& needed : pattern.terms())
    CHECK(std::ranges::any_of(search::terms_of(entry), [&](const auto& term) {
      return needed.ends_with('*')
               ? term.starts_with(needed.substr(0, needed.size() - 1))
               : term == needed;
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
  CHECK(marked("서울", "나는 서울에서") == "나는 [서울]에서");
  CHECK(marked("ive", "tea at five") == "");
  CHECK(marked("tea six", "tea at five") == "");
  CHECK(marked(std::string(40, 'a') + 'b', std::string(41, 'a')) == "");
}

TEST_CASE("in scripts without spaces, a word is found anywhere in a sentence") {
  CHECK(marked("北京", "我爱北京天安门") == "我爱[北京]天安门");
  CHECK(marked("门", "天安门") == "天安[门]");
  CHECK(marked("iphone", "买iPhone了") == "买[iPhone]了");
  CHECK(marked("ｶﾞｲﾄﾞ", "このガイドは") == "この[ガイド]は");
  CHECK(marked("ไทย", "ภาษาไทยง่าย") == "ภาษา[ไทย]ง่าย");
  CHECK(marked("北京", "北，京") == "");
  CHECK(marked("北京大", "北京和京大") == "");
}

TEST_CASE(
  "a term without whitespace matches as a phrase, with its punctuation") {
  CHECK(marked("10.0.0.1", "lunch at 10:00") == "");
  CHECK(marked("1.2.3", "release 3.2.1, 11.2.3, 1-2-3") == "");
  CHECK(marked("1.2.3", "v1.2.3") == "v[1.2.3]");
  CHECK(marked("C++", "coffee?") == "");
  CHECK(marked("C++", "C or c++20") == "C or [c++]20");
  CHECK(marked(".net", "net ASP.NET") == "net ASP[.NET]");
  CHECK(marked("don't", "Don’t") == "[Don’t]");
  CHECK(marked("-> 🎉", "a->b🎉") == "a[->]b[🎉]");
  CHECK(marked("a NOT b", "b not a") == "[b] [not] [a]");
}

TEST_CASE("quoted text matches as a phrase, and must end at a word boundary") {
  CHECK(marked("\"OPS-12\"", "OPS-1234 done") == "");
  CHECK(marked("OPS-12", "OPS-1234 done") == "[OPS-1234] done");
  CHECK(marked("\"red key\"", "key to the red door") == "");
  CHECK(marked("„red key“ a", "a red  key.") == "[a] [red  key].");
  CHECK(marked("\"red key\"", "**red** key") == "**[red** key]");
  CHECK(marked("\"red k", "red key") == "[red key]");
  CHECK(marked("\" \"", "a b") == "");
  CHECK(marked("「太郎」", "山田太郎") == "山田[太郎]");
}

TEST_CASE("a number with dots is not found inside a longer one") {
  CHECK(marked("1.2.3", "4.1.2.3 1.2.3.4") == "4.1.2.3 [1.2.3].4");
  CHECK(marked("\"1.2.3\"", "1.2.3.4 1.2.3.") == "1.2.3.4 [1.2.3].");
  CHECK(marked("2026", "28.12.2026") == "28.12.[2026]");
}

TEST_CASE("a match passes over formatting, but joins no words") {
  CHECK(marked("重要です", "これは**重要**です") == "これは**[重要**です]");
  CHECK(marked("OPS-12", "**OPS**-12") == "**[OPS**-12]");
  CHECK(marked("4*5 __init__", R"(4\\*5 \\_\\_init\\_\\_)") != "");
  CHECK(marked(R"(tmp\*.log)", R"(tmp\\\\\\*.log)") != "");
  CHECK(marked("45", "4*5") == "");
  CHECK(marked("2*8", "2**8") == "");
}

TEST_CASE("whitespace is ignored in scripts that need none") {
  CHECK(marked("山田太郎", "山田 太郎") == "[山田 太郎]");
  CHECK(marked("\"山田太郎\"", "山田 太郎") == "");
  CHECK(marked("회의", "사회 의견") == "");
}

TEST_CASE("punctuation and articles of a search count only in quotes") {
  for (const auto* wanted : {"server down?", "server,", "serv*", "¿down?!"})
    CHECK(marked(wanted, "Is the server down today") != "");
  CHECK(marked("\"down?\"", "down today") == "");
  CHECK(marked("C#, C++?", "C C# C++") == "C [C#] [C++]");
  CHECK(marked("?!", "so? so?!") == "so? so[?!]");
  for (const auto* text : {"الكتاب", "للكتاب", "كتاب", "pdfالكتاب"})
    CHECK(marked("الكتاب", text) != "");
  CHECK(marked("\"الكتاب\"", "كتاب") == "");
  CHECK(marked("الله", "له") == "");
}

TEST_CASE("a word is found after an attached article or prefix") {
  CHECK(marked("كتاب", "الكتاب") == "ال[كتاب]");
  for (const auto* text : {"وبالكتاب", "للكتاب", "بكتاب", "الْكِتَـاب"})
    CHECK(marked("كتاب", text) != "");
  CHECK(marked("לקוח", "וכשהלקוח") != "");
  CHECK(marked("خواهم", "می\u200Cخواهم") != "");
  CHECK(marked("server", "الserver") != "");
  CHECK(marked("ecole", "l’école") == "l’[école]");
  CHECK(marked("회의", "주간회의는") == "주간[회의]는");
  CHECK(marked("exception", "NullPointerException")
        == "NullPointer[Exception]");
  CHECK(marked("nullpointere", "NullPointerException") != "");
  CHECK(marked("server", "HTTPServer") == "HTTP[Server]");
  CHECK(marked("tea", "aB1cD2eF3gH4Tea") == "");
}

TEST_CASE("other ways to type a letter match, but other letters do not") {
  CHECK(marked("کریم", "كريم") == "[كريم]");
  CHECK(marked("مدرسه", "مدرسة") != "");
  CHECK(marked("2024", "٢٠٢٤") != "");
  CHECK(marked("가", "\u1100\u1161") != "");
  CHECK(marked("사과", "사관") == "");
  CHECK(marked("バス", "バズ") == "");
}

TEST_CASE("every script is charged for the index terms that it produces") {
  for (const std::string piece : {"北", "회", "ก", "🎉", "a ", "aB", "ABc", "a1",
                                  "яЯ", "ﷺ", "½", "\\u5317", "ושבהאב "}) {
    std::string text;
    while (text.size() < 16'000)
      text += piece;
    const auto body = R"({"text":")" + text + "\"}";
    const auto terms
      = search::terms_of({.content = message_entry{.body = body}}).size();
    frame::msg_send stream{};
    stream.stream.emplace().text = text;
    frame::msg_import old{};
    old.messages.emplace_back().body = body;
    for (const auto price :
         {frame::msg_send{{}, "", body, {}}.cost(),
          frame::msg_edit{{}, {}, body}.cost(),
          frame::msg_append{.text = text}.cost(), stream.cost(), old.cost()}) {
      CAPTURE(piece);
      CHECK(2 * price.units * terms_per_unit >= terms);
      CHECK(2 * price.bytes >= terms * term_bytes);
    }
  }
}

TEST_CASE("file names are searched too") {
  message_entry message{.body = "{}"};
  message.files.resize(2);
  message.files[1].name = "tax_Report.pdf";
  CHECK(search::pattern{"report", {}}.match({.content = message})
        == std::vector<frame::match_place>{{4, 10, 1}});
}

} // namespace pattern_test
