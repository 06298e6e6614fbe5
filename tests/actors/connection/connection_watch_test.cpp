#include "actors/services/event_frames.hpp"
#include "model/limits.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

namespace connection_watch_test {

using namespace caucus;
using namespace caucus::test;

namespace {

struct watching_groups : connection_fixture {
  watching_groups() {
    script.on_read
      = [this](const read_conversation&) -> caf::result<conv_snapshot> {
      if (std::exchange(fails_once, false))
        return caf::make_error(errc::unavailable);
      conv_snapshot found;
      if (is_bob_member)
        found.members.push_back({.user = user_id{"bob"}});
      return found;
    };
  }

  void rename_in(const char* conv, const char* name = "name") {
    fan_out change;
    change.users = std::make_shared<const std::vector<user_id>>();
    change.about = {{user_id{"bob"}}, {conv_id{conv}}};
    change.about.is_profile = true;
    change.content.outgoing.frame = std::make_shared<const std::string>(name);
    tell(relay, change);
    run();
  }

  /// Returns how many presence batches arrive when a member of this group
  /// changes status.
  std::size_t told(const char* conv) {
    fan_out broadcast;
    broadcast.users = std::make_shared<const std::vector<user_id>>();
    broadcast.about
      = {{user_id{"bob"}, presence_status::away, 5}, {conv_id{conv}}};
    broadcast.content.outgoing.frame
      = std::make_shared<const std::string>("news");
    tell(relay, broadcast);
    run();
    CHECK(out->take().empty());
    advance(limits::presence_batch_time);
    batches = out->take();
    return batches.size();
  }

  /// Removes the user from the group.
  void remove(const char* user, const char* conv) {
    fan_out broadcast;
    broadcast.users
      = std::make_shared<const std::vector<user_id>>(1, user_id{user});
    broadcast.content.outgoing.frame
      = std::make_shared<const std::string>("bye");
    broadcast.content.outgoing.conv = conv_id{conv};
    broadcast.leaves = true;
    tell(relay, broadcast);
    run();
    out->take();
  }

  std::vector<std::string> batches;
  bool is_bob_member = true;
  bool fails_once = false; // the next read of a group's members
};

const char* const watch = R"({"op":"presence.watch","rid":2,"conv":"g:1"})";

} // namespace

TEST_CASE_FIXTURE(
  watching_groups,
  "a session that watches a group gets its members' presence until it stops") {
  auto conn = enter("alice", out);
  CHECK(told("g:1") == 0);
  say(conn, watch);
  CHECK(out->take().at(0) == R"({"re":2,"ok":{"profiles_unchanged_ms":1000}})");
  CHECK(told("g:2") == 0);
  REQUIRE(told("g:1") == 1);
  CHECK(batches[0]
        == R"({"ev":"presence.batch","conv":"g:1","presence":[{"user":"bob",)"
           R"("status":"away","last_seen":5}]})");
  say(conn, R"({"op":"presence.unwatch","conv":"g:1"})");
  CHECK(told("g:1") == 0);
  say(conn, watch);
  say(conn, R"({"op":"presence.unwatch"})"); // ends all watches
  out->take();
  CHECK(told("g:1") == 0);
}

TEST_CASE_FIXTURE(
  watching_groups,
  "a session without permission gets no presence of the group") {
  auto conn = enter("alice", out);
  script.on_conv = [](const conv_call&) -> caf::result<frame::reply> {
    return caf::make_error(errc::not_member);
  };
  say(conn, watch);
  CHECK(has(out->take().at(0), "not_member"));
  CHECK(told("g:1") == 0);
}

TEST_CASE_FIXTURE(watching_groups, "a removed member stops watching the group, "
                                   "even if the request is in progress") {
  auto conn = enter("alice", out);
  say(conn, watch);
  out->take();
  remove("alice", "g:2");
  CHECK(told("g:1") == 1);
  remove("alice", "g:1");
  CHECK(told("g:1") == 0);
  script.on_conv = [this](const conv_call&) -> caf::result<frame::reply> {
    fan_out bye;
    bye.users
      = std::make_shared<const std::vector<user_id>>(1, user_id{"alice"});
    bye.content.outgoing.frame = std::make_shared<const std::string>("bye");
    bye.content.outgoing.conv = conv_id{"g:1"};
    bye.leaves = true;
    tell(relay, bye);
    return frame::reply{frame::done{}};
  };
  say(conn, watch);
  out->take();
  CHECK(told("g:1") == 0);
}

TEST_CASE_FIXTURE(watching_groups, "a new member's status for one group "
                                   "leaves the batches of other groups alone") {
  const user_id bob{"bob"};
  auto conn = enter("alice", out);
  say(conn, watch);
  say(conn, R"({"op":"presence.watch","rid":3,"users":["bob"]})");
  fan_out change{.users = std::make_shared<const std::vector<user_id>>(),
                 .content = {presence_frame({bob})},
                 .about = {{bob}, {conv_id{"g:1"}}}};
  tell(relay, change);
  run();
  out->take();
  change.about.groups = {conv_id{"g:2"}};
  change.about.partial = show_presence{.user = bob, .group = conv_id{"g:2"}};
  tell(relay, change);
  run();
  advance(limits::presence_batch_time);
  const auto frames = out->take();
  REQUIRE(frames.size() == 1);
  CHECK(has(frames[0], R"("ev":"presence.batch","conv":"g:1")"));
}

TEST_CASE_FIXTURE(watching_groups, "a former member's status and profile stay "
                                   "hidden while their own list lags") {
  auto conn = enter("alice", out);
  say(conn, watch);
  out->take();
  for (const bool is_member : {true, false, true}) {
    is_bob_member = is_member;
    CHECK(told("g:1") == std::size_t{is_member});
    rename_in("g:1");
    CHECK(out->take().size() == std::size_t{is_member});
  }
}

TEST_CASE_FIXTURE(watching_groups,
                  "a member's updates wait for the group's leader, in order") {
  auto conn = enter("alice", out);
  say(conn, watch);
  out->take();
  fails_once = true;
  CHECK(told("g:1") == 0);
  advance(limits::presence_batch_time);
  CHECK(out->take().size() == 1);
  fails_once = true;
  rename_in("g:1", "old");
  rename_in("g:1", "new");
  advance(limits::presence_batch_time);
  CHECK(out->take() == std::vector<std::string>{"new"});
  fails_once = true;
  rename_in("g:1", "late");
  advance(limits::presence_batch_time);
  CHECK(out->take() == std::vector<std::string>{"late"});
}

TEST_CASE_FIXTURE(watching_groups, "a group without a leader delays a profile "
                                   "only for its own watchers") {
  auto conn = enter("alice", out);
  say(conn, watch);
  say(conn, R"({"op":"presence.watch","rid":3,"users":["bob"]})");
  out->take();
  fails_once = true;
  rename_in("g:1");
  CHECK(out->take() == std::vector<std::string>{"name"});
  advance(limits::presence_batch_time);
  CHECK(out->take().empty());
}

TEST_CASE_FIXTURE(watching_groups, "watching too many groups is refused") {
  auto conn = enter("alice", out);
  const auto ask = [&](std::size_t i) {
    say(conn, R"({"op":"presence.watch","rid":3,"conv":"g:)" + std::to_string(i)
                + "\"}");
    return out->take().at(0);
  };
  for (std::size_t i = 0; i < limits::group_watches_max; ++i)
    CHECK(ask(i) == R"({"re":3,"ok":{}})");
  CHECK(has(ask(limits::group_watches_max), "too_large"));
}

TEST_CASE_FIXTURE(watching_groups,
                  "a client can watch its groups again after a resync") {
  auto conn = enter("alice", out);
  say(conn, watch);
  tell(relay, resync_clients{});
  run();
  out->take();
  CHECK(told("g:1") == 0);
  say(conn, watch);
  out->take();
  CHECK(told("g:1") == 1);
}

TEST_CASE_FIXTURE(watching_groups,
                  "one command moves a watch to another group") {
  auto conn = enter("alice", out);
  say(conn, watch);
  say(conn, R"({"op":"presence.watch","conv":"g:2","replaces":"g:1"})");
  out->take();
  CHECK(told("g:1") == 0);
  CHECK(told("g:2") == 1);
}

TEST_CASE_FIXTURE(watching_groups, "a watch reports the time since the group's "
                                   "last profile change, resync or failover") {
  auto conn = enter("alice", out);
  const auto watch_later = [&] {
    run();
    advance(std::chrono::milliseconds{100});
    out->take();
    say(conn, watch);
    return out->take().at(0);
  };
  advance(std::chrono::seconds{1});
  rename_in("g:1");
  CHECK(watch_later() == R"({"re":2,"ok":{"profiles_unchanged_ms":100}})");
  rename_in("g:2");
  CHECK(has(watch_later(), ":200}"));
  tell(relay, resync_clients{});
  CHECK(has(watch_later(), ":100}"));
  tell(relay, announce_connections{shard_of(user_id{"bob"}), log_term{2}});
  CHECK(has(watch_later(), ":100}"));
}

} // namespace connection_watch_test
