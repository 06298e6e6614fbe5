// Tests that push notifications follow the user's default level for groups.
#include "model/snowflake.hpp"
#include "tests/actors/delivery/push/pusher_fixture.hpp"

namespace default_level_test {

using namespace caucus;
using namespace caucus::test;

struct quiet_user : pusher_fixture {
  quiet_user() { set_default(notify_level::mentions); }

  /// The change takes effect after all messages so far.
  void set_default(notify_level level) {
    const auto now = snowflake::display_time(message_id{said}, 0) + 1;
    run_at(shard_of(bob), set_notifications{bob, {}, level, now});
    settle();
  }

  void mention() {
    ++said;
    append_message message{tea,  ann, std::to_string(said),
                           "{}", {},  message_id{said}};
    message.mentions = {bob};
    run_at(home, message);
  }

  /// Acknowledges the pushes that are due, and returns their number.
  std::size_t count_pushes() {
    settle();
    settle();
    const auto count = sender->requests.size();
    respond(200);
    return count;
  }
};

TEST_CASE_FIXTURE(
  quiet_user,
  "a muting default causes no push and no Raft command for a plain message") {
  const auto applied = disk.db->state().applied(shard_of(bob));
  say();
  CHECK(count_pushes() == 0);
  mention();
  settle(); // a push is queued on disk after `push_first_attempt_wait`
  CHECK(sender->requests.size() == 1);
  respond(200);
  say();
  CHECK(count_pushes() == 0);
  CHECK(disk.db->state().applied(shard_of(bob)) == applied);
}

TEST_CASE_FIXTURE(quiet_user, "a later message does not hide a mention") {
  mention();
  say();
  settle();
  settle();
  REQUIRE(sender->requests.size() == 1);
  const auto body = sender->requests[0].first.body;
  CHECK(body.find(R"("seq":1)") != std::string::npos);
  CHECK(body.find(R"("badge":1)") != std::string::npos);
  respond(200);
  say();
  CHECK(count_pushes() == 0);
}

TEST_CASE_FIXTURE(quiet_user,
                  "a group overrides the default, and returns to the default") {
  say();
  run_at(home, set_notify{tea, bob, notify_level::all});
  CHECK(count_pushes() == 0);
  say();
  CHECK(count_pushes() == 1);
  run_at(home, set_notify{.conv = tea, .user = bob, .is_default = true});
  say();
  CHECK(count_pushes() == 0);
}

TEST_CASE_FIXTURE(quiet_user,
                  "a temporary level reverts to the previous choice") {
  const set_notify expired{tea, bob, notify_level::nothing, 1};
  run_at(home, expired);
  say();
  CHECK(count_pushes() == 0);
  run_at(home, set_notify{tea, bob, notify_level::all});
  run_at(home, expired);
  say();
  CHECK(count_pushes() == 1);
}

TEST_CASE_FIXTURE(quiet_user,
                  "raising the default does not push earlier messages") {
  say();
  set_default(notify_level::all);
  CHECK(count_pushes() == 0);
}

} // namespace default_level_test
