// Tests which node versions may connect to each other, and when the cluster
// version may rise.
#include "cluster/version_rules.hpp"

#include <doctest/doctest.h>

#include <set>

namespace version_rules_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

/// Returns why two nodes cannot connect. Also checks that both nodes come to
/// the same result.
std::string rejection_between(program_format one, program_format other,
                              cluster_format heard_by_other = {}) {
  const link_end a{node_id{0}, one, {}};
  const link_end b{node_id{1}, other, heard_by_other};
  const auto reason = check_link_versions(a, b).error_or("");
  CHECK(reason == check_link_versions(b, a).error_or(""));
  return reason;
}

struct three_nodes {
  three_nodes() {
    for (std::uint16_t i = 0; i < 3; ++i) {
      map.nodes.push_back({node_id{i}});
      programs[node_id{i}] = {1, 2, 64};
    }
  }

  [[nodiscard]] rejection verdict() const {
    return validate_upgrade(
      map, programs, [this](node_id node) { return !down.contains(node); });
  }

  cluster_map map;
  node_formats programs;
  std::set<node_id> down;
};

} // namespace

TEST_CASE("two nodes need one version in common") {
  CHECK(rejection_between({1, 2, 64}, {2, 3, 64}).empty());
  CHECK(
    rejection_between({1, 1, 64}, {2, 3, 64})
    == "node 0 supports version 1, but node 1 supports versions 2 to 3: they "
       "have no version in common");
}

TEST_CASE(
  "both nodes must support the cluster version, whichever of them reports it") {
  CHECK(rejection_between({1, 1, 64}, {1, 2, 64}, {1, 64}).empty());
  CHECK(rejection_between({1, 1, 64}, {1, 2, 64}, {2, 64})
        == "node 0 supports version 1, but the cluster is at version 2: run a "
           "newer Caucus");
}

TEST_CASE("a node with older data links only to its own release") {
  CHECK(rejection_between({5, 6, 64}, {5, 6, 64}, {2, 64}).empty());
  CHECK(rejection_between({5, 6, 64}, {4, 5, 64}, {4, 64})
        == "node 0 supports versions 5 to 6, but the cluster is at version 4: "
           "stop all nodes, and start them all with the new release");
}

TEST_CASE("a node that has missed `upgrade finish` still gets a link") {
  CHECK(check_link_versions({node_id{0}, {4, 5, 64}, {4, 64}},
                            {node_id{1}, {2, 4, 64}, {3, 64}}));
}

TEST_CASE("a node with another number of shards gets no link") {
  CHECK(rejection_between({1, 1, 32}, {1, 1, 64})
        == "node 0 has 32 shards, but node 1 has 64");
  CHECK(rejection_between({1, 1, 32}, {1, 1, 64}, {1, 64})
        == "node 0 has 32 shards, but the cluster has 64");
}

TEST_CASE_FIXTURE(three_nodes,
                  "an upgrade needs all nodes to support the new version") {
  CHECK(verdict().code == errc::none);
  programs[node_id{1}].highest = 1;
  CHECK(highest_version(programs) == 2);
  CHECK(verdict().code == errc::conflict);
  CHECK(verdict().text
        == "node 1 does not support version 2: upgrade it first");
}

TEST_CASE_FIXTURE(
  three_nodes, "an unresponsive node blocks the upgrade until it is removed") {
  programs.erase(node_id{2});
  // Node 2 has not reported its version yet.
  CHECK(verdict().code == errc::unavailable);
  down.insert(node_id{2});
  CHECK(verdict().code == errc::conflict);
  map.nodes[2].state = node_state::removed;
  CHECK(verdict().code == errc::none);
}

} // namespace version_rules_test
