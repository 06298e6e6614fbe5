// The time by which messages, reports, uploads and logins expire.
#pragma once

#include "model/limits/retention.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <optional>

namespace caucus {

/// Follows the wall clock, but a jump ahead only after the node has run with it
/// for limits::clock_jump_wait. Otherwise a clock that is wrong for a moment
/// would remove messages for good. A node cannot tell a long stop from a wrong
/// date, so that counts as a jump too.
class retention_clock {
public:
  struct state {
    unix_ms now = 0;
    unix_ms jump = 0;   // that `now` has not followed yet; 0: none
    mono_ms waited = 0; // for that jump
  };

  /// Goes on from an earlier run, or from the time of stored data.
  void resume(const state& earlier, mono_ms steady) {
    state_ = earlier;
    state_.now += in_ms(limits::clock_stop_max);
    read_at_ = steady;
  }

  unix_ms read(unix_ms wall, mono_ms steady) {
    const auto elapsed = steady - read_at_.value_or(steady);
    auto& [now, jump, waited] = state_;
    now = read_at_ ? now + elapsed : wall;
    read_at_ = steady;
    waited += elapsed;
    if (waited >= in_ms(limits::clock_jump_wait))
      state_ = {now + jump};
    if (wall - now <= in_ms(limits::clock_jump_max))
      state_ = {wall};
    else if (jump == 0)
      state_ = {now, wall - now};
    else // a further jump waits for a day of its own
      jump = std::min(jump, wall - now);
    return now;
  }

  /// As of the last `read`.
  [[nodiscard]] const state& current() const noexcept { return state_; }

private:
  state state_;
  std::optional<mono_ms> read_at_;
};

} // namespace caucus
