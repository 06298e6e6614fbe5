// Tests how the terminal client parses events and responses.
#include "apps/caucus/chat/packet.hpp"

#include <doctest/doctest.h>

namespace packet_test {

using namespace caucus::cli::chat;

TEST_CASE("an array frame is split into its objects, in order") {
  const auto all = read_frame(
    R"([{"ev":"message","conv":"c","seq":3,"id":"9","ts":5,"from":"ann",
        "cid":"x","body":{"text":"hi"},"reactions":{"+1":["bob"]}},
       {"re":7,"ok":{"conv":"c","seq":4,"id":"10","ts":6}},
       {"re":8,"err":{"code":"timeout","text":"t","retry":true,
        "retry_after_ms":20}}])");
  REQUIRE(all);
  REQUIRE(all->size() == 3);
  const auto& message = (*all)[0].content;
  CHECK(message.kind == entry_kind::message);
  CHECK(message.conv == "c");
  CHECK(message.seq == 3);
  CHECK(message.text == "hi");
  CHECK(message.reactions.at("+1") == std::vector<std::string>{"bob"});
  CHECK((*all)[1].re == 7);
  CHECK((*all)[1].content.seq == 4);
  CHECK_FALSE((*all)[1].rejected);
  REQUIRE((*all)[2].rejected);
  CHECK((*all)[2].rejected->code == "timeout");
  CHECK((*all)[2].rejected->retry);
  CHECK((*all)[2].rejected->retry_after_ms == 20);
}

TEST_CASE(
  "members are users in an event, rows in an answer, and a count in a row") {
  const auto event = read_frame(
    R"({"ev":"conv.member_added","conv":"c","seq":2,"members":["bob"]})");
  REQUIRE(event);
  CHECK(event->front().content.members == std::vector<std::string>{"bob"});
  const auto page = read_frame(
    R"({"re":1,"ok":{"conv":"c","members":[{"user":"bob","role":"owner",
       "status":"away","last_seen":4}],"next":"n"}})");
  REQUIRE(page);
  REQUIRE(page->front().users.size() == 1);
  CHECK(page->front().users.front().role == "owner");
  CHECK(page->front().next == "n");
  const auto rows = read_frame(
    R"({"re":1,"ok":{"conversations":[{"conv":"c","kind":"group",
       "title":"club","head":4,"read":2,"unread":2,"members":3,
       "last":{"conv":"c","seq":4,"ts":9,"from":"a","body":{"text":"l"}}}]}})");
  REQUIRE(rows);
  REQUIRE(rows->front().rows.size() == 1);
  const auto& row = rows->front().rows.front();
  CHECK(row.members == 3);
  CHECK(row.unread == 2);
  CHECK(row.last.text == "l");
}

TEST_CASE("a field of the wrong type is ignored; a body without text is shown "
          "as JSON") {
  const auto all
    = read_frame(R"({"ev":"message","conv":7,"seq":"3","body":{"image":"x"}})");
  REQUIRE(all);
  CHECK(all->front().content.conv.empty());
  CHECK(all->front().content.seq == 0);
  CHECK(all->front().content.text == R"({"image":"x"})");
}

TEST_CASE("an invalid frame is refused") {
  for (const auto* text : {"", "x", "7", "{}", R"({"ok":{}})", R"({"re":1})"})
    CHECK_MESSAGE(!read_frame(text), text);
  // An unreadable object does not discard the others in the frame.
  const auto rest = read_frame(R"([{"ev":"a"},{},7,{"ev":"b"}])");
  REQUIRE(rest);
  CHECK(rest->size() == 2);
}

} // namespace packet_test
