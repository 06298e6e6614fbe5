// Decides whether a connection's read and delivery receipts may be deferred.
#pragma once

#include "model/limits/deferral.hpp"
#include "model/time.hpp"
#include "support/invariant.hpp"

#include <cstdint>

namespace caucus {

/// Detects a client that awaits each receipt before sending the next. Deferral
/// would limit such a client to one receipt per limits::deferral_tick.
class receipt_pace {
public:
  /// Counts a new receipt, and returns whether it may be deferred.
  [[nodiscard]] bool begin(mono_ms now) {
    if (in_flight_++ == 0)
      streak_ = now < streak_ends_ ? streak_ + 1 : 0;
    return streak_ < limits::awaited_receipt_streak
           && in_flight_ <= limits::deferred_receipts_max;
  }

  void finish(mono_ms now) {
    check_invariant(in_flight_ > 0, "each receipt must finish only once");
    --in_flight_;
    streak_ends_ = now + in_ms(limits::awaited_receipt_gap);
  }

private:
  mono_ms streak_ends_ = 0;
  std::uint32_t streak_ = 0;
  std::uint32_t in_flight_ = 0;
};

} // namespace caucus
