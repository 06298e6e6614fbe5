// Tests how the router tracks the leader of each shard.
#include "actors/services/leader_table.hpp"

#include <doctest/doctest.h>

namespace leader_table_test {

using namespace caucus;

namespace {

const shard_id three{3};
const node_id a{1};
const node_id b{2};

leader_change change(std::uint64_t term, node_id node, bool serving = true) {
  return {three, log_term{term}, node, serving};
}

} // namespace

TEST_CASE("no leader is known at the start") {
  leader_table table;
  CHECK(!table.server(three));
  CHECK(table.served() == 0);
}

TEST_CASE("the higher term wins, whatever the order of the reports") {
  leader_table table;
  CHECK(table.learn(change(5, a)));
  CHECK(table.learn(change(6, b)));
  CHECK(!table.learn(change(5, a)));
  CHECK(table.server(three) == b);
  CHECK(!table.learn(change(5, a, false))); // a report from an old term
  CHECK(table.server(three) == b);
  CHECK(table.served() == 1);
}

TEST_CASE("a repeated report changes nothing") {
  leader_table table;
  CHECK(table.learn(change(5, a)));
  CHECK(!table.learn(change(5, a)));
}

TEST_CASE("a leader that stops serving is removed, and may serve again") {
  leader_table table;
  table.learn(change(5, a));
  CHECK(!table.learn(change(5, a, false)));
  CHECK(!table.server(three));
  CHECK(table.served() == 0);
  CHECK(table.learn(change(5, a)));
  CHECK(table.server(three) == a);
}

TEST_CASE("an unreachable node leads nothing until it reports again") {
  leader_table table;
  table.learn(change(5, a));
  table.learn({shard_id{4}, log_term{2}, b, true});
  table.forget(a);
  CHECK(!table.server(three));
  CHECK(table.server(shard_id{4}) == b);
  CHECK(table.served() == 1);
  // Although the leader and term are the same, this is a change: the leader may
  // have dropped its list of client connections while it was unreachable.
  CHECK(table.learn(change(5, a)));
}

TEST_CASE("an old leader cannot replace a newer one") {
  leader_table table;
  table.learn(change(6, b));
  table.forget(b);
  CHECK(!table.learn(change(5, a)));
  CHECK(!table.server(three));
}

TEST_CASE("a report lists everything that a node leads") {
  leader_table table;
  table.learn(change(5, a));
  table.learn({shard_id{4}, log_term{2}, b, true});
  const auto led = table.led_by(a);
  REQUIRE(led.size() == 1);
  CHECK(led[0].shard == three);
  CHECK(led[0].term == log_term{5});
}

TEST_CASE("the leader of the control group is known, but not counted") {
  leader_table table;
  CHECK(table.learn({control_shard, log_term{1}, a, true}));
  CHECK(table.server(control_shard) == a);
  CHECK(table.served() == 0);
}

} // namespace leader_table_test
