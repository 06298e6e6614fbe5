// Decides which nodes have been away for too long.
#pragma once

#include "model/cluster/cluster.hpp"
#include "model/time.hpp"

#include <map>
#include <optional>
#include <set>

namespace caucus::cluster {

struct absence_facts {
  /// Nodes with a link to this one, which may go through a third node.
  std::set<node_id> reachable{};
  /// This node hears a leading controller, so it is on the majority's side.
  bool has_majority = false;
  mono_ms replace_after = 0; // 0: healing is paused
  std::set<node_id> low_disks{};
};

/// Every controller has one, so that a new leader need not count from 0. Time
/// counts only while this node runs and is with the majority: otherwise it may
/// itself be the one that is away.
class absence_tracker {
public:
  /// Call it every limits::control_tick.
  void observe(const cluster_map& map, const absence_facts& facts, mono_ms now);

  /// Another node finds `node` overdue. That counts only if this one has not
  /// seen `node` since its own start.
  void hear_overdue(node_id node);

  /// The node has left the map. When it joins again, its count begins anew,
  /// after limits::node_return_time for its links to come up.
  void forget(node_id node);

  /// The nodes that were away for `replace_after`, until they are back for
  /// limits::node_return_time. That short time is also all the wait if an empty
  /// node of their zone stands by. There is no wait if it has joined at their
  /// address. None while healing is paused.
  [[nodiscard]] const std::set<node_id>& overdue() const { return overdue_; }

private:
  struct record {
    mono_ms away = 0;
    mono_ms back = 0; // without a break
    bool was_seen = false;
  };

  std::map<node_id, record> records_;
  std::set<node_id> overdue_;
  std::optional<mono_ms> observed_at_;
  mono_ms replace_after_ = 0;
};

} // namespace caucus::cluster
