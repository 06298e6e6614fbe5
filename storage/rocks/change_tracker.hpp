// Tracks which conversations have changed, for the search index.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/limits/search.hpp"

#include <array>
#include <atomic>
#include <mutex>
#include <set>
#include <utility>

namespace caucus::storage {

struct shard_changes {
  std::set<std::string> conversations{};
  bool has_overflowed = false; // `conversations` is incomplete
  bool is_replaced = false; // a snapshot was installed, or the replica dropped
  std::size_t message_bytes = 0; // size of the new and changed messages
};

/// Collects the conversations that have changed, for the search index. A change
/// is recorded after its rows become readable, and before its command's
/// response is sent. Thread safe.
class change_tracker {
public:
  /// Changes are not recorded until this is called.
  void enable() noexcept { is_enabled_ = true; }
  [[nodiscard]] bool is_enabled() const noexcept { return is_enabled_; }

  void note_change(shard_id shard, std::string conv) {
    std::lock_guard lock{mutex_};
    auto& changes = shards_.at(shard.value());
    if (changes.conversations.size() < limits::changed_conversations_max)
      changes.conversations.insert(std::move(conv));
    else
      changes.has_overflowed = true;
  }

  void note_message(shard_id shard, std::size_t bytes) {
    std::lock_guard lock{mutex_};
    shards_.at(shard.value()).message_bytes += bytes;
  }

  /// Whether the shard has too many changes to defer indexing.
  [[nodiscard]] bool is_due(shard_id shard) {
    std::lock_guard lock{mutex_};
    const auto& changes = shards_.at(shard.value());
    return changes.is_replaced
           || changes.message_bytes > limits::index_deferred_bytes_max
           || changes.conversations.size()
                > limits::changed_conversations_max / 4;
  }

  void note_replacement(shard_id shard) {
    std::lock_guard lock{mutex_};
    shards_.at(shard.value()) = {.is_replaced = true};
  }

  /// The changes since the last call.
  [[nodiscard]] shard_changes take(shard_id shard) {
    std::lock_guard lock{mutex_};
    return std::exchange(shards_.at(shard.value()), {});
  }

private:
  std::atomic<bool> is_enabled_{false};
  std::mutex mutex_;
  std::array<shard_changes, limits::raft_group_count> shards_{};
};

} // namespace caucus::storage
