// Stores the time series for the admin page's activity charts.
#pragma once

#include "actors/services/services.hpp"
#include "cluster/activity/activity_history.hpp"

#include <mutex>
#include <string>

namespace caucus::node {

/// This node's cumulative activity counters since startup.
[[nodiscard]] cluster::activity_sample
read_activity_totals(const node_services& services, std::uint64_t connections);

/// Thread safe. Does not depend on actors, so it works without a quorum.
class activity_board {
public:
  void add(const cluster::activity_sample& sample, unix_ms now);

  /// The points of the last `period`, the oldest first.
  [[nodiscard]] std::vector<cluster::activity_point>
  read(std::chrono::seconds period, unix_ms now) const;

private:
  mutable std::mutex mutex_;
  cluster::activity_history history_; // guarded by mutex_
};

} // namespace caucus::node
