// Measures how far a background worker is behind.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <array>
#include <atomic>

namespace caucus {

/// The time since a worker had last caught up, in the shard where that time is
/// longest. Any thread may read it, but each shard must have only one writer.
class backlog_age {
public:
  void update(shard_id shard, bool is_behind, unix_ms now) {
    auto& since = behind_since_.at(shard.value());
    if (is_behind != (since != 0))
      since = is_behind ? now : 0;
  }

  /// Returns 0 if the worker has caught up in every shard.
  [[nodiscard]] unix_ms age_ms(unix_ms now) const {
    unix_ms longest = 0;
    for (const unix_ms since : behind_since_)
      if (since != 0)
        longest = std::max(longest, now - since);
    return longest;
  }

private:
  std::array<std::atomic<unix_ms>, limits::raft_group_count> behind_since_{};
};

} // namespace caucus
