// Detects that an I/O thread has not run for a while.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <optional>

namespace caucus::net {

/// `boot` is the time on a clock that also runs while the machine is suspended.
/// All other times are monotonic.
class stall_detector {
public:
  /// Call this every second.
  void tick(mono_ms now, mono_ms boot) {
    if (is_tick_older_than(limits::hang_time_max, boot))
      hang_end_ = now;
    if (is_stalled(boot)) {
      stall_end_ = now;
      ++stalls_;
    }
    ticked_at_ = boot;
  }

  /// Whether the thread has stalled for more than limits::hang_time_max since
  /// the time `opened`.
  [[nodiscard]] bool has_hung_since(mono_ms opened, mono_ms boot) const {
    return opened < hang_end_
           || is_tick_older_than(limits::hang_time_max, boot);
  }

  /// True between a stall of over limits::stall_time_max and the next tick.
  [[nodiscard]] bool is_stalled(mono_ms boot) const {
    return is_tick_older_than(limits::stall_time_max, boot);
  }

  /// The first tick after the last such stall.
  [[nodiscard]] mono_ms stall_end() const { return stall_end_; }

  /// Numbers these stalls from 1, and returns the last one's number until
  /// limits::hang_time_max after its end. Otherwise returns 0.
  [[nodiscard]] std::uint32_t recent_stall(mono_ms now, mono_ms boot) const {
    if (is_stalled(boot))
      return stalls_ + 1;
    return now < stall_end_ + in_ms(limits::hang_time_max) ? stalls_ : 0;
  }

private:
  [[nodiscard]] bool is_tick_older_than(std::chrono::milliseconds age,
                                        mono_ms boot) const {
    return ticked_at_ && boot - *ticked_at_ > age.count();
  }

  std::optional<mono_ms> ticked_at_;
  mono_ms hang_end_ = INT64_MIN;
  mono_ms stall_end_ = INT64_MIN;
  std::uint32_t stalls_ = 0;
};

} // namespace caucus::net
