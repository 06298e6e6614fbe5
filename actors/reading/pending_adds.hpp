// Counts a user's new groups until they appear in the user's conversation list.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <map>

namespace caucus {

/// A user's conversation list is updated asynchronously when the user is added
/// to a group. Without this counter, thousands of concurrent additions would
/// see the same list and all pass its size limit. Failed additions never reach
/// the list, so all counters are reset every limits::pending_adds_time.
class pending_adds {
public:
  /// Calls `allows(pending)` to decide whether `adder` may add `user` to
  /// another group, and counts the addition if so. `stored` is the number of
  /// groups that `adder` has already added to the user's conversation list.
  template <class Allows>
  bool admit(const user_id& user, const user_id& adder, std::size_t stored,
             mono_ms now, Allows allows) {
    if (now >= forget_at_ || counts_.size() >= limits::pending_adds_max) {
      counts_.clear();
      forget_at_ = now + in_ms(limits::pending_adds_time);
    }
    auto& count = counts_[{user, adder}];
    if (stored > count.stored)
      count.pending -= std::min(count.pending, stored - count.stored);
    count.stored = stored;
    if (!allows(count.pending))
      return false;
    ++count.pending;
    return true;
  }

private:
  struct pair_count {
    std::size_t stored = 0;
    std::size_t pending = 0;
  };

  std::map<std::pair<user_id, user_id>, pair_count> counts_;
  mono_ms forget_at_ = 0;
};

} // namespace caucus
