// Stores the time series for the admin page's activity charts.
#include "apps/caucusd/metrics/activity_board.hpp"

#include "model/limits/node.hpp"

namespace caucus::node {

static_assert(power_histogram::bucket_count <= limits::activity_buckets_max);

cluster::activity_sample read_activity_totals(const node_services& services,
                                              std::uint64_t connections) {
  cluster::activity_sample totals;
  totals.node = services.actors.node;
  totals.messages = services.metrics.frames.messages_stored;
  totals.errors = services.metrics.commands.server_errors();
  for (std::size_t i = 0; i < power_histogram::bucket_count; ++i)
    totals.deliveries.push_back(services.metrics.frames.delivery_ms.bucket(i));
  totals.connections = connections;
  totals.free_bytes = services.metrics.disk_free_bytes;
  return totals;
}

void activity_board::add(const cluster::activity_sample& sample, unix_ms now) {
  const std::lock_guard guard{mutex_};
  history_.add(sample, now);
}

std::vector<cluster::activity_point>
activity_board::read(std::chrono::seconds period, unix_ms now) const {
  const std::lock_guard guard{mutex_};
  return history_.read(period, now);
}

} // namespace caucus::node
