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
    if (!is_active(now) && now - last_ > in_ms(limits::overload_onset_time))
      first_ = now;
    last_ = now;
  }

  /// The first stage: typing is dropped, and presence waits.
  [[nodiscard]] bool is_active(mono_ms now) const noexcept {
    return has_lasted(in_ms(limits::overload_onset_time), now);
  }

  /// The second stage, if the first was not enough: marks wait, too.
  [[nodiscard]] bool is_lasting(mono_ms now) const noexcept {
    return has_lasted(in_ms(limits::overload_lasting_time), now);
  }

private:
  [[nodiscard]] bool has_lasted(mono_ms span, mono_ms now) const noexcept {
    const mono_ms last = last_;
    return now - last < in_ms(limits::overload_hold_time)
           && last - first_ >= span;
  }

  std::atomic<mono_ms> first_{0}; // the times of a series of reports
  std::atomic<mono_ms> last_{0};
};

} // namespace caucus
