// Plans which nodes hold each group, and which one leads it.
#pragma once

#include "model/cluster/cluster.hpp"

#include <map>
#include <set>
#include <vector>

namespace caucus::cluster {

/// A group, as its leader has reported it.
struct led_group {
  node_id leader{};
  std::vector<node_id> voters{};
};

/// What the planner must know besides the cluster map.
struct plan_facts {
  std::set<node_id> reachable{}; // nodes that answer now
  /// Draining nodes without clients. Their replicas may move away.
  std::set<node_id> emptied{};
  std::set<node_id> overdue{};         // see healing/absence_tracker.hpp
  std::set<node_id> low_disks{};       // they refuse new replicas
  std::map<shard_id, led_group> led{}; // only the groups that have a leader
};

/// Returns the placement rows that must change, or none.
///
/// - A shard has min(limits::replicas_wanted, active nodes) replicas. The
///   control group has 3, or 5 if the nodes and their zones allow it.
/// - A removed node leaves every row at once. A draining node never leads. It
///   leaves its rows when its clients have gone, or when it is overdue.
/// - An overdue node leaves a row only if the group has a leader and another
///   node can take its place, for limits::heals_at_a_time groups at a time.
/// - New replicas go to reachable nodes if possible.
/// - A group is spread over as many zones as possible. As far as that allows,
///   the replicas of two nodes differ by at most one. Nothing moves for these
///   two aims while an active node is away and has not been replaced.
/// - Leaders are spread over the nodes that answer.
[[nodiscard]] std::vector<placement_row>
plan_placement(const cluster_map& now, const plan_facts& facts);

/// Spreads the leaders of shards evenly: changes the first node, the leader, of
/// as few rows as possible, until the `active` nodes lead equally many rows,
/// give or take one, or no change helps. Only `active` nodes become leaders.
/// Each step moves leadership along a shortest path from a node that leads many
/// rows to one that leads few (augmenting paths, as in the maximum-flow method
/// of Edmonds and Karp).
void spread_leaders(const std::vector<std::vector<node_id>*>& rows,
                    const std::vector<node_id>& active);

} // namespace caucus::cluster
