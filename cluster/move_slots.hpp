// Limits a node's concurrent replica moves and leadership transfers.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

namespace caucus::cluster {

/// Allows at most limits::moves_at_a_time Raft groups to move replicas at once,
/// because a move competes with clients for disk I/O. A group that makes no
/// progress for limits::move_timeout loses its slot to the longest-waiting
/// group, so stuck groups cannot starve the others. A nearly empty group needs
/// no slot (limits::small_move_entries_max).
class move_slots {
public:
  /// Acquires or renews one of the limited slots for replica moves, and returns
  /// whether the Raft group holds one. Call this before each step of a move,
  /// and while waiting. `mark` is any number that changes when the move makes
  /// progress.
  [[nodiscard]] bool enter(shard_id group, std::uint64_t mark, mono_ms now) {
    const auto own = inside_.find(group);
    if (own != inside_.end()) {
      if (own->second.mark != mark)
        own->second = {mark, now};
      return true;
    }
    if (inside_.size() >= limits::moves_at_a_time) {
      note_waiting(group, now);
      const auto longest = std::ranges::min_element(
        inside_, {}, [](const auto& one) { return one.second.since; });
      if (waiting_.front().group != group
          || now - longest->second.since < in_ms(limits::move_timeout))
        return false;
      inside_.erase(longest);
    }
    end_waiting(group);
    inside_[group] = {mark, now};
    return true;
  }

  /// Releases the slot when the replica move has finished or is blocked, or the
  /// leader has changed. Returns false if the Raft group held no slot.
  bool leave(shard_id group) {
    end_waiting(group);
    return inside_.erase(group) > 0;
  }

  [[nodiscard]] bool has(shard_id group) const {
    return inside_.contains(group);
  }

private:
  struct progress {
    std::uint64_t mark = 0;
    mono_ms since = 0;
  };
  struct waiter {
    shard_id group;
    mono_ms asked_at = 0;
  };

  /// Queues the Raft group for a replica move slot, and drops groups that no
  /// longer request a slot.
  void note_waiting(shard_id group, mono_ms now) {
    if (const auto i = std::ranges::find(waiting_, group, &waiter::group);
        i != waiting_.end())
      i->asked_at = now;
    else
      waiting_.push_back({group, now});
    std::erase_if(waiting_, [now](const waiter& one) {
      return now - one.asked_at >= in_ms(limits::move_timeout);
    });
  }

  void end_waiting(shard_id group) {
    std::erase_if(waiting_,
                  [group](const waiter& one) { return one.group == group; });
  }

  std::map<shard_id, progress> inside_;
  std::vector<waiter> waiting_; // in the order of their first requests
};

/// Allows at most limits::leadership_transfers_max concurrent leadership
/// transfers. A shard's clients wait during a transfer, and concurrent
/// transfers slow each other down. A slot expires after
/// limits::leadership_transfer_timeout.
class leadership_transfer_slots {
public:
  /// Takes a slot for a leadership transfer. Returns false if none is free or
  /// the Raft group already has one.
  [[nodiscard]] bool enter(shard_id group, mono_ms now) {
    std::erase_if(begun_,
                  [now](const auto& one) { return too_late(one.second, now); });
    return begun_.size() < limits::leadership_transfers_max
           && begun_.emplace(group, now).second;
  }

  /// Releases the slot when the leadership transfer completes or fails. Returns
  /// false if the Raft group held no slot.
  bool leave(shard_id group) { return begun_.erase(group) > 0; }

  [[nodiscard]] bool has(shard_id group, mono_ms now) const {
    const auto i = begun_.find(group);
    return i != begun_.end() && !too_late(i->second, now);
  }

private:
  static bool too_late(mono_ms begun, mono_ms now) {
    return now - begun >= in_ms(limits::leadership_transfer_timeout);
  }

  std::map<shard_id, mono_ms> begun_;
};

} // namespace caucus::cluster
