// Tests the placement planner together with Raft membership changes, while
// nodes and zones fail.
#include "tests/fixtures/simulator/toy_cluster.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <string_view>

namespace healing_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

struct zoned_cluster : test::toy_cluster {
  /// Each letter is the zone of one node. A space is a node without a zone.
  explicit zoned_cluster(std::string_view zones, unsigned seed = 1)
    : toy_cluster(seed) {
    const auto name = [](char zone) { return std::string(zone != ' ', zone); };
    map.nodes[0].zone = name(zones[0]);
    for (const char zone : zones.substr(1))
      add(name(zone));
    REQUIRE(settle());
  }

  void lose(node_id node) {
    up.erase(node);
    overdue.insert(node);
  }

  void bring_back(node_id node) {
    up.insert(node);
    overdue.erase(node);
  }

  [[nodiscard]] bool all_voters(auto is_good) const {
    return std::ranges::all_of(groups, [&](const group& one) {
      const auto nodes = voting_nodes(one);
      return std::ranges::all_of(
        nodes, [&](node_id node) { return is_good(node, nodes); });
    });
  }

  [[nodiscard]] bool is_whole() const {
    return all_voters([this](node_id node, const auto& nodes) {
      return up.contains(node) && nodes.size() >= 3;
    });
  }

  [[nodiscard]] bool survives_any_zone() const {
    return all_voters([this](node_id node, const auto& nodes) {
      return 2 * (count_in_same_zone(map, node, nodes) + 1) < nodes.size();
    });
  }

  /// Stops, wipes or restarts each node of a zone, as long as every Raft group
  /// keeps its quorum.
  void disturb(std::mt19937& random, const std::string& zone,
               std::set<node_id>& wiped) {
    for (const auto& row : std::vector{map.nodes}) {
      if (row.zone != zone || wiped.contains(row.node))
        continue;
      bring_back(row.node);
      const auto choice = random() % 6;
      if (choice > 3)
        continue;
      lose(row.node);
      if (!std::ranges::all_of(
            groups, [this](const group& one) { return has_quorum(one); })) {
        bring_back(row.node);
      } else if (choice == 0) {
        wiped.insert(row.node);
        add(zone);
      }
    }
  }
};

} // namespace

TEST_CASE("with three zones or more, any one may fail") {
  for (const std::string zones :
       {"abc", "aabbcc", "aaabc", "aaaabbc", "aabcd", "aab ", "aaa  "}) {
    CAPTURE(zones);
    CHECK(zoned_cluster{zones}.survives_any_zone());
  }
}

TEST_CASE("with two zones, each has a replica of every group") {
  CHECK(zoned_cluster{"aaaaab"}.replicas_on(node_id{5})
        == limits::raft_group_count);
}

TEST_CASE("replicas follow a change of zone") {
  zoned_cluster toy{"aabbcc"};
  toy.map.nodes[2].zone = "a";
  REQUIRE(toy.settle());
  CHECK(toy.survives_any_zone());
}

TEST_CASE("a failed zone's replicas are recreated elsewhere, and move back "
          "when it returns") {
  zoned_cluster toy{"aabbcc"};
  toy.lose(node_id{0});
  toy.lose(node_id{1});
  REQUIRE(toy.settle());
  CHECK(toy.is_whole());
  toy.bring_back(node_id{0});
  toy.bring_back(node_id{1});
  REQUIRE(toy.settle());
  CHECK(toy.survives_any_zone());
  for (const auto& row : toy.map.nodes)
    CHECK(toy.replicas_on(row.node) / 2 == 16);
}

TEST_CASE("a dead node of three stays a voter until a new one replaces it, a "
          "few groups at a time") {
  zoned_cluster toy{"   "};
  toy.lose(node_id{1});
  REQUIRE(toy.settle());
  CHECK(toy.replicas_on(node_id{1}) == limits::raft_group_count);
  const auto fresh = toy.add();
  toy.plan();
  toy.plan();
  CHECK(placed_on(toy.map, fresh) == limits::heals_at_a_time);
  REQUIRE(toy.settle());
  CHECK(toy.is_whole());
}

TEST_CASE("a shard without a quorum keeps its nodes, and the others heal") {
  zoned_cluster toy{"      "};
  const auto before = toy.map.placement[0].nodes;
  toy.lose(before[0]);
  toy.lose(before[1]);
  CHECK_FALSE(toy.settle(100));
  CHECK(std::ranges::is_permutation(toy.map.placement[0].nodes, before));
  CHECK(toy.all_voters([&](node_id node, const auto& nodes) {
    return node != before[0] || std::ranges::count(nodes, before[1]) == 1;
  }));
}

TEST_CASE("leaders are balanced over the surviving nodes, whoever has won the "
          "elections") {
  zoned_cluster toy{"   "};
  toy.up.erase(node_id{0});
  REQUIRE(toy.settle());
  CHECK(
    std::ranges::count(toy.groups, node_id{1}, &zoned_cluster::group::leader)
      / 2
    == 16);
}

TEST_CASE(
  "any failures that keep quorum end with all replicas in their zones") {
  for (unsigned seed = 0; seed < 12; ++seed) {
    CAPTURE(seed);
    std::mt19937 random{seed};
    std::string zones = "abc";
    for (auto more = random() % 5; more > 0; --more)
      zones += "abcd"[random() % 4];
    zoned_cluster toy{zones, seed};
    std::set<node_id> wiped;
    for (int i = 0; i < 10; ++i) {
      toy.disturb(random, zones.substr(random() % zones.size(), 1), wiped);
      toy.settle(random() % 30);
    }
    for (const auto& row : toy.map.nodes)
      if (!wiped.contains(row.node))
        toy.bring_back(row.node);
    REQUIRE(toy.settle());
    CHECK(toy.is_whole());
    CHECK(toy.survives_any_zone());
  }
}

} // namespace healing_test
