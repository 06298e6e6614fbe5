// Exponential backoff with jitter.
#pragma once

#include <algorithm>
#include <chrono>
#include <random>

namespace caucus {

/// The delay doubles from `min` to `max`. Each delay is randomly shortened by
/// up to half, so that clients that failed together do not retry together.
class backoff {
public:
  using ms = std::chrono::milliseconds;

  constexpr backoff(ms min, ms max) noexcept
    : min_(min), max_(max), next_(min) {}

  /// Returns the delay before the next attempt.
  template <class Rng>
  [[nodiscard]] ms next(Rng& rng) {
    const auto full = next_;
    next_ = std::min(next_ * 2, max_);
    std::uniform_int_distribution<ms::rep> part(full.count() / 2, full.count());
    return ms{part(rng)};
  }

  /// Call this after a success: the next failure starts from `min` again.
  void reset() noexcept { next_ = min_; }

private:
  ms min_;
  ms max_;
  ms next_;
};

} // namespace caucus
