// Tests how empty nodes bootstrap a cluster. ./dev check sim runs the same
// simulation with thousands of seeds.
#include "cluster/bootstrap/bootstrap.hpp"
#include "model/limits/cluster.hpp"
#include "tests/fixtures/simulator/sim_bootstrap.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace bootstrap_test {

using namespace caucus;
using namespace caucus::cluster;
using test::bootstrap_mutant;
using test::sim_bootstrap;

namespace {

bool finds(bootstrap_mutant mutant, const std::string& failure) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed)
    if (sim_bootstrap{seed, mutant}.run() == failure)
      return true;
  return false;
}

/// A Paxos round for bootstrapping a cluster. Three voters have promised to
/// accept the ballot of `self`, whose next step is to propose.
struct three_voters {
  static greeting make_voter(std::uint64_t directory_id) {
    return {.row = {.cluster_address = std::to_string(directory_id)},
            .vote = {directory_id, {2, 1}},
            .expected = 3};
  }

  bool proposes(mono_ms now = 0, bool has_silent_node = false) {
    const auto step = rules.end_round(self, others, has_silent_node, now);
    awaited = step.awaited;
    return self.vote.accepted == self.vote.promised;
  }

  greeting self = make_voter(1);
  std::vector<greeting> others{make_voter(2), make_voter(3)};
  bootstrap rules{
    0, [](initial_cluster& proposal) { proposal.map.cluster = cluster_id{7}; }};
  std::string awaited;
};

} // namespace

TEST_CASE(
  "nodes bootstrap one cluster in any order, with crashes and lost disks") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    CHECK(sim_bootstrap{seed, bootstrap_mutant::none}.run() == "");
  }
}

TEST_CASE("the simulator detects every mutant of the bootstrap protocol") {
  using enum bootstrap_mutant;
  for (const auto mutant : {vote_not_stored, does_not_listen, ignores_members,
                            ignores_spare_nodes, assumes_agreement}) {
    CAPTURE(mutant);
    CHECK(finds(mutant, "there are two clusters"));
  }
  CHECK(finds(id_survives_wipe, "a node has voted as its former self"));
  CHECK(finds(expects_one_less, "a cluster has too few copies"));
  CHECK(finds(waits_for_ever, "a node waits for ever"));
}

TEST_CASE_FIXTURE(three_voters,
                  "a new bootstrap proposer adopts an earlier proposal") {
  others[0].vote.accepted = {1, 9};
  others[0].vote.proposal = {{.cluster = cluster_id{5}}, {9, 2, 3}};
  REQUIRE(proposes());
  CHECK(self.vote.proposal.map.cluster == cluster_id{5});
}

TEST_CASE_FIXTURE(
  three_voters,
  "if two initial members request the same node id, one gets it") {
  others[0].wanted = others[1].wanted = node_id{0};
  REQUIRE(proposes());
  CHECK(self.vote.proposal.directory_ids
        == std::vector<std::uint64_t>{2, 1, 3});
  CHECK(self.vote.proposal.map.nodes.at(2).node == node_id{2});
}

TEST_CASE_FIXTURE(
  three_voters,
  "the highest expected node count applies, and only voters count") {
  others[0].expected = 5;
  others[1].expected = 0;
  CHECK_FALSE(proposes());
  CHECK(awaited == "a cluster, or 3 more of 5 empty nodes");
}

TEST_CASE_FIXTURE(
  three_voters,
  "an unresponsive node or a recently seen member blocks bootstrap") {
  CHECK_FALSE(proposes(0, true));
  others.push_back(make_voter(4));
  others.back().cluster = cluster_id{5};
  CHECK_FALSE(proposes());
  others.pop_back();
  CHECK_FALSE(proposes(in_ms(limits::bootstrap_member_timeout) - 1));
  CHECK(proposes(in_ms(limits::bootstrap_member_timeout)));
}

TEST_CASE_FIXTURE(three_voters, "a node that sees two clusters joins neither") {
  others[0].cluster = cluster_id{5};
  others[1].cluster = cluster_id{6};
  CHECK(rules.end_round(self, others, false, 0).action
        == bootstrap_step::kind::wait);
}

} // namespace bootstrap_test
