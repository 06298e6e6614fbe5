// Limits how many groups one node changes at a time.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

namespace caucus::cluster {

/// Allows limits::moves_at_a_time groups to move replicas at once, because a
/// move copies data and syncs disks that clients need too. A group without
/// progress for limits::move_patience loses its slot to the group that has
/// waited longest, so stuck groups cannot pass the slots among themselves. A
/// nearly empty group needs none (limits::small_move_entries_max).
class move_slots {
public:
  /// Call it before each step of a group, and while it waits. `mark` is any
  /// number that changes with progress. Returns whether the group has a slot.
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
          || now - longest->second.since < in_ms(limits::move_patience))
        return false;
      inside_.erase(longest);
    }
    end_waiting(group);
    inside_[group] = {mark, now};
    return true;
  }

  /// Call it when the group has moved, cannot go on, or has another leader.
  /// False: it had no slot.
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

  /// Also drops the groups that have stopped asking.
  void note_waiting(shard_id group, mono_ms now) {
    if (const auto i = std::ranges::find(waiting_, group, &waiter::group);
        i != waiting_.end())
      i->asked_at = now;
    else
      waiting_.push_back({group, now});
    std::erase_if(waiting_, [now](const waiter& one) {
      return now - one.asked_at >= in_ms(limits::move_patience);
    });
  }

  void end_waiting(shard_id group) {
    std::erase_if(waiting_,
                  [group](const waiter& one) { return one.group == group; });
  }

  std::map<shard_id, progress> inside_;
  std::vector<waiter> waiting_; // in the order of their first requests
};

/// Allows limits::leadership_transfers_max hand-overs at once. Clients of a
/// group wait while its leader changes, and many changes at once slow each
/// other down. After limits::leadership_transfer_timeout a hand-over no longer
/// blocks others.
class leadership_transfer_slots {
public:
  /// Takes a slot. Returns false if none is free or the group already has one.
  [[nodiscard]] bool enter(shard_id group, mono_ms now) {
    std::erase_if(begun_,
                  [now](const auto& one) { return too_late(one.second, now); });
    return begun_.size() < limits::leadership_transfers_max
           && begun_.emplace(group, now).second;
  }

  /// Frees the slot after the hand-over or its failure. False: it had none.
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
