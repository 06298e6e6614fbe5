// Evaluates the status responses of all reachable replicas.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "cluster/health/voters.hpp"

#include <map>

namespace caucus {

/// Checks which replicas catch up with their leader. The first polling round
/// sets a target for each shard: the last index in its leader's log. Later
/// rounds show which replicas have applied it. A replica applies only entries
/// that are committed and synced to its own disk.
class replica_survey {
public:
  using responses = std::vector<std::pair<node_id, replica_status>>;

  /// With `probes`, an idle shard must commit one new Raft log entry as a test
  /// write before it counts as caught up.
  explicit replica_survey(bool probes = false) : probes_(probes) {}

  /// Records the latest status responses for a shard, replacing earlier ones.
  void add_round(shard_id shard, const responses& round);

  /// Whether to poll again, because more voters may yet catch up with the
  /// leader.
  [[nodiscard]] bool is_pending(shard_id shard) const;

  /// Whether the shard's leader should commit a test write (a probe) to prove
  /// that replication works. Never true while a write is pending, so probes do
  /// not pile up on a stalled disk.
  [[nodiscard]] bool needs_probe(shard_id shard) const;

  /// Returns the status of the serving leader with the highest term, or null.
  [[nodiscard]] const replica_status* find_leader(shard_id shard) const;

  /// Returns a Raft group's health. The list of voters comes from the leader,
  /// or otherwise from the replica with the highest applied index.
  [[nodiscard]] cluster::group_condition
  find_group(shard_id shard, const lead_obstacles& obstacles = {}) const;

  [[nodiscard]] cluster::group_conditions
  find_groups(const lead_obstacles& obstacles = {}) const;

  /// Returns null if the node has no such replica, or did not respond.
  [[nodiscard]] const replica_status* find_replica(shard_id shard,
                                                   node_id node) const;

private:
  [[nodiscard]] const responses& round_of(shard_id shard) const;
  [[nodiscard]] cluster::voter_state
  find_state(shard_id shard, replica_id voter, lead_obstacle obstacle) const;

  bool probes_;
  std::map<shard_id, responses> rounds_;
  // The Raft log index that each shard's replicas must apply to count as caught
  // up. Set once the shard's leader has responded.
  std::map<shard_id, log_index> targets_;
};

} // namespace caucus
