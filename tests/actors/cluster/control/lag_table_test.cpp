// Tests how far a node's replicas lag behind their leaders.
#include "actors/cluster/control/node_reports.hpp"

#include <doctest/doctest.h>

namespace lag_table_test {

using namespace caucus;

namespace {

constexpr mono_ms interval
  = std::chrono::milliseconds{limits::control_interval}.count();

node_report leader(std::uint64_t commit, std::uint64_t applied) {
  node_report report;
  report.node = node_id{1};
  report.replicas = {{shard_id{3}, replica_id{1}, true, true, log_index{commit},
                      log_index{applied}}};
  return report;
}

/// Returns the status report of a follower that has applied all Raft log
/// entries that it has received.
node_report follower(std::uint64_t applied) {
  node_report report;
  report.node = node_id{2};
  report.replicas = {{shard_id{3}, replica_id{2}, false, false,
                      log_index{applied}, log_index{applied}}};
  return report;
}

} // namespace

TEST_CASE(
  "a follower without recent entries lags, even if it does not know of them") {
  lag_table table;
  for (mono_ms now = 1; now < 3 * interval; now += interval) {
    table.heard(leader(100, 100), now);
    table.heard(follower(40), now);
  }
  CHECK(table.of(node_id{1}) == 0);
  CHECK(table.of(node_id{2}) == 60);
  table.heard(follower(100), 3 * interval);
  CHECK(table.of(node_id{2}) == 0);
  CHECK(table.of(node_id{9}) == 0); // node 9 has sent no report
}

TEST_CASE("a leader that does not make progress with applying lags, too") {
  lag_table table;
  table.heard(leader(100, 90), 1);
  table.heard(leader(100, 90), 1 + interval);
  CHECK(table.of(node_id{1}) == 10);
}

TEST_CASE("a follower that keeps up with many writes does not lag") {
  lag_table table;
  // The leader commits 1000 Raft log entries per second, and the follower's
  // status reports are a second old.
  for (mono_ms now = 5000; now < 60'000; now += interval) {
    const auto at = static_cast<std::uint64_t>(now);
    table.heard(leader(at, at), now);
    table.heard(follower(at - 1000), now);
    CHECK(table.of(node_id{2}) == 0);
    table.heard(leader(at + 250, at + 250), now + 250); // an extra report
    table.heard(follower(at - 750), now + 250);
    CHECK(table.of(node_id{2}) == 0);
  }
}

TEST_CASE("a new leader with an older log does not hide the lag") {
  lag_table table;
  table.heard(leader(100, 100), 1);
  table.heard(leader(100, 100), 1 + interval);
  table.heard(leader(70, 70), 1 + 2 * interval);
  table.heard(leader(70, 70), 1 + 3 * interval);
  table.heard(follower(40), 1 + 3 * interval);
  CHECK(table.of(node_id{2}) == 60);
}

} // namespace lag_table_test
