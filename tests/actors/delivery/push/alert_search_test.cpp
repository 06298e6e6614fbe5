// Tests that neither later entries nor a wrong clock suppress a push.
#include "actors/services/requests.hpp"
#include "model/snowflake.hpp"
#include "tests/actors/delivery/push/pusher_fixture.hpp"

namespace alert_search_test {

using namespace caucus;
using namespace caucus::test;

struct with_history : pusher_fixture {
  message_seq post(append_message message) {
    message.conv = tea;
    message.cid = std::to_string(++said);
    message.body = "{}";
    message.id = message_id{said};
    return run_at(home, message).as<entry_result>()->entry.seq;
  }

  message_seq close(const user_id& author, message_seq stream) {
    const close_message change{tea, author, stream, {}, message_id{++said}};
    return run_at(home, change).as<entry_result>()->entry.seq;
  }

  void set_active(bool is_active) {
    run_at(shard_of(bob),
           set_last_seen{bob, 7, presence_status::online, is_active});
  }

  /// Returns the only push.
  std::string take_push() {
    settle();
    settle();
    REQUIRE(sender->requests.size() == 1);
    auto body = sender->requests[0].first.body;
    respond(200);
    return body;
  }

  /// Buries a message under entries that do not notify Bob, and returns the
  /// text that its push must contain.
  std::string bury_message() {
    const auto many = 2 * limits::alert_search_max + 9;
    message_seq seq{};
    SUBCASE("deleted messages") {
      seq = post({.from = ann});
      for (std::size_t i = 0; i < many; ++i) {
        const auto spam = post({.from = ann});
        run_at(home, delete_message{tea, ann, spam, message_id{++said}});
      }
    }
    SUBCASE("own messages") {
      seq = post({.from = ann});
      for (std::size_t i = 0; i < many; ++i)
        post({.from = bob});
    }
    SUBCASE("mentions that do not notify") {
      run_at(home, set_notify{tea, bob, notify_level::mentions});
      seq = post({.from = ann, .mentions_all = mention_scope::everyone});
      post({.from = ann,
            .stream = stream_start{},
            .mentions_all = mention_scope::everyone});
      for (std::size_t i = 0; i < many; ++i)
        post({.from = ann, .mentions_all = mention_scope::here});
    }
    SUBCASE("streams that end after one whose start was read") {
      seq = post({.from = ann, .stream = stream_start{}});
      run_at(home, advance_mark{tea, bob, {}, seq});
      close(ann, seq);
      for (std::size_t i = 0; i < many; ++i)
        close(bob, post({.from = bob, .stream = stream_start{}}));
    }
    return R"("seq":)" + std::to_string(seq.value()) + ',';
  }
};

TEST_CASE_FIXTURE(with_history, "a buried message is pushed at once") {
  const auto wanted = bury_message();
  CHECK(take_push().find(wanted) != std::string::npos);
}

TEST_CASE_FIXTURE(with_history,
                  "a buried message is pushed when the user becomes inactive") {
  set_active(true);
  const auto wanted = bury_message();
  settle();
  settle();
  REQUIRE(sender->requests.empty());
  set_active(false);
  CHECK(take_push().find(wanted) != std::string::npos);
}

TEST_CASE_FIXTURE(with_history,
                  "a fast clock at the first device suppresses no push") {
  set_device("phone", false);
  register_device again{bob, {"phone", push_kind::webhook, "https://x", "s"}};
  again.now_ms = snowflake::epoch_ms + 3'600'000;
  run_at(shard_of(bob), again);
  post({.from = ann});
  CHECK(take_push().find(R"("seq":1,)") != std::string::npos);
}

TEST_CASE_FIXTURE(with_history,
                  "a first device needs the position of every conversation") {
  set_device("phone", false);
  const auto record_baseline = [this] {
    return ask<frame::reply>(pusher,
                             user_call{bob, {}, frame::push_register{}});
  };
  auto& actors = services->actors;
  actors.leaders.forget(home, actors.node);
  CHECK(code_of(record_baseline()) == errc::unavailable);
  actors.leaders.learn({home, log_term{2}, actors.node, true});
  CHECK(record_baseline());
}

} // namespace alert_search_test
