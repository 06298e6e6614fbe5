// Backpressure: throttles a conversation to the rate that fan-out can sustain.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "model/limits/overload.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstdint>

namespace caucus {

/// Spaces out a conversation's new messages and other entries by the time that
/// the slowest relay (the delivery actor of an I/O thread) needs to deliver one
/// of them. This interval grows with the number of recipient connections, and
/// decays to 0 when relays stop reporting a backlog.
class pacer {
public:
  void on_report(const slow_down& report, mono_ms now) {
    // The backpressure report may come from another node, so clamp the value.
    const auto interval = static_cast<micros>(
      std::min<std::uint64_t>(report.interval_us, longest));
    interval_ = std::max(interval_at(now), interval);
    reported_at_ = now;
    const auto excess = interval * report.frames - backlog_target;
    next_ = std::max(next_, now * 1000 + std::min(excess, pause_max));
  }

  /// Returns the delay for a conversation entry that has `ahead` entries queued
  /// before it.
  [[nodiscard]] mono_ms wait_ms(mono_ms now, std::size_t ahead = 0) const {
    const auto due = std::max(next_, now * 1000 - saved_max)
                     + interval_at(now) * static_cast<micros>(ahead);
    return std::max<micros>(due - now * 1000 + 999, 0) / 1000;
  }

  /// Call this for each conversation entry that is proposed to Raft.
  void count_entry(mono_ms now) {
    next_ = std::max(next_, now * 1000 - saved_max) + interval_at(now);
  }

private:
  using micros = std::int64_t;
  static constexpr micros longest = in_ms(limits::pacing_time) * 1000;
  static constexpr micros backlog_target
    = in_ms(limits::fan_out_backlog_target) * 1000;
  static constexpr micros pause_max = in_ms(limits::pacing_pause_max) * 1000;
  /// How much unused time may be saved up for a later burst. This compensates
  /// for timers that fire late.
  static constexpr micros saved_max = 5 * in_ms(limits::pacing_step) * 1000;

  [[nodiscard]] micros interval_at(mono_ms now) const {
    constexpr auto span = in_ms(limits::pacing_time);
    return interval_ * std::max<mono_ms>(reported_at_ + span - now, 0) / span;
  }

  micros interval_ = 0;
  mono_ms reported_at_ = 0;
  micros next_ = 0; // when the next entry may be proposed
};

} // namespace caucus
