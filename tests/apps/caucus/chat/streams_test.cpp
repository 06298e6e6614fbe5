// Streamed messages in the terminal client.
#include "tests/fixtures/cli/chat_rig.hpp"

#include <doctest/doctest.h>

namespace streams_test {

using namespace std::chrono_literals;
using caucus::test::chat_rig;
using caucus::test::json;

namespace {

/// Bob has started streaming message 1 in group `a`, which is on screen.
struct fixture : chat_rig {
  fixture() {
    begin(json::array({row("a", 0)}));
    user.take_line("/open a");
    hear(open_message("a"));
    wait(1s);
    sent.clear();
  }

  static json open_message(const std::string& text) {
    auto result = message("a", 1, "bob", text);
    result["stream"] = "open";
    return result;
  }

  void hear_append(int offset, const std::string& text) {
    hear({{"ev", "msg.appended"},
          {"conv", "a"},
          {"seq", 1},
          {"offset", offset},
          {"text", text}});
  }

  std::string shown_text() { return user.current()->log.lines().front().text; }
};

} // namespace

TEST_CASE_FIXTURE(
  fixture, "a streamed line applies each append once, and loads lost ones") {
  hear_append(1, "b");
  hear_append(1, "bc");
  hear_append(1, "b");
  SUBCASE("after a gap") {
    hear_append(4, "e");
    hear_append(5, "f");
  }
  SUBCASE("after heads") {
    hear({{"ev", "heads"}, {"heads", {{"a", 1}}}});
  }
  CHECK(shown_text() == "abc");
  wait(1s);
  respond(next("msg.get"),
          {{"messages", json::array({open_message("abcdef")})}});
  CHECK(shown_text() == "abcdef");
  CHECK(sent.empty());
}

TEST_CASE_FIXTURE(
  fixture,
  "/stop cancels a streamed message, and the close event has the full text") {
  CHECK(printed().ends_with(" bob: a (writing)\n"));
  user.take_line("/stop 1");
  CHECK(next("msg.close")["status"] == "cancelled");
  auto close = message("a", 2, "ann", "abc");
  close.update(
    {{"ev", "message.closed"}, {"target", 1}, {"stream", "cancelled"}});
  hear(close);
  CHECK(printed().ends_with(" ann closed #1 as cancelled: abc\n"));
  hear_append(3, "d");
  CHECK(shown_text() == "abc");
}

} // namespace streams_test
