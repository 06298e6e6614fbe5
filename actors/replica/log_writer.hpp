// Writes the log entries of all shards to disk.
#pragma once

#include "actors/actor_clock.hpp"
#include "actors/fatal.hpp"
#include "actors/replica/disk_stats.hpp"
#include "actors/replica/interface.hpp"
#include "actors/type_ids.hpp"
#include "storage/log_store.hpp"

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

/// Group commit: writes all jobs that wait in the mailbox in one batch, with
/// one sync. So the slower the disk, the larger the batches. The actor blocks,
/// so the node spawns it detached.
///
/// After a failed write or sync it calls `fatal` and answers nobody any more. A
/// failed fsync must not be repeated (Rebello et al., "Can Applications Recover
/// from fsync Failures?", 2020).
class log_writer_state {
public:
  static inline const char* name = "log_writer";

  log_writer_state(log_writer_actor::pointer self, storage::log_store* store,
                   std::shared_ptr<disk_stats> stats, fatal_handler fatal)
    : self_(self), store_(store), stats_(std::move(stats)),
      fatal_(std::move(fatal)) {}

  log_writer_actor::behavior_type make_behavior() {
    return {[this](const log_job& job) { queue(job); },
            [this](caf::flush_atom) { flush(); }};
  }

private:
  void queue(const log_job& job) {
    if (failed_)
      return;
    // The flush runs after all jobs that are in the mailbox now.
    if (queue_.empty())
      self_->send(self_, caf::flush_atom_v);
    queue_.push_back(job);
  }

  void flush() {
    const auto jobs = std::exchange(queue_, {});
    std::vector<log_write> batch;
    batch.reserve(jobs.size());
    std::size_t entries = 0;
    for (const auto& job : jobs) {
      batch.push_back(*job.write); // cheap: payloads are shared
      entries += job.write->entries.size();
    }
    const disk_batch timer{*stats_, self_};
    if (auto status = store_->write(batch); !status.ok())
      return fail("write", status);
    if (auto status = store_->sync(); !status.ok())
      return fail("sync", status);
    timer.written(jobs.size(), entries);
    for (const auto& job : jobs)
      self_->send(job.from, log_written{job.ticket});
  }

  void fail(const char* step, const storage::io_status& status) {
    failed_ = true;
    fatal_(std::string{"what=log_write_failed step="} + step + " error=\""
             + status.error + "\"",
           status.damaged);
  }

  log_writer_actor::pointer self_;
  storage::log_store* store_;
  std::shared_ptr<disk_stats> stats_;
  fatal_handler fatal_;
  std::vector<log_job> queue_;
  bool failed_ = false;
};

using log_writer_impl = log_writer_actor::stateful_impl<log_writer_state>;

} // namespace caucus
