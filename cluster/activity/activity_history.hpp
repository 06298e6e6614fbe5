// Remembers what the whole cluster has done, for the curves of the admin page.
#pragma once

#include "cluster/activity/activity_sample.hpp"
#include "model/time.hpp"

#include <chrono>
#include <deque>
#include <optional>
#include <set>

namespace caucus::cluster {

/// The samples of all nodes within some time.
struct activity_point {
  unix_ms begin_ms = 0;
  std::int64_t duration_ms = 0; // the part of that time which has samples
  std::uint64_t nodes = 0;      // the fewest that sent a sample together
  std::uint64_t messages = 0;
  std::uint64_t errors = 0;
  std::vector<std::uint64_t> deliveries{}; // as in activity_sample
  std::uint64_t connections = 0;           // the most at one time
  std::uint64_t free_bytes = UINT64_MAX;   // the least of any node

  /// Estimates a quantile, such as 0.99, as Prometheus does. Returns nothing if
  /// there were no deliveries.
  [[nodiscard]] std::optional<double> delivery_ms(double quantile) const;
};

/// Keeps one point for each limits::activity_step of limits::activity_time.
class activity_history {
public:
  /// Counts the sample for the step that ends nearest to `now`. Only this
  /// node's clock matters.
  void add(const activity_sample& sample, unix_ms now);

  /// The points of the last `period`, the oldest first. Each joins the steps of
  /// `period` / limits::activity_points. A time without samples has no point.
  [[nodiscard]] std::vector<activity_point> read(std::chrono::seconds period,
                                                 unix_ms now) const;

private:
  std::deque<activity_point> steps_;
  std::set<node_id> senders_; // of the newest step
};

} // namespace caucus::cluster
