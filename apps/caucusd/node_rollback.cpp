// Persists and reports the state of the rollback detector, which finds data
// directories that were reverted to an earlier state.
#include "apps/caucusd/log.hpp"
#include "apps/caucusd/node.hpp"
#include "model/limits.hpp"
#include "support/stop_with.hpp"
#include "support/thread_name.hpp"

#include <spdlog/spdlog.h>

#include <condition_variable>
#include <mutex>

namespace caucus::node {

/// Periodically saves the state used to detect reverted disks. Runs on its own
/// thread, so that traffic between nodes never waits for a stalled disk. Exits
/// with a final save on `stop`, or once this node is permanently quarantined.
void node::write_disk_reports(std::stop_token stop) {
  name_this_thread("disk_reports");
  auto& status = services_->status;
  std::mutex mutex;
  std::unique_lock lock{mutex};
  std::condition_variable_any timer;
  cluster::disk_report saved;
  for (bool is_last = false; !is_last;) {
    timer.wait_for(lock, stop, limits::disk_report_interval,
                   [] { return false; });
    is_last = stop.stop_requested() || status.rollback.is_quarantined();
    auto report = status.rollback.report();
    if (!is_last
        && (report == saved
            || status.space_level == disk_space_level::exhausted))
      continue;
    saved = std::move(report);
    if (const auto written = save_disk_report(db_->node(), saved, is_last);
        !written)
      die("msg=disk_report_not_saved error=\"" + written.error() + '"', false);
  }
  if (saved.quarantine == cluster::quarantine_cause::none)
    return;
  const auto problem
    = cluster::describe_quarantine(saved.own.node, saved.quarantine);
  status.problems.set("quarantine", problem);
  spdlog::error("msg=quarantined reason=\"{}; {}\"", problem.text,
                problem.advice);
}

} // namespace caucus::node
