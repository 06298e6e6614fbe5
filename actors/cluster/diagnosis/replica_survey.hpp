// What all replicas that can be reached say about themselves.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "cluster/health/voters.hpp"

#include <map>

namespace caucus {

/// Measures lag in time. The first round of responses sets a target for each
/// shard: the end of its leader's log. Later rounds show who has applied it. A
/// replica applies only what is committed and synced to its own disk.
class replica_survey {
public:
  using responses = std::vector<std::pair<node_id, replica_status>>;

  /// With `probes`, the target of an idle shard is one entry beyond its log.
  explicit replica_survey(bool probes = false) : probes_(probes) {}

  /// Replaces the shard's previous round.
  void add_round(shard_id shard, const responses& round);

  /// Whether a later round may find more voters at the target.
  [[nodiscard]] bool is_pending(shard_id shard) const;

  /// Whether the shard's leader needs a probe write to reach the target. Never
  /// true while a write is pending, so probes do not pile up on a stalled disk.
  [[nodiscard]] bool needs_probe(shard_id shard) const;

  /// The status of the shard's newest leader that serves. Null: there is none.
  [[nodiscard]] const replica_status* find_leader(shard_id shard) const;

  /// The voters are those that the leader names. Without a leader, they come
  /// from the replica that has applied most.
  [[nodiscard]] cluster::group_condition
  find_group(shard_id shard, const lead_obstacles& obstacles = {}) const;

  [[nodiscard]] cluster::group_conditions
  find_groups(const lead_obstacles& obstacles = {}) const;

  /// Null: the node has no such replica, or did not answer.
  [[nodiscard]] const replica_status* find_replica(shard_id shard,
                                                   node_id node) const;

private:
  [[nodiscard]] const responses& round_of(shard_id shard) const;
  [[nodiscard]] cluster::voter_state
  find_state(shard_id shard, replica_id voter, lead_obstacle obstacle) const;

  bool probes_;
  std::map<shard_id, responses> rounds_;
  std::map<shard_id, log_index> targets_; // of shards that have had a leader
};

} // namespace caucus
