// Tells all actors of a node that it is overloaded (decision 0050).
#pragma once

#include "model/limits/overload.hpp"
#include "model/time.hpp"

#include <atomic>

namespace caucus {

/// I/O threads report overload while they see it, and it ends by itself. Thread
/// safe: a race between two reports moves a time by a moment.
class overload_signal {
public:
  void report(mono_ms now) noexcept {
    if (!is_active(now))
      began_ = now;
    ends_ = now + in_ms(limits::overload_hold_time);
  }

  /// The first stage: typing is dropped, and presence waits.
  [[nodiscard]] bool is_active(mono_ms now) const noexcept {
    return now < ends_;
  }

  /// The second stage, if the first was not enough: marks wait, too.
  [[nodiscard]] bool is_lasting(mono_ms now) const noexcept {
    return is_active(now) && now - began_ >= in_ms(limits::overload_hold_time);
  }

private:
  std::atomic<mono_ms> began_{0};
  std::atomic<mono_ms> ends_{0};
};

} // namespace caucus
