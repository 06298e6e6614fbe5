// What all replicas that can be reached say about themselves, at one moment.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "cluster/health/voters.hpp"

#include <map>
#include <set>

namespace caucus {

class replica_survey {
public:
  void add(node_id node, const replica_status& status);

  /// The status of the shard's newest leader that serves. Null: there is none.
  [[nodiscard]] const replica_status* find_leader(shard_id shard) const;

  /// The voters are those that the leader names. Without a leader, they come
  /// from the replica that has applied most.
  [[nodiscard]] cluster::group_condition
  find_group(shard_id shard, const std::set<node_id>& low_disks = {}) const;

  [[nodiscard]] cluster::group_conditions
  find_groups(const std::set<node_id>& low_disks = {}) const;

  /// Null: the node has no such replica, or did not answer.
  [[nodiscard]] const replica_status* find_replica(shard_id shard,
                                                   node_id node) const;

private:
  std::map<std::pair<shard_id, node_id>, replica_status> replicas_;
  std::map<shard_id, replica_status> leaders_;
  std::map<shard_id, replica_status> most_applied_;
};

} // namespace caucus
