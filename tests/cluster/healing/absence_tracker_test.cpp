// Tests when a node has been down long enough to be replaced.
#include "cluster/healing/absence_tracker.hpp"

#include <doctest/doctest.h>

namespace absence_tracker_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

constexpr node_id peer{1};

/// A fixture in which the node `peer` is down, and is due for replacement after
/// 60 s.
struct watching {
  watching() { watch.observe(map, facts, now); }

  bool is_overdue_after(int seconds) {
    while (seconds-- > 0)
      watch.observe(map, facts, now += 1000);
    return watch.overdue().contains(peer);
  }

  bool is_overdue_after_visit(int seconds) {
    facts.reachable.insert(peer);
    const bool is_overdue = is_overdue_after(seconds);
    facts.reachable.erase(peer);
    return is_overdue;
  }

  cluster_map map{.nodes = {{.node = peer, .cluster_address = "b:1"}}};
  absence_facts facts{.has_majority = true, .replace_after = 60'000};
  absence_tracker watch;
  mono_ms now = 0;
};

} // namespace

TEST_CASE_FIXTURE(watching, "a node is overdue until it is back for a while") {
  CHECK_FALSE(is_overdue_after(59));
  CHECK(is_overdue_after(1));
  CHECK(is_overdue_after_visit(9));
  CHECK_FALSE(is_overdue_after_visit(1));
  CHECK_FALSE(is_overdue_after(59));
}

TEST_CASE_FIXTURE(watching, "the absences of a node that flaps add up") {
  CHECK_FALSE(is_overdue_after(30));
  CHECK_FALSE(is_overdue_after_visit(9));
  CHECK(is_overdue_after(30));
}

TEST_CASE_FIXTURE(watching,
                  "time without a quorum, or frozen, does not count") {
  facts.has_majority = false;
  CHECK_FALSE(is_overdue_after(600));
  facts.has_majority = true;
  now += 3'600'000;
  CHECK_FALSE(is_overdue_after(50));
}

TEST_CASE_FIXTURE(watching,
                  "nobody is overdue during a pause, but its time counts") {
  facts.replace_after = 0;
  CHECK_FALSE(is_overdue_after(600));
  facts.replace_after = 60'000;
  CHECK(is_overdue_after(1));
}

TEST_CASE_FIXTURE(watching, "a restarted node uses its peers' absence reports "
                            "until it has seen the node") {
  watch.record_overdue_report(peer);
  CHECK(is_overdue_after(1));
  CHECK_FALSE(is_overdue_after_visit(10));
  watch.record_overdue_report(peer);
  CHECK_FALSE(is_overdue_after(1));
}

TEST_CASE_FIXTURE(
  watching, "a silent node is overdue at once if a new one has its address") {
  map.nodes.push_back({.node = node_id{2}, .cluster_address = "b:1"});
  facts.reachable = {node_id{2}};
  CHECK_FALSE(is_overdue_after(1));
  map.nodes[0].is_superseded = true;
  CHECK(is_overdue_after(1));
  CHECK_FALSE(is_overdue_after_visit(1));
}

TEST_CASE_FIXTURE(watching,
                  "an empty node of the same zone shortens the wait") {
  map.nodes.push_back({.node = node_id{2}, .zone = "other"});
  facts.reachable = {node_id{2}};
  CHECK_FALSE(is_overdue_after(20));
  map.nodes[1].zone.clear();
  CHECK(is_overdue_after(1));
  map.placement = {{shard_id{1}, {node_id{2}}}};
  CHECK(is_overdue_after(1));
  CHECK_FALSE(is_overdue_after_visit(10));
  CHECK_FALSE(is_overdue_after(20));
}

TEST_CASE_FIXTURE(watching, "a node that joins again has time for its links") {
  CHECK(is_overdue_after(60));
  watch.forget(peer);
  watch.record_overdue_report(peer);
  CHECK_FALSE(is_overdue_after(0));
  CHECK_FALSE(is_overdue_after(69));
  CHECK(is_overdue_after(1));
}

} // namespace absence_tracker_test
