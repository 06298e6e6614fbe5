// Tracks each shard's applied Raft log index, and which copy (generation) of
// its tables is current. The `*_store` classes share this object.
#pragma once

#include "model/limits.hpp"
#include "storage/format/keys.hpp"
#include "storage/rocks/block_list_cache.hpp"
#include "storage/rocks/change_filter.hpp"
#include "storage/rocks/change_tracker.hpp"
#include "storage/rocks/log_store.hpp"
#include "storage/rocks/membership_log.hpp"
#include "storage/rocks/rocks_handles.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

namespace caucus::storage {

/// Tables of a received Raft snapshot that are not in use yet.
struct staged_tables {
  data_generation generation;
  snapshot_meta meta;
  bool is_complete = false; // all rows have arrived
  /// Received chunks that have not been written yet, and their total size.
  std::vector<std::string> buffered{};
  std::size_t buffered_bytes = 0;
};

/// One mutex per applier thread. An applier locks only its own part, and may
/// then change only the entries of its own shards. `lock` excludes all
/// appliers. With `std::shared_mutex`, overlapping appliers would starve the
/// log writer.
class shard_table_mutex {
public:
  [[nodiscard]] std::mutex& part(std::size_t applier) {
    return parts_.at(applier);
  }

  void lock() {
    for (auto& one : parts_)
      one.lock();
  }

  void unlock() {
    for (auto& one : parts_)
      one.unlock();
  }

private:
  std::array<std::mutex, limits::appliers_max> parts_;
};

/// Readers need no lock. To change a shard's state row, hold `mutex` from
/// reading the state until after calling `set`. `state_writer::apply` always
/// does so, as does the log store when it installs a snapshot or drops a
/// replica.
class shard_table {
public:
  /// Reads every shard's state row. Call it once, before all other functions.
  io_status load(const rocks_handles& handles);

  [[nodiscard]] change_tracker& tracker() noexcept { return tracker_; }
  [[nodiscard]] change_filter& filter(shard_id shard) noexcept {
    return filters_[shard.value()];
  }
  [[nodiscard]] membership_log& memberships(shard_id shard) noexcept {
    return memberships_[shard.value()];
  }
  [[nodiscard]] block_list_cache& blocks(shard_id shard) noexcept {
    return blocks_[shard.value()];
  }

  // -- lock-free functions, callable from any thread --------------------------

  [[nodiscard]] log_index applied(shard_id shard) const noexcept {
    return log_index{applied_[shard.value()].load(std::memory_order_acquire)};
  }

  /// The shard's deterministic clock (`log_clock`) in seconds, or 0 if no Raft
  /// log entry was applied since startup.
  [[nodiscard]] std::uint32_t log_seconds(shard_id shard) const noexcept {
    return log_seconds_[shard.value()].load(std::memory_order_relaxed);
  }
  void set_log_seconds(shard_id shard, std::uint32_t now) noexcept {
    log_seconds_[shard.value()].store(now, std::memory_order_relaxed);
  }

  /// Returns `f(keys)` for the shard's current tables. Retries if a snapshot
  /// was installed during the call, because the old tables may have been
  /// deleted.
  template <class F>
  auto stable(shard_id shard, F f) const {
    const auto& now = generation_[shard.value()];
    for (;;) {
      auto generation = now.load(std::memory_order_acquire);
      auto result = f(data_keys{shard, data_generation{generation}});
      if (now.load(std::memory_order_acquire) == generation)
        return result;
    }
  }

  // -- functions that require the mutex ---------------------------------------

  [[nodiscard]] shard_table_mutex& mutex() noexcept { return mutex_; }

  [[nodiscard]] const shard_state& state(shard_id shard) const {
    return states_[shard.value()];
  }

  /// Call it when `state` was written to the database.
  void set(shard_id shard, shard_state state);

  /// Call it when the shard and all its tables were deleted.
  void dropped(shard_id shard);
  /// How many times this node has deleted its replica of the shard since
  /// startup.
  [[nodiscard]] std::uint64_t drops(shard_id shard) const {
    return drops_[shard.value()];
  }

  /// Incremented by each snapshot install or replica drop, which invalidates
  /// the state machine's caches.
  [[nodiscard]] std::uint64_t replacements() const noexcept {
    return replacements_;
  }

  // -- incoming snapshots and obsolete tables ---------------------------------
  // The caller must hold `mutex()` for the following functions.

  /// Starts to receive a Raft snapshot. Its rows get an unused key prefix
  /// (generation), which separates them from the current tables.
  void begin_staging(shard_id shard, const snapshot_meta& meta);
  /// Discards an incoming Raft snapshot, complete or not. Its tables are queued
  /// for deletion (see `take_outdated`).
  void give_up_staging(shard_id shard);
  /// The snapshot that is being received or waits to be installed. Null if
  /// there is none.
  [[nodiscard]] staged_tables* staged(shard_id shard);
  /// Call this after writing the `shard_state` that makes a received snapshot's
  /// tables current.
  void installed(shard_id shard);

  /// Queues an obsolete copy (generation) of the shard's tables for deletion.
  void outdate(shard_id shard, data_generation generation);
  [[nodiscard]] std::vector<std::pair<shard_id, data_generation>>
  take_outdated();

private:
  change_tracker tracker_;
  std::array<change_filter, limits::raft_group_count> filters_;
  std::array<membership_log, limits::raft_group_count> memberships_;
  std::array<block_list_cache, limits::raft_group_count> blocks_;
  shard_table_mutex mutex_;
  std::array<shard_state, limits::raft_group_count> states_;
  std::array<std::uint32_t, limits::raft_group_count> newest_generation_{};
  std::uint64_t replacements_ = 0;
  std::array<std::uint64_t, limits::raft_group_count> drops_{};
  std::map<shard_id, staged_tables> staged_;
  std::vector<std::pair<shard_id, data_generation>> outdated_;
  // Copies of `states_` for readers without the lock:
  std::array<std::atomic<std::uint64_t>, limits::raft_group_count> applied_{};
  std::array<std::atomic<std::uint32_t>, limits::raft_group_count>
    generation_{};
  std::array<std::atomic<std::uint32_t>, limits::raft_group_count>
    log_seconds_{};
};

} // namespace caucus::storage
