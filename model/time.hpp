// Time types. Code in model/ never reads a clock.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

namespace caucus {

/// Milliseconds since 1970-01-01 UTC, for clients and on disk.
using unix_ms = std::int64_t;

/// Milliseconds of a monotonic clock, for timers and Raft.
using mono_ms = std::int64_t;

/// Converts a duration to milliseconds.
template <class Duration>
[[nodiscard]] constexpr mono_ms in_ms(Duration span) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(span).count();
}

/// Microseconds of a monotonic clock, for times that can be below 1 ms.
using mono_us = std::int64_t;

/// Converts a duration to microseconds.
template <class Duration>
[[nodiscard]] constexpr mono_us in_us(Duration span) {
  return std::chrono::duration_cast<std::chrono::microseconds>(span).count();
}

/// The beginning of the day (UTC).
[[nodiscard]] constexpr unix_ms day_of(unix_ms time) {
  return time - time % in_ms(std::chrono::days{1});
}

/// A thread-safe source of wall-clock time, injected so that tests control
/// time.
using wall_clock = std::function<unix_ms()>;

} // namespace caucus
