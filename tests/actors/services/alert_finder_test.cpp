// Tests the search for the message that a push notification announces.
#include "actors/services/alert_finder.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/cluster/replica_node.hpp"

#include <doctest/doctest.h>

namespace alert_finder_test {

using namespace caucus;
using namespace caucus::test;

TEST_CASE_FIXTURE(replica_node, "a backdated message hides no earlier alert") {
  const user_id ann{"ann"}, bob{"bob"};
  const conv_id tea{"g:42"};
  const auto home = shard_of(tea);
  add(home);
  const auto commit = [&](const command& change) {
    REQUIRE(ask<apply_result>(replicas->at(home), to(home, change))->fresh);
  };
  const auto today = snowflake::epoch_ms + 1'000'000;
  const auto id = [&](int count) { return snowflake::make(today, {}, count); };
  commit(create_conversation{tea, conv_kind::group, ann, "tea", {ann, bob}, 1});
  commit(append_message{tea, ann, "c1", "{}", {}, id(1)});
  commit(append_message{tea, bob, "c2", "{}", {}, id(2), today - 100'000});
  auto& state = disk.db->state();
  const auto conv = state.conversation(tea).value();
  const alert_filter filter{today, today - 1000};
  const auto found
    = alert_finder{state, conv, filter}.find(state.member(tea, bob).value());
  REQUIRE(found);
  CHECK(found->cause == message_seq{1});
}

} // namespace alert_finder_test
