// Tests that a connection stays open as long as its token, or a renewed token,
// is valid, and that all connections of a user share their limits.
#include "tests/fixtures/actors/connection_fixture.hpp"

namespace connection_token_test {

using namespace caucus;
using namespace caucus::test;

namespace {

struct fixture : connection_fixture {
  std::string renewal(const char* user, unix_ms expires) {
    return R"({"op":"token.renew","rid":9,"token":")"
           + tokens->issue({user_id{user}, expires}, now) + "\"}";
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
};

struct stalling_sink : fake_sink {
  bool may_be_abandoned() const override { return has_stalled; }
  std::uint32_t recent_stall() const override { return stall; }
  bool has_stalled = false;
  std::uint32_t stall = 0;
};

std::string send_command(const std::string& cid) {
  return R"({"op":"msg.send","conv":"g:a","body":{},"cid":")" + cid + "\"}";
}

constexpr auto list = R"({"op":"conv.list","rid":5})";

} // namespace

TEST_CASE_FIXTURE(fixture, "hello returns how long the token is valid") {
  auto conn = connect(out);
  CHECK(
    has(response_to(conn, hello("alice", now + 90'000)), R"("token_s":90)"));
  CHECK(out->left == std::chrono::seconds{90});
}

TEST_CASE_FIXTURE(fixture, "a new token extends the session") {
  auto conn = enter("alice", out);
  CHECK(has(response_to(conn, renewal("alice", now + 600'000)),
            R"("token_s":600)"));
  CHECK(out->left == std::chrono::seconds{600});
  CHECK(script.checks.size() == 2);
  CHECK(script.ups.size() == 1);
}

TEST_CASE_FIXTURE(fixture,
                  "an invalid new token leaves the session unchanged") {
  auto conn = enter("alice", out);
  CHECK(has(response_to(conn, renewal("bob", now + 600'000)), "forbidden"));
  CHECK(has(response_to(conn, renewal("alice", now - 1000)), "token_expired"));
  script.on_check = [](const check_token&) -> caf::result<frame::reply> {
    return caf::make_error(errc::bad_token);
  };
  CHECK(has(response_to(conn, renewal("alice", now + 600'000)), "bad_token"));
  CHECK(out->left == std::chrono::seconds{60});
  CHECK_FALSE(out->closed);
  CHECK(has(response_to(conn, list), R"("ok")"));
}

TEST_CASE_FIXTURE(
  fixture,
  "revoking the old token does not end a session that has renewed it") {
  auto conn = enter("alice", out);
  const auto first = script.checks[0].token;
  response_to(conn, renewal("alice", now + 600'000));
  const auto second = script.checks[1].token;
  tell(relay,
       revoke_connections{user_id{"alice"}, {0, 0, {{first.hash, now}}}});
  run();
  CHECK_FALSE(out->closed);
  tell(relay,
       revoke_connections{user_id{"alice"}, {0, 0, {{second.hash, now}}}});
  run();
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(fixture,
                  "an earlier revocation does not affect a newer token") {
  auto conn = connect(out);
  say(conn, R"({"op":"hello","rid":1,"token":")"
              + tokens->issue({user_id{"alice"}, now + 60'000, {0, 3}}, now)
              + "\"}");
  tell(relay, revoke_connections{user_id{"alice"}, {2}});
  run();
  CHECK_FALSE(out->closed);
  tell(relay, revoke_connections{user_id{"alice"}, {4}});
  run();
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(
  fixture,
  "the user's shard decides whether a once disabled user may connect") {
  tell(relay, revoke_connections{user_id{"alice"}, {.disabled = true}});
  run();
  SUBCASE("enabled again") {
    say(connect(out), hello("alice"));
    CHECK_FALSE(out->closed);
  }
  SUBCASE("disabled just after the check of hello") {
    script.on_check
      = [this](const check_token& check) -> caf::result<frame::reply> {
      if (script.checks.size() == 1)
        return no_check(check);
      return caf::make_error(errc::bad_token);
    };
    say(connect(out), hello("alice"));
    CHECK(out->closed == net::close_code::unauthorized);
  }
}

TEST_CASE_FIXTURE(
  fixture, "after a stall, a quorum verifies the token before a command runs") {
  const auto socket = std::make_shared<stalling_sink>();
  auto conn = enter("alice", socket);
  // A deposed leader accepts the token until a read barrier has passed.
  script.on_barrier = [this](const read_barrier&) {
    script.on_check = [](const check_token&) -> caf::result<frame::reply> {
      return caf::make_error(errc::bad_token);
    };
    return apply_result{};
  };
  socket->stall = 1;
  SUBCASE("while commands are held") {
    socket->has_stalled = true;
  }
  SUBCASE("if the busy node reads the command only afterwards") {
    socket->has_stalled = false;
  }
  say(conn, send_command("late"));
  socket->has_stalled = false;
  advance(limits::stall_hold_time);
  CHECK(script.conv_calls.empty());
  CHECK(socket->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(fixture, "each stall costs a connection one read barrier") {
  const auto socket = std::make_shared<stalling_sink>();
  auto conn = enter("alice", socket);
  int barriers = 0;
  script.on_barrier = [&barriers](const read_barrier&) {
    ++barriers;
    return apply_result{};
  };
  for (const std::uint32_t stall : {0, 1, 1, 2, 2, 0}) {
    socket->stall = stall;
    say(conn, list);
  }
  CHECK(barriers == 2);
}

TEST_CASE_FIXTURE(fixture,
                  "commands behind hello keep their order if the node stalls") {
  const auto socket = std::make_shared<stalling_sink>();
  script.on_check = [this, socket](const check_token& check) {
    socket->has_stalled = script.checks.size() == 1;
    return no_check(check);
  };
  auto conn = connect(socket);
  say(conn, "[" + hello("alice") + "," + send_command("first") + "]");
  say(conn, send_command("second"));
  socket->has_stalled = false;
  advance(limits::stall_hold_time);
  REQUIRE(script.conv_calls.size() == 2);
  CHECK(get<frame::msg_send>(script.conv_calls[0].op).cid == "first");
}

TEST_CASE_FIXTURE(
  fixture,
  "a user's connections are limited, and a refusal says when to retry") {
  client_limits limits;
  limits.connections_per_user = 1;
  allow(limits);
  auto first = std::make_shared<fake_sink>();
  auto conn = enter("alice", first);
  const auto rejected = response_to(connect(out), hello("alice"));
  CHECK(has(rejected, "rate_limited"));
  CHECK(has(rejected, R"("retry_after_ms":5000)"));
  CHECK(out->closed == net::close_code::crowded);
  CHECK(script.ups.size() == 1);
  tell(conn, socket_closed{});
  run();
  enter("alice", std::make_shared<fake_sink>());
}

TEST_CASE_FIXTURE(fixture, "all connections of a user share one rate limit") {
  client_limits limits;
  limits.user_commands_per_second = 1; // a burst of two
  allow(limits);
  auto one = enter("alice", out);
  auto two = enter("alice", out);
  CHECK(has(response_to(one, list), R"("ok")"));
  CHECK(has(response_to(two, list), R"("ok")"));
  const auto rejected = response_to(one, list);
  CHECK(has(rejected, "rate_limited"));
  CHECK(has(rejected, R"("retry_after_ms":1000)"));
  CHECK(has(response_to(enter("bob", out), list), R"("ok")"));
  advance(std::chrono::seconds{1});
  CHECK(has(response_to(two, list), R"("ok")"));
}

} // namespace connection_token_test
