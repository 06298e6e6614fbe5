// Plans which nodes host each Raft group's replicas, and which node leads it.
#pragma once

#include "model/cluster/cluster.hpp"

#include <map>
#include <set>
#include <vector>

namespace caucus::cluster {

/// A Raft group's membership, as reported by its leader.
struct led_group {
  node_id leader{};
  std::vector<node_id> voters{};
};

/// The planner's inputs other than the cluster map.
struct plan_facts {
  std::set<node_id> reachable{};
  /// Draining nodes without clients. Their replicas may move away.
  std::set<node_id> emptied{};
  std::set<node_id> overdue{};         // down long enough to be replaced
  std::set<node_id> low_disks{};       // nodes that reject new replicas
  std::map<shard_id, led_group> led{}; // only the groups that have a leader
};

/// Returns the placement rows that must change. A row lists the nodes of one
/// Raft group. An overdue node is one that has been down for `replace-after`.
///
/// - A shard has min(limits::replicas_wanted, active nodes) replicas. The
///   control group has 3, or 5 if there are enough nodes and zones.
/// - A removed node loses its replicas immediately. A draining node never
///   leads, and loses its replicas once it has no clients or is overdue.
/// - An overdue node loses a replica only if the group has a leader and another
///   node can host it, for at most limits::heals_at_a_time groups at a time.
/// - New replicas go to reachable nodes if possible.
/// - Each group spans as many zones as possible. Subject to that, the nodes'
///   replica counts differ by at most one. This rebalancing pauses while an
///   active node is down and has not been replaced.
/// - Leaders are spread over the reachable nodes.
[[nodiscard]] std::vector<placement_row>
plan_placement(const cluster_map& now, const plan_facts& facts);

/// Balances shard leaders over the `active` nodes. Each row lists the nodes of
/// one shard, with the leader first. Changes as few rows as possible, until the
/// leader counts differ by at most one or no change helps. Each step moves
/// leadership along a shortest path from a node with many leaders to a node
/// with few (augmenting paths, as in the Edmonds-Karp maximum-flow algorithm).
void spread_leaders(const std::vector<std::vector<node_id>*>& rows,
                    const std::vector<node_id>& active);

} // namespace caucus::cluster
