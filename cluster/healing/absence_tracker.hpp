// Decides which nodes are overdue, meaning that they have been down long enough
// for their shards to be re-replicated.
#pragma once

#include "model/cluster/cluster.hpp"
#include "model/time.hpp"

#include <map>
#include <optional>
#include <set>

namespace caucus::cluster {

struct absence_facts {
  /// Nodes that are connected to this node, directly or through a third node.
  std::set<node_id> reachable{};
  /// True if this node is in contact with the control group's leader, and thus
  /// on the majority side of any partition.
  bool has_majority = false;
  mono_ms replace_after = 0; // 0 pauses self-healing
  std::set<node_id> low_disks{};
};

/// Measures each node's downtime. Every node runs a tracker, so that a new
/// control group leader does not restart the count. Downtime accumulates only
/// while this node is running and in contact with the quorum; otherwise this
/// node may be the one that is partitioned.
class absence_tracker {
public:
  /// Call it every limits::control_tick.
  void observe(const cluster_map& map, const absence_facts& facts, mono_ms now);

  /// Records a peer's report that `node` has been down too long. The report is
  /// ignored if this node has reached `node` since starting.
  void record_overdue_report(node_id node);

  /// Call this when a node is dropped from the cluster map. If the node
  /// rejoins, its downtime restarts from zero, after a grace period of
  /// limits::node_return_time for its cluster links to come up.
  void forget(node_id node);

  /// The nodes that have been down for `replace_after`. A node stays in the set
  /// until it has been back for limits::node_return_time.
  ///
  /// The wait shrinks to limits::node_return_time if the node's zone has an
  /// empty spare node, and to zero if a new node has joined at the same
  /// address. The set is empty while self-healing is paused.
  [[nodiscard]] const std::set<node_id>& overdue() const { return overdue_; }

private:
  struct record {
    mono_ms away = 0;
    mono_ms back = 0; // uninterrupted time since the node became reachable
    bool was_seen = false;
  };

  std::map<node_id, record> records_;
  std::set<node_id> overdue_;
  std::optional<mono_ms> observed_at_;
  mono_ms replace_after_ = 0;
};

} // namespace caucus::cluster
