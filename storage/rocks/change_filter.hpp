// Tells without a read from disk that a conversation has not changed.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"

#include <atomic>
#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

namespace caucus::storage {

/// For one shard: by the hash of a name, the last log entry that wrote rows of
/// it. As a Bloom filter, it errs only towards "changed". Any thread may read,
/// and one at a time may write.
class change_filter {
public:
  /// Call this and the next before readers see `index` as applied.
  void note_change(std::string_view name, log_index index) noexcept {
    slots_[slot_of(name)].store(index, std::memory_order_release);
  }

  /// The tables have entries up to `index` that this process has not applied.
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

  /// Not `stable_hash`, which has chosen the shard.
  static std::size_t slot_of(std::string_view name) noexcept {
    return std::hash<std::string_view>{}(name) % limits::change_filter_slots;
  }

  slot_list slots_ = slot_list(limits::change_filter_slots);
  std::atomic<log_index> unknown_through_{};
};

} // namespace caucus::storage
