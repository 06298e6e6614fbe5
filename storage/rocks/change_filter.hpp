// Detects unchanged conversations without reading from disk.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "support/version_marks.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::storage {

/// The conversations of a shard that have changed since some Raft log index, as
/// a Bloom filter with one hash function.
struct change_summary {
  static constexpr version_number added_in = 6;

  shard_id shard{};
  log_index applied{}; // every change up to this index is covered
  std::string bits{};  // of any size; empty if nothing has changed

  /// Omits the low bits, which are equal for all ids of one shard.
  [[nodiscard]] static std::uint32_t hash_of(std::string_view name) noexcept {
    return static_cast<std::uint32_t>(stable_hash(name) >> 32U);
  }

  [[nodiscard]] bool may_have(std::uint32_t hash) const noexcept {
    if (bits.empty())
      return false;
    const auto bit = hash % (8 * bits.size());
    return (static_cast<unsigned char>(bits[bit / 8]) >> bit % 8 & 1U) != 0;
  }
};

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

  /// `applied` must have been read before this call.
  [[nodiscard]] change_summary summarize(shard_id shard, log_index after,
                                         log_index applied) const {
    if (unknown_through_.load() > after || applied < after)
      return {shard, applied, "\xff"};
    change_summary summary{shard, applied};
    for (std::size_t i = 0; applied > after && i < slots_.size(); ++i)
      if (slots_[i].load() > after) {
        summary.bits.resize(slots_.size() / 8);
        summary.bits[i / 8] |= static_cast<char>(1U << i % 8);
      }
    return summary;
  }

private:
  using slot_list = std::vector<std::atomic<log_index>>;
  static_assert(limits::change_filter_slots % 8 == 0);

  static std::size_t slot_of(std::string_view name) noexcept {
    return change_summary::hash_of(name) % limits::change_filter_slots;
  }

  slot_list slots_ = slot_list(limits::change_filter_slots);
  std::atomic<log_index> unknown_through_{};
};

} // namespace caucus::storage
