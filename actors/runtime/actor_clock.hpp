// An actor's monotonic clock, and a timer for many deadlines.
#pragma once

#include "model/time.hpp"

#include <caf/all.hpp>

#include <algorithm>
#include <chrono>
#include <optional>

namespace caucus {

/// The actor clock's time in milliseconds. Tests set this clock by hand.
template <class Self>
[[nodiscard]] mono_ms mono_now(Self* self) {
  using std::chrono::milliseconds;
  return std::chrono::duration_cast<milliseconds>(
           self->clock().now().time_since_epoch())
    .count();
}

/// Like `mono_now`, but in microseconds.
template <class Self>
[[nodiscard]] mono_us mono_now_us(Self* self) {
  return in_us(self->clock().now().time_since_epoch());
}

/// One CAF timer for many deadlines. Sends the actor a caf::tick_atom when the
/// earliest one is due.
class tick_timer {
public:
  template <class Self>
  void arm(Self* self, mono_ms due) {
    if (at_ && *at_ <= due)
      return;
    at_ = due;
    const auto wait = std::max<mono_ms>(due - mono_now(self), 1);
    self->delayed_send(self, std::chrono::milliseconds{wait}, caf::tick_atom_v);
  }

  /// Call it when a tick arrives.
  void ticked(mono_ms now) {
    if (at_ && *at_ <= now)
      at_.reset();
  }

private:
  std::optional<mono_ms> at_;
};

} // namespace caucus
