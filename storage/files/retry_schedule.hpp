// Decides whether and when a failed S3 request is sent again.
#pragma once

#include "model/limits/buckets.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace caucus::files {

/// Exponential backoff with jitter, for one request.
class retry_schedule {
public:
  using duration = std::chrono::milliseconds;

  explicit retry_schedule(unsigned attempts_max)
    : attempts_left_(attempts_max) {}

  /// Call this after each transient failure. `elapsed` is the time since the
  /// first attempt began. Returns the pause before the next attempt, or nullopt
  /// to give up.
  [[nodiscard]] std::optional<duration> after_failure(duration elapsed,
                                                      std::uint64_t random) {
    deadline_ = std::min(deadline_, elapsed + limits::bucket_retry_window);
    const auto half = static_cast<std::uint64_t>(backoff_.count() / 2);
    const duration pause{half + random % (half + 1)};
    backoff_ = std::min(2 * backoff_, limits::bucket_backoff_max);
    if (--attempts_left_ == 0 || elapsed + pause > deadline_)
      return std::nullopt;
    return pause;
  }

private:
  unsigned attempts_left_;
  duration backoff_ = limits::bucket_backoff_first;
  duration deadline_ = duration::max();
};

} // namespace caucus::files
