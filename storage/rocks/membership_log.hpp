// Remembers the latest changes to the users' conversation lists in one shard.
#pragma once

#include "model/ids.hpp"
#include "model/limits/inboxes.hpp"

#include <algorithm>
#include <deque>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

namespace caucus::storage {

/// A ring buffer in memory. Thread safe.
class membership_log {
public:
  /// Call this and `forget_through` before readers see `index` as applied.
  void note_change(log_index index, user_id user, conv_id conv) {
    const std::lock_guard lock{mutex_};
    changes_.push_back({index, std::move(user), std::move(conv)});
    for (; changes_.size() > limits::membership_log_rows; changes_.pop_front())
      unknown_through_ = std::max(unknown_through_, changes_.front().index);
  }

  /// Records that the changes up to `index` are unknown.
  void forget_through(log_index index) {
    const std::lock_guard lock{mutex_};
    changes_.clear();
    unknown_through_ = index;
  }

  /// Returns the conversations whose row in the user's list has changed after
  /// `after`. Returns nothing if the log starts later.
  [[nodiscard]] std::optional<std::set<conv_id>>
  find_changes(const user_id& user, log_index after) const {
    const std::lock_guard lock{mutex_};
    if (unknown_through_ > after)
      return std::nullopt;
    std::set<conv_id> found;
    for (const auto& one : changes_)
      if (one.index > after && one.user == user)
        found.insert(one.conv);
    return found;
  }

private:
  struct change {
    log_index index;
    user_id user;
    conv_id conv;
  };

  mutable std::mutex mutex_;
  std::deque<change> changes_;
  log_index unknown_through_{};
};

} // namespace caucus::storage
