// Keeps a fault, such as a slow disk or network, from flapping.
#pragma once

#include "model/limits/node.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <limits>

namespace caucus::cluster {

/// A fault begins once its symptom has lasted for `onset`. It ends after
/// limits::fault_recovery_min without the symptom. Each relapse doubles that
/// time, so that leadership does not flap.
class hysteresis {
public:
  explicit hysteresis(std::chrono::milliseconds onset = {}) noexcept
    : onset_(onset.count()) {}

  void observe(bool has_symptom, mono_ms now) noexcept {
    if (has_symptom != had_symptom_)
      since_ = has_symptom ? now : observed_at_;
    had_symptom_ = has_symptom;
    observed_at_ = now;
    if (has_symptom == is_active_
        || now - since_ < (is_active_ ? recovery_ : onset_))
      return;
    is_active_ = has_symptom;
    if (!is_active_)
      ended_at_ = now;
    else if (now - ended_at_ < in_ms(limits::fault_relapse_time))
      recovery_ = std::min(2 * recovery_, in_ms(limits::fault_recovery_max));
    else
      recovery_ = in_ms(limits::fault_recovery_min);
  }

  [[nodiscard]] bool is_active() const noexcept { return is_active_; }

private:
  mono_ms onset_;
  bool is_active_ = false;
  bool had_symptom_ = false;
  mono_ms observed_at_ = 0;
  mono_ms since_ = 0; // when the symptom appeared, or was last seen
  mono_ms ended_at_ = std::numeric_limits<mono_ms>::min() / 2;
  mono_ms recovery_ = 0; // time without the symptom needed to recover
};

} // namespace caucus::cluster
