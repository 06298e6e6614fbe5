// Remembers when the delayed ticks of an actor arrive.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <vector>

namespace caucus {

/// A node's leaders send heartbeats only at multiples of this time, so that
/// those of all groups leave in one batch.
inline constexpr mono_ms raft_beat = in_ms(limits::raft_heartbeat) / 2;

/// The first such time that is not before `due`.
[[nodiscard]] constexpr mono_ms next_beat(mono_ms due) {
  return (due + raft_beat - 1) / raft_beat * raft_beat;
}

/// When a follower looks at its election timeout, which is at `due`. Heartbeats
/// nearly always move it before that. So a node's followers look earlier, all
/// at once: waking up costs more than looking.
[[nodiscard]] constexpr mono_ms next_check(mono_ms now, mono_ms due) {
  constexpr auto step = in_ms(limits::raft_election) / 2;
  const auto shared = due / step * step;
  return shared > now ? shared : due;
}

/// CAF cannot cancel a delayed message, and a replica's deadline moves with
/// each message. So a tick is sent only if no pending one comes in time. An
/// idle follower ticks once per election timeout, not once per message.
class tick_times {
public:
  /// Whether the caller must send a tick for `due`. It then counts as sent.
  [[nodiscard]] bool arm(mono_ms due) {
    if (!sent_.empty() && sent_.back() <= due)
      return false;
    sent_.push_back(due);
    return true;
  }

  /// Call this when a tick arrives.
  void fired(mono_ms now) {
    // A timer never fires early, so each tick that has come is due by now.
    const auto due = [now](mono_ms at) { return at <= now; };
    std::erase_if(sent_, due);
  }

private:
  std::vector<mono_ms> sent_; // falling: the next tick is at the end
};

} // namespace caucus
