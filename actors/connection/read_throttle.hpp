// Decides how far a client's socket may be read (decision 0050).
#pragma once

#include "model/limits.hpp"
#include "model/limits/overload.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace caucus {

/// A refusal costs about as much as a command that succeeds. So the commands of
/// a client that ignores `retry_after_ms` stay in its socket. After the pause
/// it may have one call under way, and one more for each success, as in TCP's
/// slow start (RFC 5681, section 3.1). Plain class.
class read_throttle {
public:
  /// Call this when overload has refused a command that came at `arrived`.
  /// True: a pause begins.
  bool on_refusal(mono_ms arrived, mono_ms retry_after, mono_ms now) {
    const bool was_too_early
      = arrived >= refused_at_ + in_ms(limits::refusal_grace_time)
        && arrived < retry_at_;
    if (now >= retry_at_) {
      refused_at_ = now;
      retry_at_
        = now + std::max(retry_after, in_ms(limits::unavailable_wait_min));
    }
    if (!was_too_early && !is_throttled())
      return false;
    window_ = 1;
    const auto end = std::max(pause_ends_, retry_at_)
                     + in_ms(limits::read_pause_per_refusal);
    return now >= std::exchange(
             pause_ends_, std::min(end, now + in_ms(limits::read_pause_max)));
  }

  void on_success() { window_ += is_throttled() ? 1 : 0; }

  [[nodiscard]] mono_ms pause_ends() const { return pause_ends_; }

  /// How many further messages the socket may read. `calls`: the client's calls
  /// to conversations that have no answer.
  [[nodiscard]] std::size_t credit(std::size_t calls, bool is_overloaded,
                                   mono_ms now) const {
    if (is_throttled())
      return now >= pause_ends_ && calls < window_ ? 1 : 0;
    return is_overloaded && calls > 0 ? 1 : limits::read_ahead_messages;
  }

private:
  [[nodiscard]] bool is_throttled() const {
    return window_ < limits::in_flight_max;
  }

  mono_ms refused_at_ = 0;
  mono_ms retry_at_ = 0;
  mono_ms pause_ends_ = 0;
  std::size_t window_ = limits::in_flight_max;
};

} // namespace caucus
