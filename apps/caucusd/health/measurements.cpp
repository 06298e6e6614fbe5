// Reads the counters and gauges that a node's own health checks evaluate.
#include "apps/caucusd/health/measurements.hpp"

#include "model/limits/health.hpp"
#include "support/invariant.hpp"

namespace caucus::node {

namespace {

/// Counts the slow requests in a histogram of milliseconds.
cluster::request_counts count_slow(const power_histogram& durations) {
  constexpr auto slow = static_cast<std::uint64_t>(in_ms(limits::slow_request));
  cluster::request_counts counts;
  for (std::size_t i = 0; i < power_histogram::bucket_count; ++i) {
    const auto count = durations.bucket(i);
    counts.total += count;
    counts.bad += power_histogram::upper_bound(i) / 2 >= slow ? count : 0;
  }
  return counts;
}

void add_requests(cluster::node_measurements& measured,
                  const node_metrics& metrics) {
  for (const auto& row : metrics.commands.rows()) {
    const auto total = row.duration_us.count();
    if (total == 0)
      continue;
    measured.errors[std::string{row.name}] = {total, row.failed_by_server};
    measured.overload_rejections.total += total;
    if (row.name == frame::msg_send::declared.name)
      measured.slow_sends = {total, row.slow_by_server};
    if (row.name == frame::msg_search::declared.name)
      measured.incomplete_searches = {total, metrics.incomplete_searches};
  }
  measured.overload_rejections.bad = metrics.frames.sends_rejected;
  measured.slow_deliveries = count_slow(metrics.frames.delay_ms);
  measured.errors["login"] = {metrics.logins, metrics.login_errors};
  const auto& files = metrics.transferred;
  for (const auto& [name, counts] : {std::pair{"upload", &files.uploads},
                                     std::pair{"download", &files.downloads}}) {
    const std::uint64_t failed = counts->failed;
    measured.errors[name] = {counts->succeeded + failed, failed};
  }
}

} // namespace

cluster::node_measurements add_measurements(cluster::node_measurements measured,
                                            const node_services& services,
                                            mono_ms now) {
  const auto& status = services.status;
  add_requests(measured, services.metrics);
  // Below --min-free, the check `disk_full` takes over.
  measured.is_disk_nearly_full
    = !status.has_space_for_uploads
      && status.space_level == disk_space_level::enough;
  measured.is_link_relayed = now < status.relayed_until;
  measured.is_purge_pending = services.metrics.maintenance.purges_pending > 0;
  measured.is_upgrade_pending
    = services.settings.cluster_version() < services.settings.program.highest;
  measured.has_broken_invariant = count_broken_invariants() > 0;
  measured.webhooks_caught_up_ms = services.metrics.webhooks.caught_up_ms;
  if (const auto backups = status.backups.get();
      !backups.is_on
      || services.actors.leaders.server(control_shard) != services.actors.node)
    measured.last_backup_ms.reset();
  else if (backups.last_ms != 0)
    measured.last_backup_ms = backups.last_ms;
  return measured;
}

} // namespace caucus::node
