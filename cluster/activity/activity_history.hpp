// Keeps the cluster's recent activity metrics for the charts on the admin page.
#pragma once

#include "cluster/activity/activity_sample.hpp"
#include "model/time.hpp"

#include <chrono>
#include <deque>
#include <optional>
#include <set>

namespace caucus::cluster {

/// One chart point: the samples of all nodes, aggregated over a time interval.
struct activity_point {
  unix_ms begin_ms = 0;
  std::int64_t duration_ms = 0; // time covered by samples
  std::uint64_t nodes = 0;      // fewest reporting nodes in any time step
  std::uint64_t messages = 0;
  std::uint64_t errors = 0;
  std::vector<std::uint64_t> deliveries{}; // latency histogram
  std::uint64_t connections = 0;           // peak, summed over all nodes
  std::uint64_t free_bytes = UINT64_MAX;   // minimum over all nodes

  /// Estimates a delivery latency quantile, such as 0.99, by linear
  /// interpolation like Prometheus. Returns nullopt if there were no
  /// deliveries.
  [[nodiscard]] std::optional<double> delivery_ms(double quantile) const;
};

/// Keeps one chart point for each time step (limits::activity_step), and drops
/// points older than limits::activity_time.
class activity_history {
public:
  /// Adds the sample to the time step that ends nearest to `now`. Only the
  /// local clock is used, so clock skew between nodes does not matter.
  void add(const activity_sample& sample, unix_ms now);

  /// Returns the points of the last `period`, oldest first. Each point
  /// aggregates an interval of `period` / limits::activity_points. Intervals
  /// without samples are omitted.
  [[nodiscard]] std::vector<activity_point> read(std::chrono::seconds period,
                                                 unix_ms now) const;

private:
  std::deque<activity_point> steps_;
  std::set<node_id> senders_; // nodes that reported in the newest step
};

} // namespace caucus::cluster
