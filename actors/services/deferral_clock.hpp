// Decides when a node submits its deferred Raft commands.
#pragma once

#include "model/limits/deferral.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <mutex>
#include <optional>

namespace caucus {

/// Gives all shards of a busy node the same deadline for deferred commands, so
/// that their Raft log entries share a disk sync. The deadline follows the wall
/// clock, so a follower also receives the entries of all leaders together.
/// Clock skew only causes extra disk syncs. Thread safe.
class deferral_clock {
public:
  /// Counts a command with `propose::can_wait`, and returns its deadline.
  /// Returns nothing if the node is so quiet that waiting would save few syncs.
  [[nodiscard]] std::optional<mono_ms> defer(mono_ms now, unix_ms wall) {
    constexpr auto cost = in_ms(limits::deferral_quiet_interval);
    constexpr auto burst = cost * limits::deferral_burst;
    constexpr auto tick = in_ms(limits::deferral_tick);
    const std::lock_guard lock{mutex_};
    drained_at_ = std::min(std::max(drained_at_, now) + cost,
                           now + burst + in_ms(limits::deferral_cooldown));
    if (drained_at_ - now <= burst)
      return std::nullopt;
    if (deadline_ <= now)
      deadline_ = now + tick - wall % tick;
    return deadline_;
  }

private:
  std::mutex mutex_;
  /// The time at which the leaky bucket will be empty. Deferred commands fill
  /// the bucket too, so a busy node defers every command.
  mono_ms drained_at_ = 0;
  mono_ms deadline_ = 0;
};

} // namespace caucus
