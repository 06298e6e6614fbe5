// Tests when the chat client loads the conversations beyond the most recent.
#include "tests/fixtures/cli/chat_rig.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace listing_test {

using namespace std::chrono_literals;
using caucus::cli::chat::client_state;
using caucus::test::chat_rig;
using caucus::test::json;

namespace {

constexpr int first_id = 1000;
constexpr int conversation_count = 2000;
constexpr int page_rows = 100;

std::string id_of(int number) {
  return "a:" + std::to_string(number);
}

json row_of(int number) {
  auto row = chat_rig::row(id_of(number), 0);
  row["title"] = "room" + std::to_string(number);
  return row;
}

/// Answers the request for the most recent conversations with every twentieth.
void respond_with_newest(chat_rig& rig) {
  auto rows = json::array();
  for (int i = 0; i < conversation_count; i += conversation_count / page_rows)
    rows.push_back(row_of(first_id + i));
  rig.respond(rig.next("conv.list"),
              {{"conversations", rows}, {"next", "1:a"}, {"cursor", "c"}});
}

void greet(chat_rig& rig) {
  rig.user.client().on_open(rig.now);
  rig.respond(rig.next("hello"), {{"user", "ann"}});
}

void start(chat_rig& rig) {
  rig.user.client().start(rig.now);
  greet(rig);
  respond_with_newest(rig);
}

void reconnect(chat_rig& rig) {
  rig.lose();
  rig.wait(20s);
  rig.sent.clear();
  greet(rig);
}

/// Answers `conv.list` in ID order. Returns the number of round trips.
int serve_list(chat_rig& rig) {
  constexpr int end = first_id + conversation_count;
  int trips = 0;
  for (; !rig.sent.empty(); ++trips)
    for (const auto& command : std::exchange(rig.sent, {})) {
      REQUIRE(command["op"] == "conv.list");
      const auto after = command.value("after", id_of(first_id - 1));
      const int first = std::stoi(after.substr(2)) + 1;
      json page{{"conversations", json::array()}};
      for (int i = first; i < std::min(first + page_rows, end); ++i)
        page["conversations"].push_back(row_of(i));
      if (first + page_rows <= end)
        page["next"] = id_of(first + page_rows - 1);
      rig.respond(command, page);
    }
  return trips;
}

std::string current_id(chat_rig& rig) {
  return rig.user.current() == nullptr ? "" : rig.user.current()->conv();
}

} // namespace

TEST_CASE(
  "the client starts with one page, and opens any ID with one request") {
  chat_rig rig;
  start(rig);
  CHECK(rig.user.client().state() == client_state::online);
  rig.user.take_script_line("/open a:1020");
  CHECK(current_id(rig) == "a:1020");
  REQUIRE(rig.sent.empty());
  rig.user.take_script_line("/open a:1001");
  CHECK_FALSE(rig.user.takes("text"));
  rig.respond(rig.next("conv.info"), row_of(1001));
  CHECK(current_id(rig) == "a:1001");
  CHECK(rig.sent.empty());
}

TEST_CASE("/list shows the most recent page without a request") {
  chat_rig rig;
  start(rig);
  SUBCASE("at startup") {}
  SUBCASE("when all conversations are loaded") {
    rig.user.take_script_line("/list all");
    serve_list(rig);
  }
  (void)rig.printed();
  rig.user.take_script_line("/list");
  CHECK(rig.sent.empty());
  const auto text = rig.printed();
  CHECK(std::ranges::count(text, '\n') == page_rows + 1);
  CHECK(text.ends_with("and more: /list all\n"));
}

TEST_CASE("/list all shows all conversations, and loads four pages at a time") {
  chat_rig rig;
  start(rig);
  rig.user.take_script_line("/list all");
  SUBCASE("at once") {}
  SUBCASE("after a rate limit") {
    rig.reject(rig.next("conv.list"), "rate_limited", true);
    rig.wait(2s);
  }
  SUBCASE("after a reconnect") {
    reconnect(rig);
    rig.respond(rig.next("sync"), {{"cursor", "d"}});
  }
  CHECK_FALSE(rig.user.idle());
  (void)rig.printed();
  CHECK(serve_list(rig) <= 6);
  CHECK(std::ranges::count(rig.printed(), '\n') == conversation_count);
  CHECK(rig.user.idle());
}

TEST_CASE("a name is resolved among all conversations") {
  chat_rig rig;
  start(rig);
  rig.user.take_line("/open a:1020");
  SUBCASE("one that is not loaded") {
    rig.user.take_line("/open room1001");
    CHECK(current_id(rig).empty());
    serve_list(rig);
    CHECK(current_id(rig) == "a:1001");
  }
  SUBCASE("a prefix that only seems unique") {
    rig.user.take_line("/open room104");
    serve_list(rig);
    CHECK(rig.printed().contains("10 conversations match"));
  }
  SUBCASE("unless the user has opened another one meanwhile") {
    rig.user.take_line("/open room1001");
    rig.user.take_line("/open a:1040");
    serve_list(rig);
    CHECK(current_id(rig) == "a:1040");
  }
}

TEST_CASE(
  "a live message does not hide missed ones of an unloaded conversation") {
  chat_rig rig;
  start(rig);
  reconnect(rig);
  const auto live = chat_rig::message("a:1001", 2, "bob", "live");
  rig.hear(live);
  auto row = chat_rig::row("a:1001", 2);
  row["from_seq"] = 1;
  row["messages"] = {chat_rig::message("a:1001", 1, "bob", "missed"), live};
  rig.respond(rig.next("sync"),
              {{"conversations", json::array({row})}, {"cursor", "d"}});
  const auto text = rig.printed();
  CHECK(text.contains("bob: missed"));
  CHECK(text.contains("bob: live"));
}

TEST_CASE("an older conversation stays open when the client reloads") {
  chat_rig rig;
  start(rig);
  rig.user.take_line("/open a:1001");
  rig.respond(rig.next("conv.info"), row_of(1001));
  reconnect(rig);
  rig.reject(rig.next("sync"), "cursor_expired", false);
  respond_with_newest(rig);
  serve_list(rig);
  CHECK(rig.user.client().state() == client_state::online);
  CHECK(current_id(rig) == "a:1001");
}

} // namespace listing_test
