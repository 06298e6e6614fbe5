// Back-pressure: limits how many frames are read from a client's socket.
#pragma once

#include "model/limits.hpp"
#include "model/limits/overload.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace caucus {

/// Rejecting a command costs about as much as executing it, so the node pauses
/// reading from a client that ignores `retry_after_ms`. After the pause, the
/// client may have one request in flight, plus one for each success, as in TCP
/// slow start (RFC 5681, section 3.1).
class read_throttle {
public:
  /// Records that a command received at `arrived` was rejected because of
  /// overload. Returns true if this starts a read pause.
  bool on_rejection(mono_ms arrived, mono_ms retry_after, mono_ms now) {
    if (is_forgotten(now))
      early_commands_ = 0;
    if (arrived >= rejected_at_ + in_ms(limits::rejection_grace_time)
        && arrived < retry_at_)
      ++early_commands_;
    const auto retry_at
      = now + std::max(retry_after, in_ms(limits::unavailable_wait_min));
    if (now >= retry_at_) {
      rejected_at_ = now;
      retry_at_ = retry_at;
    }
    retry_at_ = std::min(retry_at_, retry_at);
    if (!is_throttled(now))
      return false;
    window_ = 1;
    const auto end = std::max(pause_ends_, retry_at_)
                     + in_ms(limits::read_pause_per_rejection);
    return now >= std::exchange(
             pause_ends_, std::min(end, now + in_ms(limits::read_pause_max)));
  }

  void on_success() { ++window_; }

  [[nodiscard]] mono_ms pause_ends() const { return pause_ends_; }

  /// Returns how many more WebSocket frames the socket may read. `calls` is the
  /// number of the client's unfinished requests to conversations.
  [[nodiscard]] std::size_t credit(std::size_t calls, bool is_overloaded,
                                   mono_ms now) const {
    if (is_throttled(now))
      return now >= pause_ends_ && calls < window_ ? 1 : 0;
    return is_overloaded && calls > 0 ? 1 : limits::read_ahead_messages;
  }

private:
  [[nodiscard]] bool is_forgotten(mono_ms now) const {
    return now - rejected_at_ >= in_ms(limits::read_throttle_time);
  }

  [[nodiscard]] bool is_throttled(mono_ms now) const {
    return early_commands_ > limits::early_commands_max && !is_forgotten(now);
  }

  mono_ms rejected_at_ = 0;
  mono_ms retry_at_ = 0; // the earliest retry time sent since `rejected_at_`
  mono_ms pause_ends_ = 0;
  std::size_t early_commands_ = 0;
  std::size_t window_ = 0;
};

} // namespace caucus
