// Keeps the cluster's recent activity metrics for the charts on the admin page.
#include "cluster/activity/activity_history.hpp"

#include "model/limits/node.hpp"

#include <algorithm>
#include <numeric>

namespace caucus::cluster {

namespace {

constexpr std::int64_t activity_step_ms = in_ms(limits::activity_step);

/// Merges the fields that are aggregated in the same way across nodes and over
/// time. `part` is one node's `activity_sample`, or another chart point.
void join_activity(activity_point& point, const auto& part) {
  point.messages += part.messages;
  point.errors += part.errors;
  point.free_bytes = std::min(point.free_bytes, part.free_bytes);
  const auto buckets
    = std::min(part.deliveries.size(), limits::activity_buckets_max);
  point.deliveries.resize(std::max(point.deliveries.size(), buckets));
  for (std::size_t i = 0; i < buckets; ++i)
    point.deliveries[i] += part.deliveries[i];
}

} // namespace

std::optional<double> activity_point::delivery_ms(double quantile) const {
  const auto total
    = std::accumulate(deliveries.begin(), deliveries.end(), std::uint64_t{0});
  auto rank = quantile * static_cast<double>(total);
  double lower = 0;
  double upper = 1;
  for (const auto bucket : deliveries) {
    const auto count = static_cast<double>(bucket);
    if (bucket > 0 && rank <= count)
      return lower + (upper - lower) * rank / count;
    rank -= count;
    lower = upper;
    upper *= 2;
  }
  return std::nullopt;
}

void activity_history::add(const activity_sample& sample, unix_ms now) {
  const auto begin
    = (now - activity_step_ms / 2) / activity_step_ms * activity_step_ms;
  if (steps_.empty() || steps_.back().begin_ms != begin) {
    while (!steps_.empty() && steps_.back().begin_ms >= begin)
      steps_.pop_back(); // the clock was set back
    steps_.push_back({begin, activity_step_ms});
    senders_.clear();
    while (steps_.front().begin_ms <= begin - in_ms(limits::activity_time))
      steps_.pop_front();
  }
  auto& step = steps_.back();
  join_activity(step, sample);
  // Count a node's connections once per time step: a delayed sample may arrive
  // together with the next sample.
  if (senders_.insert(sample.node).second)
    step.connections += sample.connections;
  step.nodes = senders_.size();
}

std::vector<activity_point> activity_history::read(std::chrono::seconds period,
                                                   unix_ms now) const {
  const auto width = in_ms(period) / limits::activity_points;
  const auto newest = now - activity_step_ms - in_ms(limits::activity_delay);
  std::vector<activity_point> points;
  for (const auto& step : steps_) {
    const auto begin = step.begin_ms / width * width;
    if (begin < now - in_ms(period) || step.begin_ms > newest)
      continue;
    if (points.empty() || points.back().begin_ms != begin)
      points.push_back({.begin_ms = begin, .nodes = step.nodes});
    auto& point = points.back();
    join_activity(point, step);
    point.duration_ms += step.duration_ms;
    point.nodes = std::min(point.nodes, step.nodes);
    point.connections = std::max(point.connections, step.connections);
  }
  return points;
}

} // namespace caucus::cluster
