// Tests the keys and the JSON that caucus-redis stores in Redis.
#include "apps/caucus-redis/schema.hpp"

#include <doctest/doctest.h>

namespace caucus::redis::schema_test {

namespace {

frame::msg_send message_with(std::string body) {
  return {conv_id{"a:1"}, "c1", std::move(body), {}};
}

/// Returns Redis's reply to the history script `script_page`, with messages
/// from seq `first` on.
std::vector<response> page_of(std::uint64_t head, std::uint64_t first,
                              const std::vector<std::string>& texts) {
  response found;
  for (const auto& text : texts) {
    found.items.push_back({R"({"user":"bob","msg":")" + text + R"("})"});
    found.items.push_back({"1678901234.5"});
  }
  return {{std::to_string(head)}, {std::to_string(first)}, found};
}

} // namespace

TEST_CASE("conversation ids and room keys convert both ways") {
  CHECK(room_of(conv_id{"a:123"}) == "123");
  CHECK(room_of(conv_id{"d:ann:bob"}) == "d:ann:bob");
  CHECK(conv_of("123") == conv_id{"a:123"});
  CHECK(conv_of("d:ann:bob") == conv_id{"d:ann:bob"});
}

TEST_CASE("no conversation leads to a key of another kind") {
  for (const auto* conv : {"g:abc", "a:123:members", "a:123:info", "a:123:read",
                           "a:d:ann:bob", "d:ann", "d:ann:bob:members", "d::"})
    CHECK_MESSAGE(room_of(conv_id{conv}).empty(), conv);
}

TEST_CASE("a message has the JSON of the case study") {
  const user_id bob{"bob"};
  CHECK(write_message(bob, message_with(R"({"text":"Hello Alice!"})"))
        == R"({"user":"bob","msg":"Hello Alice!","cid":"c1"})");
}

TEST_CASE("a body keeps its bytes") {
  for (const auto* body :
       {R"({"text":"x"})", R"({ "text":"x"})", R"({"text":"\u0041"})",
        R"({"text":"x","n":1.50})", R"({"text":7})", "{}"}) {
    const auto json = write_message(user_id{"bob"}, message_with(body));
    const auto read = read_message(json, message_seq{3}, 5);
    CHECK(read.as<message_entry>()->body == body);
    CHECK(read.from == user_id{"bob"});
    CHECK(read.as<message_entry>()->cid == "c1");
    CHECK(read.seq == message_seq{3});
    CHECK(read.ts == 5);
  }
}

TEST_CASE("an entry in a foreign format can still be shown") {
  const auto study
    = read_message(R"({"user":"Bob","msg":"Hi"})", message_seq{2}, 1);
  CHECK(study.from == user_id{"Bob"});
  CHECK(study.as<message_entry>()->body == R"({"text":"Hi"})");
  CHECK(study.as<message_entry>()->cid == "2");
  for (const auto* text : {"", "{", "7", R"({"user":{}})", R"({"body":[]})"}) {
    const auto read = read_message(text, message_seq{1}, 1);
    CHECK(read.from == user_id{"unknown"});
    CHECK(read.as<message_entry>()->body.starts_with('{'));
  }
}

TEST_CASE("a score is a time in seconds") {
  CHECK(ms_of("1678901234") == 1678901234000);
  CHECK(ms_of("1678901234.567891") == 1678901234567);
  CHECK(ms_of("inf") == 4'000'000'000'000);
  CHECK(ms_of("-5") == 1);
  CHECK(ms_of("nan") == 1);
  CHECK(ms_of("") == 1);
}

TEST_CASE("a page says whether there is more in its direction") {
  const conv_id conv{"a:1"};
  const auto middle = page_of(5, 2, {"b", "c", "d"});
  const auto back = read_page(conv, middle, false);
  REQUIRE(back.messages.size() == 3);
  CHECK(back.messages.front().seq == message_seq{2});
  CHECK(back.messages.back().as<message_entry>()->body == R"({"text":"d"})");
  CHECK(back.more);
  CHECK_FALSE(read_page(conv, page_of(5, 1, {"a"}), false).more);
  CHECK(read_page(conv, middle, true).more);
  CHECK(read_page(conv, middle, true).changed);
  CHECK_FALSE(back.changed);
  CHECK(
    back.range
    == frame::seq_range{back.messages.front().seq, back.messages.back().seq});
  CHECK(read_page(conv, page_of(5, 9, {}), true).range
        == frame::seq_range{message_seq{6}, message_seq{5}});
  CHECK_FALSE(read_page(conv, page_of(5, 5, {"e"}), true).more);
  CHECK_FALSE(read_page(conv, page_of(0, 1, {}), false).more);
}

TEST_CASE("a script's answer has its rows, and its result or its error") {
  const response result{{}, {{"7"}, {"1.5"}}};
  const auto got = read_script_response({{}, {{"12"}, result}});
  CHECK(got.rows == 12);
  CHECK(got.items.size() == 2);
  CHECK(got.error == errc::none);
  const auto rejected = read_script_response({{}, {{"3"}, {"too_large"}}});
  CHECK(rejected.rows == 3);
  CHECK(rejected.error == errc::too_large);
}

TEST_CASE("a row counts what the user has not read") {
  const response found{
    {}, {{"123"}, {"2"}, {"Desk"}, {"ann"}, {"7"}, {"5"}, {"3"}, {}}};
  const auto row = read_row(user_id{"ann"}, found);
  CHECK(row.conv.conv == conv_id{"a:123"});
  CHECK(row.conv.title == "Desk");
  CHECK(row.unread == 2);
}

} // namespace caucus::redis::schema_test
