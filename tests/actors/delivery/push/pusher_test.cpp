// Tests that users who are offline get pushes.
#include "tests/actors/delivery/push/pusher_fixture.hpp"

namespace pusher_test {

using namespace caucus;
using namespace caucus::test;

TEST_CASE_FIXTURE(pusher_fixture,
                  "many messages to an offline user cause one request") {
  for (int i = 0; i < 5; ++i)
    say();
  settle();
  REQUIRE(sender->requests.size() == 1);
  const auto& body = sender->requests[0].first.body;
  CHECK(body.find(R"("unread":5)") != std::string::npos);
  CHECK(body.find(R"("title":"Tea")") != std::string::npos);
  answer(200);
  CHECK(waiting() == 0);
  CHECK(stats->sent == 1);
  CHECK(stats->waiting == 0);
  settle();
  CHECK(sender->requests.empty());
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a message that was received in the meantime is not pushed") {
  say();
  run_at(home, advance_mark{tea, bob, message_seq{1}, {}});
  settle();
  CHECK(sender->requests.empty());
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture, "a user who is online gets a push only if "
                                  "the connection turns out to be dead") {
  run_at(shard_of(bob), set_last_seen{bob, 7, presence_status::online});
  say();
  settle();
  CHECK(sender->requests.empty());
  CHECK(waiting() == 1);
  SUBCASE("the connection was dead") {
    run_at(shard_of(bob), set_last_seen{bob, 8, presence_status::offline});
    advance(limits::push_recheck);
    CHECK(sender->requests.size() == 1);
  }
  SUBCASE("the client does not respond") {
    advance(limits::push_patience + limits::push_recheck);
    CHECK(sender->requests.empty());
    CHECK(waiting() == 0);
  }
}

TEST_CASE_FIXTURE(
  pusher_fixture,
  "a failed push is repeated with the messages that came in the meantime") {
  say();
  settle();
  answer(503);
  CHECK(waiting() == 1);
  CHECK(stats->waiting == 1);
  say();
  settle();
  advance(limits::push_retry_min);
  REQUIRE(sender->requests.size() == 1);
  CHECK(sender->requests[0].first.body.find(R"("unread":2)")
        != std::string::npos);
  answer(200);
  settle();
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture, "a failed device does not delay the others") {
  set_device("pad");
  say();
  settle();
  for (auto& [request, done] : std::exchange(sender->requests, {}))
    done({request.url == "https://pad" ? 503 : 200, 3600, false, ""});
  say();
  settle();
  REQUIRE(sender->requests.size() == 1);
  CHECK(sender->requests[0].first.url == "https://phone");
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a device that no longer exists is unregistered, and its "
                  "conversations are told") {
  say();
  settle();
  answer(410);
  CHECK(disk.db->state().devices_of(bob).empty());
  wake(shard_of(bob));
  settle();
  say();
  CHECK(disk.db->state().conversation(tea)->reachable == 0);
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a secret of another token.key signs no push") {
  run_at(shard_of(bob),
         register_device{
           bob, {.device = "phone", .key = "box", .is_encrypted = true}});
  say();
  settle();
  CHECK(sender->requests.empty());
  CHECK(stats->failed == 1);
}

TEST_CASE_FIXTURE(
  pusher_fixture,
  "a push that can never succeed is given up and listed for the operator") {
  say();
  settle();
  answer(403);
  CHECK(waiting() == 0);
  REQUIRE(stats->dead().size() == 1);
  CHECK(stats->dead()[0].device == "phone");
  CHECK(stats->dead()[0].why == "403");
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "after a crash, the next leader sends the pushes") {
  say();
  SUBCASE("before the first check") {}
  SUBCASE("during a request to the push service") {
    settle();
    CHECK(sender->requests.size() == 1);
  }
  kill(pusher);
  sender->requests.clear();
  start();
  settle();
  CHECK(sender->requests.size() == 1);
  answer(200);
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture, "a shard that is led elsewhere is ignored") {
  for (const auto& [shard, replica] : *replicas)
    tell(pusher, leadership{shard, false, false, log_term{2}});
  say();
  settle();
  CHECK(sender->requests.empty());
  CHECK(waiting() == 1);
}

TEST_CASE_FIXTURE(pusher_fixture, "in a large group, the push for a member who "
                                  "is online waits outside the log") {
  const auto hub = make_hub(limits::small_group_members_max, 1);
  for (const auto& member : disk.db->state().members(hub, "", 1000))
    present->push_back(
      {.user = member.user, .status = presence_status::online});
  say(hub);
  settle();
  CHECK(waiting() == 0);
  std::size_t expected = 0;
  SUBCASE("the connection was dead") {
    expected = 1;
  }
  SUBCASE("the member reads it, and leaves") {
    run_at(home, advance_mark{hub, present->back().user, {}, message_seq{1}});
  }
  SUBCASE("the member leaves much later") {
    advance(limits::push_patience + limits::held_push_recheck);
  }
  present->pop_back();
  advance(limits::held_push_recheck);
  settle();
  CHECK(sender->requests.size() == expected);
}

} // namespace pusher_test
