// A node-wide overload signal for all actors (decision 0050).
#pragma once

#include "model/limits/overload.hpp"
#include "model/time.hpp"

#include <atomic>

namespace caucus {

/// I/O threads call `report` repeatedly while overloaded, and the signal
/// expires when they stop. Thread safe: a race between two reports only shifts
/// a timestamp slightly.
class overload_signal {
public:
  void report(mono_ms now) noexcept {
    if (!is_active(now) && now - last_ > in_ms(limits::overload_onset_time))
      first_ = now;
    last_ = now;
  }

  /// First stage of load shedding: typing indicators are dropped, and presence
  /// updates are deferred.
  [[nodiscard]] bool is_active(mono_ms now) const noexcept {
    return has_lasted(in_ms(limits::overload_onset_time), now);
  }

  /// Second stage of load shedding, if the overload persists: read and delivery
  /// receipts are deferred too.
  [[nodiscard]] bool is_lasting(mono_ms now) const noexcept {
    return has_lasted(in_ms(limits::overload_lasting_time), now);
  }

private:
  [[nodiscard]] bool has_lasted(mono_ms span, mono_ms now) const noexcept {
    const mono_ms last = last_;
    return now - last < in_ms(limits::overload_hold_time)
           && last - first_ >= span;
  }

  std::atomic<mono_ms> first_{0}; // start of the current series of reports
  std::atomic<mono_ms> last_{0};
};

} // namespace caucus
