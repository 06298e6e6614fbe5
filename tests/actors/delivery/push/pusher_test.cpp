// Tests that offline users get push notifications.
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
  respond(200);
  CHECK(waiting() == 0);
  CHECK(stats->sent == 1);
  CHECK(stats->waiting == 0);
  settle();
  CHECK(sender->requests.empty());
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a message that was read in the meantime is not pushed") {
  say();
  run_at(home, advance_mark{tea, bob, {}, message_seq{1}});
  settle();
  CHECK(sender->requests.empty());
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(
  pusher_fixture,
  "later entries that do not notify the user do not suppress a push") {
  append_message later{tea, ann, "", "{}", {}, {}};
  const auto post = [&] {
    later.cid = std::to_string(++said);
    later.id = message_id{said};
    run_at(home, later);
  };
  SUBCASE("a mention in an open stream") {
    run_at(home, set_notify{tea, bob, notify_level::mentions});
    later.mentions = {bob};
    post();
    later.stream.emplace();
    post();
  }
  SUBCASE("many replies in a thread") {
    post();
    later.reply_to = message_seq{1};
    later.is_thread_only = true;
    while (said <= limits::alert_search_max + 1)
      post();
  }
  settle();
  CHECK(sender->requests.size() == 1);
}

TEST_CASE_FIXTURE(pusher_fixture, "an active user causes no Raft command, and "
                                  "gets the push once after leaving") {
  const auto set_active = [this](bool is_active) {
    run_at(shard_of(bob),
           set_last_seen{bob, 7, presence_status::online, is_active});
    settle();
  };
  set_active(true);
  const auto applied = disk.db->state().applied(shard_of(bob));
  say();
  settle();
  CHECK(disk.db->state().applied(shard_of(bob)) == applied);
  CHECK(waiting() == 0);
  set_active(false);
  CHECK(sender->requests.size() == 1);
  respond(200);
  set_active(true);
  set_active(false);
  CHECK(sender->requests.empty());
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(
  pusher_fixture,
  "a push waits for the end of quiet hours, also under a new leader") {
  run_at(shard_of(bob), set_notifications{bob, {quiet_hours{60, 120, "UTC"}}});
  say();
  settle();
  kill(pusher);
  start();
  settle();
  CHECK(sender->requests.empty());
  wall_ms += in_ms(std::chrono::hours{1});
  advance(limits::push_pause_recheck);
  settle();
  CHECK(sender->requests.size() == 1);
}

TEST_CASE_FIXTURE(
  pusher_fixture,
  "a failed push is repeated with the messages that came in the meantime") {
  say();
  settle();
  respond(503);
  CHECK(waiting() == 1);
  CHECK(stats->waiting == 1);
  say();
  settle();
  advance(limits::push_retry_min);
  REQUIRE(sender->requests.size() == 1);
  CHECK(sender->requests[0].first.body.find(R"("unread":2)")
        != std::string::npos);
  respond(200);
  settle();
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a user who lacks required 2FA gets no push") {
  run_at(shard_of(bob), set_password{bob, "hash", 0, 2});
  set_device("phone"); // the password change removed the device
  settle();
  auto settings = services->settings.get();
  std::size_t expected = 0;
  SUBCASE("required of all") {
    settings.two_factor = two_factor_rule::all;
  }
  SUBCASE("required only of admins") {
    settings.two_factor = two_factor_rule::admins;
    expected = 1;
  }
  services->settings.set(settings);
  say();
  settle();
  CHECK(sender->requests.size() == expected);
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
                  "an expired session gets one notice for many conversations, "
                  "also if the push service fails at first") {
  const auto rooms = make_rooms(3);
  run_at(shard_of(bob), record_session{bob, {7, 1, 1, wall_ms}});
  const auto phone = disk.db->state().devices_of(bob).at(0);
  run_at(shard_of(bob), register_device{bob, phone, {}, 0, token_facts{7}});
  for (const auto& room : rooms)
    say(room);
  for (const int status : {503, 200}) {
    advance(limits::push_retry_max);
    settle();
    REQUIRE(sender->requests.size() == 1);
    CHECK(sender->requests[0].first.body
          == R"({"type":"login_required","user":"bob"})");
    respond(status);
  }
  settle();
  CHECK(sender->requests.empty());
  CHECK(disk.db->state().devices_of(bob).empty());
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a restarted node delays pushes until it knows which keys "
                  "were revoked") {
  services->settings.map_lease_end = 0;
  say();
  settle();
  advance(limits::push_first_attempt_wait);
  CHECK(sender->requests.empty());
  services->settings.map_lease_end = INT64_MAX;
  settle();
  CHECK(sender->requests.size() == 1);
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a retry ends if its user's rows are erased") {
  say();
  settle();
  respond(503);
  settle();
  respond(503);
  const auto row = disk.db->state().queued_push(bob, tea).value();
  set_device("phone", false);
  run_at(shard_of(bob), finish_push{bob, tea, row.seq, {}, row.round});
  for (int i = 0; i < 3; ++i)
    advance(limits::push_retry_max);
  CHECK(stats->waiting == 0);
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a device that no longer exists is unregistered, and its "
                  "conversations are updated") {
  say();
  settle();
  respond(410);
  CHECK(disk.db->state().devices_of(bob).empty());
  wake(shard_of(bob));
  settle();
  say();
  CHECK(disk.db->state().conversation(tea)->reachable == 0);
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(
  pusher_fixture,
  "a secret encrypted with another token.key is not used to sign pushes") {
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
  respond(403);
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
  respond(200);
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

TEST_CASE_FIXTURE(pusher_fixture, "a message to ten offline members takes "
                                  "three Raft log entries") {
  const auto hub = make_hub(10, 1);
  const auto entries = [this](shard_id shard) {
    return disk.db->state().applied(shard).value();
  };
  const auto in_conversation = entries(home);
  const auto in_users = entries(shard_of(bob));
  say(hub);
  settle();
  respond(200);
  settle();
  CHECK(stats->sent == 10);
  CHECK(waiting() == 0);
  CHECK(entries(home) == in_conversation + 3);
  CHECK(entries(shard_of(bob)) == in_users);
}

TEST_CASE_FIXTURE(pusher_fixture, "a notification is sent only once") {
  say();
  settle();
  SUBCASE("a fast push service") {}
  SUBCASE("a slow push service does not hold up the conversation") {
    advance(limits::push_first_attempt_wait);
    CHECK_FALSE(disk.db->state().unpushed_of(tea));
  }
  respond(200);
  for (const bool is_active : {true, false})
    run_at(shard_of(bob),
           set_last_seen{bob, 7, presence_status::online, is_active});
  settle();
  settle();
  CHECK(stats->sent == 1);
  CHECK(sender->requests.empty());
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture, "a notification that is queued during a "
                                  "first attempt is processed afterwards") {
  say();
  advance(limits::push_delay);
  run_at(shard_of(bob), queue_push{bob, tea, message_seq{1}, 1});
  advance(limits::push_delay); // the scan skips the busy job
  respond(200);
  advance(limits::push_recheck);
  CHECK(waiting() == 0);
  CHECK(stats->sent == 1);
  CHECK(sender->requests.empty());
}

TEST_CASE_FIXTURE(pusher_fixture, "reading a message clears its notification") {
  push_device device{"phone", push_kind::webhook, "https://phone", "s", ""};
  device.clears = true;
  run_at(shard_of(bob), register_device{bob, device});
  say();
  settle();
  SUBCASE("before the push service responds") {}
  SUBCASE("afterwards") {
    respond(200);
  }
  run_at(home, advance_mark{tea, bob, {}, message_seq{1}});
  respond(200);
  wake(home);
  settle();
  REQUIRE(sender->requests.size() == 1);
  CHECK(sender->requests[0].first.body.find("clear") != std::string::npos);
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "deleting a pushed message clears its notification once") {
  push_device device{"pad", push_kind::webhook, "https://pad", "s", ""};
  device.clears = true; // unlike Bob's phone
  run_at(shard_of(bob), register_device{bob, device});
  const auto erase = [this](std::uint64_t seq) {
    run_at(home,
           delete_message{tea, ann, message_seq{seq}, message_id{++said}});
  };
  const auto deliver = [this] {
    settle();
    wake(home);
    settle();
    respond(200);
  };
  std::size_t expected = 1;
  say();
  SUBCASE("before the push service responds") {
    settle();
    erase(1);
    respond(200);
  }
  SUBCASE("under a new leader") {
    deliver();
    erase(1);
    kill(pusher);
    start();
  }
  SUBCASE("after a push that was deferred while the user was active") {
    for (const bool is_active : {true, false}) {
      run_at(shard_of(bob),
             set_last_seen{bob, 7, presence_status::online, is_active});
      deliver();
    }
    erase(1);
  }
  SUBCASE("while an earlier message is unread") {
    say();
    deliver();
    erase(2);
  }
  SUBCASE("unless the notification shows a later message") {
    say();
    deliver();
    erase(1);
    expected = 0;
  }
  settle();
  wake(home);
  settle();
  CHECK(sender->requests.size() == expected);
  for (const auto& request : sender->requests)
    CHECK(request.first.body.find("clear") != std::string::npos);
  respond(200);
  deliver();
  CHECK(stats->sent == 2 + expected);
  CHECK(waiting() == 0);
}

TEST_CASE_FIXTURE(pusher_fixture,
                  "a device that becomes known during a "
                  "conversation's notifications is notified too") {
  const auto hub = make_hub(2, 1);
  const auto late = disk.db->state().reachable(hub, {}, 9).back();
  run_at(home, note_reach{hub, late, 1000, false});
  say(hub);
  settle();
  run_at(home, note_reach{hub, late, 1001, true});
  respond(200);
  CHECK(stats->sent == 1);
  settle();
  respond(200);
  CHECK(stats->sent == 2);
}

} // namespace pusher_test
