// Detects unchanged conversations without reading from disk.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"

#include <atomic>
#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

namespace caucus::storage {

/// Maps the hash of a conversation or user id to the last Raft log index that
/// changed its rows in one shard. Like a Bloom filter, it has false positives
/// but no false negatives. Any thread may read; one thread at a time may write.
class change_filter {
public:
  /// Call this and `note_unknown_changes` before readers see `index` as
  /// applied.
  void note_change(std::string_view name, log_index index) noexcept {
    slots_[slot_of(name)].store(index, std::memory_order_release);
  }

  /// Treats everything as changed up to `index`. Used at startup and after a
  /// snapshot install, when the individual changes are unknown.
  void note_unknown_changes(log_index index) noexcept {
    unknown_through_ = index;
  }

  [[nodiscard]] bool may_have_changed(std::string_view name,
                                      log_index after) const noexcept {
    return unknown_through_.load() > after
           || slots_[slot_of(name)].load() > after;
  }

private:
  using slot_list = std::vector<std::atomic<log_index>>;

  /// Does not use `stable_hash`: that hash assigns ids to shards, so its values
  /// are unevenly distributed among the ids of one shard.
  static std::size_t slot_of(std::string_view name) noexcept {
    return std::hash<std::string_view>{}(name) % limits::change_filter_slots;
  }

  slot_list slots_ = slot_list(limits::change_filter_slots);
  std::atomic<log_index> unknown_through_{};
};

} // namespace caucus::storage
