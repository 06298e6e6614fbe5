// The clock used to expire messages, reports, uploads and sessions.
#pragma once

#include "model/limits/retention.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <optional>

namespace caucus {

/// Follows the wall clock, but accepts a forward jump only after it has
/// persisted for limits::clock_jump_wait of uptime. Otherwise a briefly wrong
/// clock would delete messages permanently. Long downtime is indistinguishable
/// from a wrong date, so it also counts as a jump.
class retention_clock {
public:
  struct state {
    unix_ms now = 0;
    unix_ms jump = 0;   // a forward jump not yet accepted, or 0
    mono_ms waited = 0; // uptime since that jump
  };

  /// Resumes from a saved state, or from the timestamp of stored data.
  void resume(const state& earlier, mono_ms steady) {
    state_ = earlier;
    state_.now += in_ms(limits::clock_stop_max);
    read_at_ = steady;
  }

  /// A negative `correction` means that the peers' clocks are that far behind
  /// `wall`. Their time is then the upper bound, and no jump is accepted.
  unix_ms read(unix_ms wall, mono_ms steady, unix_ms correction = 0) {
    const auto elapsed = steady - read_at_.value_or(steady);
    auto& [now, jump, waited] = state_;
    now = read_at_ ? now + elapsed : wall;
    read_at_ = steady;
    waited = correction < 0 ? 0 : waited + elapsed;
    if (waited >= in_ms(limits::clock_jump_wait))
      state_ = {now + jump};
    if (wall - now <= in_ms(limits::clock_jump_max))
      state_ = {wall};
    else if (jump == 0)
      state_ = {now, wall - now};
    else // an additional jump gets its own waiting period
      jump = std::min(jump, wall - now);
    return std::min(now, wall + correction);
  }

  /// Returns the clock's state as of the last call to `read`.
  [[nodiscard]] const state& current() const noexcept { return state_; }

private:
  state state_;
  std::optional<mono_ms> read_at_;
};

} // namespace caucus
