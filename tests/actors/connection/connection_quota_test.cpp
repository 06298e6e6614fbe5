// Tests the rate-limit cost of commands and the daily write quota.
#include "model/log/command.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

#include <cstdlib>

namespace connection_quota_test {

using namespace caucus;
using namespace caucus::test;

namespace {

struct fixture : connection_fixture {
  fixture() {
    script.on_propose = [this](const propose& proposal) {
      const auto command = decode_command(*proposal.command);
      REQUIRE(command);
      REQUIRE(holds_alternative<count_bytes>(*command));
      told.push_back(get<count_bytes>(*command));
      return apply_result{.error = count_response, .fresh = true};
    };
  }

  void allow(const client_limits& limits) {
    auto shared = std::make_shared<connection_services>(*conn_services);
    services->settings.set({.clients = limits});
    shared->users = std::make_shared<user_quotas>(user_quota_of(limits));
    conn_services = shared;
  }

  std::string response_to(const connection_actor& conn, std::string text) {
    say(conn, std::move(text));
    const auto frames = out->take();
    REQUIRE(frames.size() == 1);
    return frames[0];
  }

  static std::string send(std::size_t bytes) {
    return R"({"op":"msg.send","rid":5,"conv":"g:1","cid":"c","body":{"a":")"
           + std::string(bytes, 'x') + R"("}})";
  }

  std::vector<count_bytes> told;
  errc count_response = errc::none;
};

constexpr auto mark = R"({"op":"mark.read","rid":6,"conv":"g:1","seq":1})";

} // namespace

TEST_CASE_FIXTURE(
  fixture,
  "a command with many names uses more of the quota, and the next one waits") {
  client_limits limits;
  limits.user_commands_per_second = 100; // allows a burst of 200
  allow(limits);
  auto conn = enter("alice", out);
  std::string names;
  for (int i = 0; i < 299; ++i)
    names += (i == 0 ? "\"u" : ",\"u") + std::to_string(i) + '"';
  CHECK(has(response_to(conn, R"({"op":"conv.create","rid":5,"kind":"group",)"
                              R"("members":[)"
                                + names + "]}"),
            R"("ok")"));
  const auto rejected = response_to(conn, mark);
  CHECK(has(rejected, "rate_limited"));
  CHECK(has(rejected, R"("retry_after_ms":1010)"));
  CHECK(has(response_to(enter("bob", out), mark), R"("ok")"));
  advance(std::chrono::milliseconds{1010});
  CHECK(has(response_to(conn, mark), R"("ok")"));
}

TEST_CASE_FIXTURE(
  fixture,
  "a full admission queue holds back neither a message nor a last receipt") {
  const auto conn = enter("ann", out);
  const auto time = in_ms(system().clock().now().time_since_epoch());
  for (std::uint64_t user = 1; conn_services->admission->try_enter(user, time);)
    ++user;
  say(conn, R"({"op":"mark.read","rid":2,"conv":"g:2","seq":1})");
  say(conn, R"({"op":"msg.history","rid":3,"conv":"g:1"})");
  REQUIRE(script.conv_calls.empty());
  say(conn, send(1));
  REQUIRE(script.conv_calls.size() == 2);
  tell(conn, socket_closed{});
  run();
  CHECK(script.conv_calls.size() == 3);
}

TEST_CASE_FIXTURE(fixture, "a connection with too many commands must wait") {
  client_limits limits;
  limits.commands_per_second = 1; // a burst of two
  allow(limits);
  auto conn = enter("alice", out);
  CHECK(has(response_to(conn, mark), R"("ok")"));
  const auto rejected = response_to(conn, mark);
  CHECK(has(rejected, "rate_limited"));
  CHECK(has(rejected, R"("retry_after_ms":1000)"));
  CHECK(has(response_to(enter("alice", out), mark), R"("ok")"));
  advance(std::chrono::seconds{1});
  CHECK(has(response_to(conn, mark), R"("ok")"));
}

TEST_CASE_FIXTURE(
  fixture,
  "the number of commands in flight is limited, and an answer frees a place") {
  auto conn = enter("alice", out);
  std::vector<caf::typed_response_promise<frame::reply>> waiting;
  script.on_conv_late = [&](auto to) { waiting.push_back(std::move(to)); };
  for (std::size_t i = 0; i < limits::in_flight_max; ++i)
    say(conn, mark);
  CHECK(out->take().empty());
  CHECK(has(response_to(conn, mark), "too_many_in_flight"));
  CHECK(has(response_to(conn, R"({"op":"msg.history","rid":7,"conv":"g:1"})"),
            "too_many_in_flight"));
  waiting.front().deliver(frame::reply{frame::done{}});
  run();
  CHECK(out->take().size() == 1);
  say(conn, mark);
  CHECK(out->take().empty());
  for (auto& to : waiting)
    to.deliver(frame::reply{frame::done{}});
  run();
  CHECK(out->take().size() == limits::in_flight_max);
}

TEST_CASE_FIXTURE(fixture, "an invalid command costs one rate-limit unit") {
  client_limits limits;
  limits.user_commands_per_second = 1; // a burst of two
  allow(limits);
  auto conn = enter("alice", out);
  constexpr auto wrong = R"({"op":"no.such","rid":7})";
  CHECK(has(response_to(conn, wrong), "unknown_op"));
  CHECK(has(response_to(conn, R"({"op":"msg.send","rid":7})"), "bad_request"));
  CHECK(has(response_to(conn, wrong), R"("retry_after_ms":1000)"));
  CHECK(has(response_to(conn, mark), "rate_limited"));
  CHECK_FALSE(out->closed);
}

TEST_CASE_FIXTURE(
  fixture,
  "a message to thousands of members is charged after it was delivered") {
  client_limits limits;
  limits.user_commands_per_second = 10; // a burst of 20
  allow(limits);
  script.on_conv = [](const conv_call& call) {
    return frame::with_units(
      frame::msg_sent{call.conv, message_seq{1}, message_id{1}}, 25);
  };
  auto conn = enter("alice", out);
  CHECK(has(response_to(conn, send(1)), R"("ok")"));
  // The commands so far have cost 26 rate-limit units, which exceeds the
  // allowed burst of 20.
  const auto rejected = response_to(conn, mark);
  CHECK(has(rejected, R"("retry_after_ms":700)"));
}

TEST_CASE_FIXTURE(fixture,
                  "written bytes are reported to the user's shard in batches") {
  client_limits limits;
  limits.user_bytes_per_day = 64'000;
  allow(limits);
  auto conn = enter("alice", out);
  CHECK(has(response_to(conn, send(700)), R"("ok")"));
  CHECK(told.empty());
  CHECK(has(response_to(conn, mark), R"("ok")"));
  CHECK(has(response_to(conn, send(700)), R"("ok")"));
  REQUIRE(told.size() == 1);
  CHECK(told[0].user == user_id{"alice"});
  CHECK(told[0].day == now / 86'400'000);
  CHECK(told[0].bytes == 2 * (700 + 8 + 1 + entry_bytes(conv_id{"g:1"})));
  CHECK(told[0].limit == 64'000);
  CHECK(has(response_to(conn, send(100)), R"("ok")"));
}

TEST_CASE_FIXTURE(fixture, "a user over the daily limit can read and send "
                           "receipts, and write again the next day") {
  client_limits limits;
  limits.user_bytes_per_day = 64'000;
  allow(limits);
  count_response = errc::quota_exceeded;
  auto conn = enter("alice", out);
  CHECK(has(response_to(conn, send(1000)), R"("ok")"));
  auto other = enter("alice", out); // the quota covers all connections
  const auto rejected = response_to(other, send(1));
  CHECK(has(rejected, R"("code":"quota_exceeded")"));
  CHECK(has(rejected, R"("retry":false)"));
  // The daily quota resets in 16 h, because the test's clock shows 08:00.
  CHECK(has(rejected, R"("retry_after_ms":57600000)"));
  CHECK(has(rejected, "You have reached your daily write quota of 62 KiB. "
                      "You can write again in 16 h 1 min."));
  CHECK(has(response_to(conn, R"({"op":"conv.create","rid":5,"kind":"group",)"
                              R"("members":["bob"]})"),
            "quota_exceeded"));
  CHECK(has(response_to(conn, mark), R"("ok")"));
  CHECK(has(response_to(conn, R"({"op":"conv.list","rid":5})"), R"("ok")"));
  CHECK(has(response_to(enter("bob", out), send(1)), R"("ok")"));
}

TEST_CASE_FIXTURE(
  fixture,
  "bytes are charged even if the client does not wait for the answer") {
  client_limits limits;
  limits.user_bytes_per_day = 64'000;
  allow(limits);
  script.on_conv = [this](const conv_call&) -> caf::result<frame::reply> {
    return caf::make_error(errc::timeout); // the outcome is unknown
  };
  auto conn = enter("alice", out);
  say(conn, send(1000));
  tell(conn, socket_closed{});
  REQUIRE(told.size() == 1);
  CHECK(told[0].bytes > 1000);
}

TEST_CASE_FIXTURE(fixture, "without a limit, no bytes are reported") {
  client_limits limits;
  limits.user_bytes_per_day = 0;
  allow(limits);
  auto conn = enter("alice", out);
  CHECK(has(response_to(conn, send(10'000)), R"("ok")"));
  CHECK(told.empty());
}

TEST_CASE_FIXTURE(
  fixture,
  "an overloaded reader answers `unavailable` at once, with a time to retry") {
  script.on_conv = [](const conv_call&) -> caf::result<frame::reply> {
    return caf::make_error(errc::overloaded);
  };
  auto conn = enter("alice", out);
  const auto rejected
    = response_to(conn, R"({"op":"msg.history","rid":5,"conv":"g:1"})");
  CHECK(has(rejected, R"("code":"unavailable")"));
  CHECK(has(rejected, R"("retry":true)"));
  const auto at = rejected.find("retry_after_ms\":") + 16;
  const auto wait = std::atoi(rejected.c_str() + at);
  CHECK(wait >= 500);
  CHECK(wait <= 1500);
  CHECK(script.conv_calls.size() == 1);
}

TEST_CASE_FIXTURE(fixture,
                  "a page request detects that its client has disconnected") {
  auto conn = enter("alice", out);
  response_to(conn, R"({"op":"msg.history","rid":5,"conv":"g:1"})");
  response_to(conn, R"({"op":"conv.list","rid":5})");
  REQUIRE(script.conv_calls.size() == 1);
  REQUIRE(script.user_calls.size() == 1);
  CHECK_FALSE(script.conv_calls[0].by.has_left());
  tell(conn, socket_closed{});
  run();
  CHECK(script.conv_calls[0].by.has_left());
  CHECK(script.user_calls[0].by.has_left());
}

} // namespace connection_quota_test
