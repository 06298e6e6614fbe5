// Coalesces the Raft timers of a node's replicas.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <vector>

namespace caucus {

/// Heartbeats are aligned to multiples of this interval, so that a node sends
/// the heartbeats of all its Raft groups in one batch.
inline constexpr mono_ms raft_beat = in_ms(limits::raft_heartbeat) / 2;

/// Rounds `due` up to a multiple of the heartbeat alignment interval,
/// `raft_beat`.
[[nodiscard]] constexpr mono_ms next_beat(mono_ms due) {
  return (due + raft_beat - 1) / raft_beat * raft_beat;
}

/// Returns when a follower should check its election deadline `due`. The time
/// is rounded down, so that all of a node's followers share one thread wake-up.
/// By then, a heartbeat has nearly always extended the deadline.
[[nodiscard]] constexpr mono_ms next_check(mono_ms now, mono_ms due) {
  constexpr auto step = in_ms(limits::raft_election) / 2;
  const auto shared = due / step * step;
  return shared > now ? shared : due;
}

/// Tracks scheduled timer messages (ticks). CAF cannot cancel a delayed
/// message, and a replica's deadline moves with each Raft message, so a tick is
/// scheduled only if no pending tick fires in time. An idle follower then ticks
/// once per election timeout, not once per message.
class tick_times {
public:
  /// Returns whether the caller must schedule a tick for `due`, and records it.
  [[nodiscard]] bool arm(mono_ms due) {
    if (!sent_.empty() && sent_.back() <= due)
      return false;
    sent_.push_back(due);
    return true;
  }

  /// Call this when a tick arrives.
  void fired(mono_ms now) {
    // Forget the ticks that are due. A timer never fires early, so these
    // include every tick that has arrived.
    const auto due = [now](mono_ms at) { return at <= now; };
    std::erase_if(sent_, due);
  }

private:
  std::vector<mono_ms> sent_; // descending: the next tick is last
};

} // namespace caucus
