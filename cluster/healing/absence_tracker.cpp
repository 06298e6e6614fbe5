// Decides which nodes are overdue, meaning that they have been down long enough
// for their shards to be re-replicated.
#include "cluster/healing/absence_tracker.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

/// Whether a new node has replaced this node at its address. The old node must
/// also be unreachable, because restarted pods may swap addresses.
bool has_lost_its_disk(const node_row& row, const cluster_map& map,
                       const std::set<node_id>& reachable) {
  return row.is_superseded && !reachable.contains(row.node)
         && std::ranges::any_of(map.nodes, [&](const node_row& other) {
              return other.cluster_address == row.cluster_address
                     && reachable.contains(other.node);
            });
}

bool has_spare(const node_row& row, const cluster_map& map,
               const absence_facts& facts) {
  const auto has_shards = [&map](node_id node) {
    return std::ranges::any_of(map.placement, [node](const auto& group) {
      return group.shard != control_shard
             && std::ranges::count(group.nodes, node) > 0;
    });
  };
  return std::ranges::any_of(map.nodes, [&](const node_row& other) {
    return other.state == node_state::active && other.zone == row.zone
           && facts.reachable.contains(other.node)
           && !facts.low_disks.contains(other.node) && !has_shards(other.node);
  });
}

} // namespace

void absence_tracker::observe(const cluster_map& map,
                              const absence_facts& facts, mono_ms now) {
  // Cap the elapsed time: a longer gap means that this process was paused.
  const auto passed = std::clamp<mono_ms>(now - observed_at_.value_or(now), 0,
                                          in_ms(limits::control_interval));
  observed_at_ = now;
  replace_after_ = facts.replace_after;
  const auto return_time
    = std::min<mono_ms>(replace_after_, in_ms(limits::node_return_time));
  overdue_.clear();
  for (const auto& row : map.nodes) {
    if (row.state == node_state::removed)
      continue;
    auto& known = records_[row.node];
    if (facts.reachable.contains(row.node)) {
      known.was_seen = true;
      known.back += passed;
      if (known.back >= return_time)
        known.away = 0;
    } else {
      known.back = 0;
      known.away += facts.has_majority ? passed : 0;
      if (known.away >= return_time && has_spare(row, map, facts))
        known.away = std::max(known.away, replace_after_);
    }
    if (replace_after_ != 0
        && (known.away >= replace_after_
            || has_lost_its_disk(row, map, facts.reachable)))
      overdue_.insert(row.node);
  }
}

void absence_tracker::forget(node_id node) {
  records_[node] = {.away = -in_ms(limits::node_return_time), .was_seen = true};
  overdue_.erase(node);
}

void absence_tracker::record_overdue_report(node_id node) {
  if (const auto i = records_.find(node);
      i != records_.end() && !i->second.was_seen)
    i->second.away = std::max(i->second.away, replace_after_);
}

} // namespace caucus::cluster
