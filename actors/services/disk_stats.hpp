// Statistics of a thread that writes to disk, for /metrics and disk_guard.
#pragma once

#include "actors/runtime/actor_clock.hpp"
#include "actors/services/power_histogram.hpp"

#include <caf/actor_clock.hpp>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus {

/// One per disk thread; lives as long as the node.
struct disk_stats {
  power_histogram jobs_per_batch;
  power_histogram entries_per_batch;
  /// Microseconds for writing one batch; for the log writer, with the sync.
  power_histogram batch_us;
  /// When the current batch began, on the actor clock. 0 while idle.
  std::atomic<std::int64_t> busy_since_ms{0};
  /// Log writer only: how long the last sync took, and when it ended.
  std::atomic<std::int64_t> sync_us{0};
  std::atomic<mono_ms> synced_at{0};

  void merge_histograms(const disk_stats& other) noexcept {
    jobs_per_batch.merge(other.jobs_per_batch);
    entries_per_batch.merge(other.entries_per_batch);
    batch_us.merge(other.batch_us);
  }
};

/// Times one write batch, which counts as in flight while this object exists.
template <class Self>
class disk_batch {
public:
  /// Reads the clock of the actor `self`.
  disk_batch(disk_stats& stats, Self* self)
    : stats_(stats), self_(self), begin_(self->clock().now()) {
    stats_.busy_since_ms.store(mono_now(self), std::memory_order_relaxed);
  }
  ~disk_batch() { stats_.busy_since_ms.store(0, std::memory_order_relaxed); }
  disk_batch(const disk_batch&) = delete;
  disk_batch& operator=(const disk_batch&) = delete;

  /// Counts the batch, which is on disk now.
  void written(std::size_t jobs, std::size_t entries) const {
    using std::chrono::microseconds;
    const auto span
      = std::chrono::duration_cast<microseconds>(self_->clock().now() - begin_);
    stats_.batch_us.add(static_cast<std::uint64_t>(span.count()));
    stats_.jobs_per_batch.add(jobs);
    stats_.entries_per_batch.add(entries);
  }

private:
  disk_stats& stats_;
  Self* self_;
  caf::actor_clock::time_point begin_;
};

} // namespace caucus
