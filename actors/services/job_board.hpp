// What a node's job runner and purger publish for other threads.
#pragma once

#include "actors/messages/cluster_messages.hpp"

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <utility>

namespace caucus {

/// Reports and /metrics read it, so that they never wait for the disk. Thread
/// safe.
class job_board {
public:
  [[nodiscard]] node_jobs get() const {
    std::lock_guard lock{mutex_};
    return seen_;
  }

  void put(std::vector<job_brief> jobs,
           std::vector<storage::purge_state> purges) {
    std::lock_guard lock{mutex_};
    seen_.jobs = std::move(jobs);
    seen_.purges = std::move(purges);
  }

  void set_problem(std::string problem) {
    std::lock_guard lock{mutex_};
    seen_.problem = std::move(problem);
  }

  void set_file_problem(std::string problem) {
    std::lock_guard lock{mutex_};
    seen_.file_problem = std::move(problem);
  }

  /// Purges of this node's files that have ended, and that have failed.
  std::atomic<std::uint64_t> purges_done{0};
  std::atomic<std::uint64_t> purges_failed{0};
  /// Files that the collector has finished, and deletes that the store refused.
  std::atomic<std::uint64_t> files_collected{0};
  std::atomic<std::uint64_t> file_deletes_failed{0};
  /// When the node last knew that all its parts belong to uploads that still
  /// exist. `no_parts`: it has none.
  static constexpr mono_ms no_parts = INT64_MAX;
  std::atomic<mono_ms> parts_checked_at{no_parts};

private:
  mutable std::mutex mutex_;
  node_jobs seen_; // guarded by mutex_
};

} // namespace caucus
