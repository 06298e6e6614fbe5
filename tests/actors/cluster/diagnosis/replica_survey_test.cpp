// Tests which replicas count as up to date.
#include "actors/cluster/diagnosis/replica_survey.hpp"

#include <doctest/doctest.h>

namespace replica_survey_test {

using namespace caucus;
using cluster::voter_state;

const shard_id shard{5};

/// Returns the status responses of all replicas. Node 0 leads, its Raft log
/// ends at `last`, and node i has applied up to `applied[i]`.
replica_survey::responses
make_round(std::uint64_t last, const std::vector<std::uint64_t>& applied) {
  replica_status status;
  status.shard = shard;
  for (const auto node : {node_id{0}, node_id{1}, node_id{2}})
    status.members.push_back({make_replica_id(node, 1), true});
  status.leader = status.members[0].id;
  status.last = log_index{last};
  replica_survey::responses round;
  for (std::size_t i = 0; i < applied.size(); ++i) {
    status.self = status.members[i].id;
    status.serves = i == 0;
    status.commit = status.applied = log_index{applied[i]};
    round.emplace_back(node_of(status.self), status);
  }
  return round;
}

TEST_CASE("a follower's lag is measured in time, not in entries") {
  replica_survey survey;
  survey.add_round(shard, make_round(10, {10, 10, 9}));
  CHECK(survey.is_pending(shard));
  CHECK(survey.find_group(shard).voters[2].state == voter_state::behind);
  survey.add_round(shard, make_round(5000, {4990, 4000, 10}));
  CHECK_FALSE(survey.is_pending(shard));
  CHECK(survey.find_group(shard).count_spare() == 1);
}

TEST_CASE(
  "an idle shard is healthy, and a survey does not wait for a dead node") {
  replica_survey survey;
  survey.add_round(shard, make_round(10, {10, 10}));
  CHECK_FALSE(survey.is_pending(shard));
  CHECK_FALSE(survey.needs_probe(shard));
  CHECK(survey.find_group(shard).count_spare() == 0);
}

TEST_CASE("a probe is written once, and each voter must apply it") {
  replica_survey survey{true};
  const lead_obstacles slow{{node_id{2}, lead_obstacle::slow_disk}};
  survey.add_round(shard, make_round(10, {10, 10, 10}));
  CHECK(survey.needs_probe(shard));
  survey.add_round(shard, make_round(11, {10, 10, 10}));
  CHECK_FALSE(survey.needs_probe(shard));
  CHECK(survey.find_group(shard).is_stalled);
  survey.add_round(shard, make_round(11, {11, 11, 10}));
  CHECK(survey.find_group(shard).count_spare() == 0);
  CHECK(survey.find_group(shard, slow).voters[2].waits_for_disk);
  survey.add_round(shard, make_round(11, {11, 11, 11}));
  CHECK(survey.find_group(shard).count_spare() == 1);
  CHECK_FALSE(survey.find_group(shard, slow).voters[2].waits_for_disk);
}

TEST_CASE("entries that a new leader has dropped do not look like a stall") {
  replica_survey survey;
  survey.add_round(shard, make_round(14, {10, 10, 10}));
  survey.add_round(shard, make_round(11, {11, 11, 11}));
  CHECK_FALSE(survey.is_pending(shard));
}

TEST_CASE("the replica of a node that is shutting down does not count") {
  replica_survey survey;
  survey.add_round(shard, make_round(10, {10, 10, 10}));
  const lead_obstacles stopping{{node_id{2}, lead_obstacle::stopping}};
  CHECK(survey.find_group(shard, stopping).count_spare() == 0);
}

} // namespace replica_survey_test
