// A token bucket rate limiter. The caller passes in the current time.
#pragma once

#include "model/limits.hpp"

#include <algorithm>
#include <atomic>

namespace caucus {

/// A rate and a burst size. The default is unlimited.
struct rate {
  /// The time to refill one token. 0 means unlimited.
  std::chrono::nanoseconds interval{0};
  /// The time in which an empty bucket becomes full.
  std::chrono::nanoseconds fill{0};

  /// Allows `count` events per `time`. A count of 0 means unlimited.
  static constexpr rate of(std::uint32_t count, std::chrono::nanoseconds time,
                           std::chrono::nanoseconds fill) noexcept {
    return count == 0 ? rate{}
                      : rate{time / count, std::max(fill, time / count)};
  }

  static constexpr rate per_second(std::uint32_t count) noexcept {
    using namespace std::chrono;
    return of(
      count, 1s,
      duration_cast<nanoseconds>(duration<double>{limits::burst_seconds}));
  }

  static constexpr rate per_minute(std::uint32_t count) noexcept {
    return of(count, std::chrono::minutes{1}, std::chrono::minutes{1});
  }
};

/// A token bucket, stored as the time at which it will be full (GCRA). The
/// state is a single atomic, so the class is thread safe. The bucket starts
/// full.
class rate_bucket {
public:
  /// The time since an arbitrary epoch, which must be the same for all calls.
  using time = std::chrono::nanoseconds;

  /// Takes `count` tokens and returns 0, or takes none and returns the
  /// milliseconds to wait. One available token is enough, and the balance may
  /// go negative. An action may thus cost more than the bucket's capacity, but
  /// cannot be repeated immediately.
  std::uint32_t take(const rate& limit, time now,
                     std::uint32_t count = 1) noexcept {
    if (limit.interval.count() == 0)
      return 0;
    auto full = full_at_.load(std::memory_order_relaxed);
    for (;;) {
      const auto from = std::max(full, now.count());
      const auto wait
        = from + limit.interval.count() - now.count() - limit.fill.count();
      if (wait > 0)
        return static_cast<std::uint32_t>((wait - 1) / 1'000'000 + 1);
      const auto next = from + limit.interval.count() * count;
      if (full_at_.compare_exchange_weak(full, next, std::memory_order_relaxed))
        return 0;
    }
  }

  /// Takes `count` tokens unconditionally, to charge for completed work.
  void owe(const rate& limit, time now, std::uint32_t count) noexcept {
    auto full = full_at_.load(std::memory_order_relaxed);
    while (!full_at_.compare_exchange_weak(
      full, std::max(full, now.count()) + limit.interval.count() * count,
      std::memory_order_relaxed)) {
    }
  }

  /// Whether the bucket is full, and so equivalent to a new bucket.
  [[nodiscard]] bool is_full(time now) const noexcept {
    return full_at_.load(std::memory_order_relaxed) <= now.count();
  }

private:
  std::atomic<std::int64_t> full_at_{0};
};

} // namespace caucus
