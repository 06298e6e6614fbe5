// Tests that a revoked token cannot authenticate, and that its open connections
// are closed.
#include "actors/delivery/fanout/recent_revocations.hpp"
#include "actors/services/event_frames.hpp"
#include "model/limits.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

namespace connection_hello_test {

using namespace caucus;
using namespace caucus::test;

namespace {

struct fixture : connection_fixture {
  void shard_responses(errc code) {
    script.on_check = [code](const check_token&) -> caf::result<frame::reply> {
      if (code != errc::none)
        return caf::make_error(code);
      return frame::reply{frame::done{}};
    };
  }

  /// Returns a connection whose `hello` is pending, because the user's shard
  /// has no leader.
  connection_actor knock() {
    shard_responses(errc::unavailable);
    auto conn = connect(out);
    say(conn, hello("alice"));
    CHECK(out->take().empty());
    return conn;
  }
};

/// Returns a revocation of all earlier tokens of the user.
revoke_connections all_of(const char* user) {
  return {user_id{user}, {1, now, {}}};
}

constexpr auto list = R"({"op":"conv.list","rid":5})";

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "hello asks the user's shard whether the token is valid") {
  enter("alice", out);
  REQUIRE(script.checks.size() == 1);
  CHECK(script.checks[0].user == user_id{"alice"});
  CHECK(script.checks[0].token.issued_ms == now);
}

TEST_CASE_FIXTURE(fixture, "a revoked token is refused as bad_token") {
  for (const auto why :
       {errc::bad_token, errc::user_not_found, errc::forbidden}) {
    shard_responses(why);
    auto where = std::make_shared<fake_sink>();
    auto conn = connect(where);
    say(conn, hello("alice"));
    const auto frames = where->take();
    REQUIRE(frames.size() == 1);
    CHECK(has(frames[0], "bad_token"));
    CHECK(where->closed == net::close_code::unauthorized);
  }
  CHECK(script.ups.empty());
}

TEST_CASE_FIXTURE(fixture, "commands after hello wait for its answer") {
  auto conn = knock();
  say(conn, list);
  say(conn, hello("alice"));
  auto frames = out->take();
  REQUIRE(frames.size() == 1);
  CHECK(has(frames[0], "already_hello"));
  CHECK(script.user_calls.empty());
  shard_responses(errc::none);
  advance(limits::command_retry_max);
  frames = out->take();
  REQUIRE(frames.size() == 2);
  CHECK(has(frames[0], R"("user":"alice")"));
  CHECK(has(frames[1], R"("re":5)"));
  CHECK(script.user_calls.size() == 1);
  CHECK(script.ups.size() == 1);
}

TEST_CASE_FIXTURE(fixture, "too many commands after hello are refused") {
  auto conn = knock();
  for (std::size_t i = 0; i < limits::commands_behind_hello_max; ++i)
    say(conn, list);
  CHECK(out->take().empty());
  say(conn, list);
  const auto frames = out->take();
  REQUIRE(frames.size() == 1);
  CHECK(has(frames[0], "too_many_in_flight"));
}

TEST_CASE_FIXTURE(
  fixture, "hello fails with a retryable error if the shard has no leader") {
  auto conn = knock();
  say(conn, list);
  advance(limits::command_retry_time + limits::command_retry_max);
  auto frames = out->take();
  REQUIRE(frames.size() == 2);
  CHECK(has(frames[0], "unavailable"));
  CHECK(has(frames[1], "hello_required"));
  CHECK_FALSE(out->closed);
  shard_responses(errc::none);
  say(conn, hello("alice"));
  frames = out->take();
  REQUIRE(frames.size() == 1);
  CHECK(has(frames[0], R"("user":"alice")"));
}

TEST_CASE_FIXTURE(fixture,
                  "a client that disconnects during hello gets no session") {
  auto conn = knock();
  tell(conn, socket_closed{});
  shard_responses(errc::none);
  advance(limits::command_retry_max);
  CHECK(script.ups.empty());
}

TEST_CASE_FIXTURE(fixture, "a revocation closes the user's sessions") {
  auto other = std::make_shared<fake_sink>();
  enter("alice", out);
  enter("bob", other);
  tell(relay, all_of("alice"));
  run();
  CHECK(out->closed == net::close_code::unauthorized);
  CHECK_FALSE(other->closed);
}

TEST_CASE_FIXTURE(fixture,
                  "revoking one token leaves sessions with other tokens open") {
  auto other = std::make_shared<fake_sink>();
  enter("alice", out);
  enter("alice", other);
  REQUIRE(script.checks.size() == 2);
  tell(relay, revoke_connections{user_id{"alice"},
                                 {0, 0, {{script.checks[0].token.hash, now}}}});
  run();
  CHECK(out->closed == net::close_code::unauthorized);
  CHECK_FALSE(other->closed);
}

TEST_CASE_FIXTURE(fixture, "a session that starts after a revocation but was "
                           "checked before it is closed") {
  tell(relay, all_of("alice"));
  run();
  enter("alice", out);
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(fixture,
                  "tokens are checked again when a shard gets a new leader") {
  enter("alice", out);
  const announce_connections message{shard_of(user_id{"alice"}), log_term{2}};
  tell(relay, message);
  run();
  CHECK(script.checks.size() == 2);
  CHECK_FALSE(out->closed);
  shard_responses(errc::bad_token);
  tell(relay, message);
  run();
  CHECK(out->closed == net::close_code::unauthorized);
  CHECK(out->take().empty());
}

TEST_CASE_FIXTURE(fixture, "an HTTP session is not reported to a new leader, "
                           "but its token is revalidated") {
  auto text = hello("alice");
  text.insert(text.size() - 1, R"(,"quiet":true)");
  say(connect(out), text);
  shard_responses(errc::bad_token);
  tell(relay, announce_connections{shard_of(user_id{"alice"}), log_term{2}});
  run();
  CHECK(script.ups.empty());
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(
  fixture,
  "a token that was revoked while the node was cut off is found later") {
  enter("alice", out);
  shard_responses(errc::bad_token);
  tell(relay, resync_clients{});
  run();
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(fixture,
                  "sessions stay open if no shard can check their tokens") {
  enter("alice", out);
  shard_responses(errc::unavailable);
  tell(relay, announce_connections{shard_of(user_id{"alice"}), log_term{2}});
  run();
  advance(limits::command_retry_time + limits::command_retry_max);
  CHECK_FALSE(out->closed);
  CHECK(out->take().empty());
}

TEST_CASE("only the newest revocation of each user is kept, up to a limit") {
  recent_revocations recent;
  recent.add({user_id{"ann"}, {1, 1, {}}});
  recent.add({user_id{"ann"}, {2, 2, {}}});
  CHECK(recent.find(user_id{"ann"})->epoch == 2);
  CHECK(recent.find(user_id{"bob"}) == nullptr);
  for (std::size_t i = 1; i < limits::revocations_kept_max; ++i)
    recent.add({user_id{"u" + std::to_string(i)}, {}});
  CHECK(recent.find(user_id{"ann"}) != nullptr);
  recent.add({user_id{"last"}, {}});
  CHECK(recent.find(user_id{"ann"}) == nullptr);
  CHECK(recent.find(user_id{"last"}) != nullptr);
}

TEST_CASE_FIXTURE(fixture, "hello returns the chosen status, and an invisible "
                           "user's commands are hidden") {
  script.on_check
    = [](const check_token& request) -> caf::result<frame::reply> {
    return frame::reply{frame::user_reply{
      {.user = request.user, .chosen = presence_status::invisible}}};
  };
  auto conn = connect(out);
  say(conn, hello("alice"));
  CHECK(has(out->take().at(0), R"("status":"invisible")"));
  constexpr auto types = R"({"op":"typing","conv":"g:1","on":true})";
  say(conn, types);
  // The user changed the status on another device.
  const auto online = presence_status::online;
  tell(conn, delivery{presence_frame({user_id{"alice"}, online}), online});
  say(conn, types);
  say(conn, R"({"op":"presence.set","status":"invisible"})");
  say(conn, types);
  REQUIRE(script.conv_calls.size() == 3);
  CHECK(script.conv_calls[0].hidden);
  CHECK_FALSE(script.conv_calls[1].hidden);
  CHECK(script.conv_calls[2].hidden);
}

TEST_CASE_FIXTURE(fixture,
                  "a status in hello is set before anybody sees the session") {
  auto conn = connect(out);
  auto text = hello("alice");
  text.insert(text.size() - 1, R"(,"status":"invisible")");
  script.on_user = [this](const user_call& call) -> caf::result<frame::reply> {
    CHECK(get<frame::presence_set>(call.op).status
          == presence_status::invisible);
    CHECK(script.ups.empty());
    return frame::reply{frame::done{}};
  };
  say(conn, text);
  CHECK(has(out->take().at(0), R"("status":"invisible")"));
  CHECK(script.user_calls.size() == 1);
  CHECK(script.ups.size() == 1);
}

TEST_CASE_FIXTURE(
  fixture,
  "hello succeeds without showing the user if `invisible` cannot be stored") {
  auto conn = connect(out);
  auto text = hello("alice");
  text.insert(text.size() - 1, R"(,"status":"invisible")");
  script.on_user = [](const user_call&) -> caf::result<frame::reply> {
    return caf::make_error(errc::overloaded);
  };
  say(conn, text);
  const auto told = out->take().at(0);
  CHECK(has(told, R"("ok")"));
  CHECK(has(told, R"("status":"online")")); // the client must try again
  // The user was not reported as online.
  CHECK(script.ups.empty());
}

TEST_CASE_FIXTURE(fixture,
                  "clients that failed together get different retry delays") {
  constexpr std::size_t many = 300;
  std::map<caf::actor_clock::time_point, std::size_t> tries;
  script.on_conv = [&](const conv_call&) -> caf::result<frame::reply> {
    ++tries[system().clock().now()];
    return caf::make_error(errc::unavailable);
  };
  std::vector<connection_actor> all;
  std::vector<std::shared_ptr<fake_sink>> outs;
  for (std::size_t i = 0; i < many; ++i) {
    outs.push_back(std::make_shared<fake_sink>());
    all.push_back(enter(("u" + std::to_string(i)).c_str(), outs.back()));
  }
  for (const auto& conn : all)
    tell(conn, frame_in{R"({"op":"conv.info","rid":2,"conv":"g:1"})"});
  run();
  REQUIRE(tries.size() == 1);
  tries.clear();
  advance(limits::command_retry_min);
  // Jitter spreads the retries over the second half of the delay: 25 distinct
  // times with about 12 retries each.
  std::size_t crowd = 0;
  for (const auto& [when, count] : tries)
    crowd = std::max(crowd, count);
  CHECK(tries.size() > 15);
  CHECK(crowd < many / 6);
}

} // namespace connection_hello_test
