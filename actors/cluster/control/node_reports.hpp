// Derives the state of the shards from the nodes' status reports.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "cluster/placement_planner.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace caucus {

/// The newest status report of each node that can be reached.
using node_reports = std::map<node_id, node_report>;

[[nodiscard]] inline const replica_brief* replica_in(const node_report& report,
                                                     shard_id shard) {
  const auto i
    = std::ranges::find(report.replicas, shard, &replica_brief::shard);
  return i == report.replicas.end() ? nullptr : &*i;
}

[[nodiscard]] inline bool is_led(shard_id shard, const node_reports& reports) {
  return std::ranges::any_of(reports, [shard](const auto& one) {
    const auto* replica = replica_in(one.second, shard);
    return replica != nullptr && replica->leads;
  });
}

/// Returns the Raft groups that have a leader. If two nodes claim leadership,
/// the higher commit index wins.
[[nodiscard]] inline std::map<shard_id, cluster::led_group>
led_groups(const node_reports& reports) {
  std::map<shard_id, cluster::led_group> found;
  std::map<shard_id, log_index> commits;
  for (const auto& [node, report] : reports)
    for (const auto& replica : report.replicas)
      if (replica.leads && replica.shard.value() < limits::raft_group_count
          && replica.commit >= commits[replica.shard]) {
        commits[replica.shard] = replica.commit;
        found[replica.shard] = {node, replica.voters};
      }
  return found;
}

/// Returns the background jobs in progress on shard leaders, ordered by shard.
[[nodiscard]] inline std::vector<job_brief>
jobs_of_leaders(const node_reports& reports) {
  std::vector<job_brief> found;
  for (const auto& [node, report] : reports)
    for (const auto& job : report.jobs)
      if (const auto* replica = replica_in(report, job.shard);
          replica != nullptr && replica->leads)
        found.push_back(job);
  std::ranges::stable_sort(found, {}, &job_brief::shard);
  return found;
}

/// Whether any node that should host this shard, according to `row`, reports
/// that it has no replica of the shard.
[[nodiscard]] inline bool lacks_replica(const placement_row& row,
                                        const node_reports& reports) {
  return std::ranges::any_of(row.nodes, [&](node_id node) {
    const auto i = reports.find(node);
    return i != reports.end() && replica_in(i->second, row.shard) == nullptr;
  });
}

/// Counts the Raft groups whose replicas do not match the cluster map.
[[nodiscard]] inline std::uint16_t unsettled(const cluster_map& map,
                                             const node_reports& reports) {
  std::vector<bool> settled(limits::raft_group_count);
  for (const auto& [node, report] : reports)
    for (const auto& replica : report.replicas)
      if (replica.leads && replica.settled
          && replica.shard.value() < settled.size())
        settled[replica.shard.value()] = true;
  // A leader's status report may be based on an older cluster map, so also
  // check that the assigned nodes report a replica.
  for (const auto& row : map.placement)
    if (row.shard.value() < settled.size() && lacks_replica(row, reports))
      settled[row.shard.value()] = false;
  return static_cast<std::uint16_t>(
    std::count(settled.begin(), settled.end(), false));
}

/// Tracks each node's replication lag: the committed Raft log entries that its
/// replicas have not applied. Nodes report at different times, so a replica is
/// compared with the commit index in its leader's previous report. A replica
/// that keeps up therefore shows no lag at any write rate. Real lag appears one
/// limits::control_interval late. Not thread safe.
class lag_table {
public:
  /// Records a node's status report. Nodes may report in any order.
  void heard(const node_report& report, mono_ms now) {
    // Nodes send extra status reports when connectivity or the cluster map
    // changes. Those are too close together to serve as a baseline for lag.
    constexpr auto apart = in_ms(limits::control_interval / 2);
    std::uint64_t lag = 0;
    for (const auto& replica : report.replicas) {
      if (replica.shard.value() >= groups_.size())
        continue;
      auto& group = groups_[replica.shard.value()];
      if (replica.leads
          && (group.last_at == 0 || now - group.last_at >= apart)) {
        group.before = group.last;
        // A new leader may report a lower commit index at first.
        group.last = std::max(group.last, replica.commit);
        group.last_at = now;
      }
      lag += std::max(group.before, replica.applied).value()
             - replica.applied.value();
    }
    lags_[report.node] = lag;
  }

  /// Returns the total replication lag of the node's replicas at its last
  /// status report, in Raft log entries.
  [[nodiscard]] std::uint64_t of(node_id node) const {
    const auto i = lags_.find(node);
    return i == lags_.end() ? 0 : i->second;
  }

private:
  struct group {
    log_index before{}; // commit index in the report before `last`
    log_index last{};
    mono_ms last_at = 0;
  };

  std::array<group, limits::raft_group_count> groups_{};
  std::map<node_id, std::uint64_t> lags_;
};

} // namespace caucus
