// Tracks whether a pause of this process may have hidden a revocation.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <atomic>

namespace caucus {

/// Other nodes can revoke a credential while this process is paused. Any thread
/// may run first afterwards, so a pause shows as the absence of ticks, and
/// needs no thread to report it. One thread may write, and any thread may read.
/// Without a first tick, as on a standalone node, there is never a pause.
class pause_tracker {
public:
  /// Call this several times per limits::stall_time_max. Returns true at the
  /// first call after a pause.
  bool tick(mono_ms now) {
    if (trusted_until_ == awaits_map)
      return false;
    const bool was_paused = !trusts_map(now);
    if (was_paused)
      recent_until_ = now + in_ms(limits::hang_time_max);
    trusted_until_
      = was_paused ? awaits_map : now + in_ms(limits::stall_time_max);
    return was_paused;
  }

  /// Call this when the leading controller has confirmed the cluster map. It
  /// has no effect until `tick` has noticed the pause, because an earlier
  /// confirmation may have waited in a mailbox.
  void confirm_map(mono_ms now) {
    if (trusted_until_ == awaits_map)
      trusted_until_ = now + in_ms(limits::stall_time_max);
  }

  /// False from a pause until the cluster map, which has the API keys and the
  /// settings, is confirmed.
  [[nodiscard]] bool trusts_map(mono_ms now) const {
    return now < trusted_until_;
  }

  /// Whether this node may still believe that it leads a shard that it lost
  /// during a pause.
  [[nodiscard]] bool was_paused_lately(mono_ms now) const {
    return !trusts_map(now) || now < recent_until_;
  }

private:
  static constexpr mono_ms awaits_map = INT64_MIN;

  std::atomic<mono_ms> trusted_until_{INT64_MAX};
  std::atomic<mono_ms> recent_until_{INT64_MIN};
};

} // namespace caucus
