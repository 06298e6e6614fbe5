// Counts the bytes that a user has written, for the daily limit.
#pragma once

#include "model/limits.hpp"
#include "model/quotas/rate_bucket.hpp"

namespace caucus {

/// Counts the bytes that one user has written to this node and that the user's
/// shard does not know of yet. The shard adds up the reports of all nodes
/// (`count_bytes`). Also remembers whether the user has reached the daily
/// limit. Thread safe.
class byte_count {
public:
  using time = rate_bucket::time;

  /// Counts `bytes`. When the sum reaches `part`, returns it and starts again
  /// from 0: tell it to the shard. Otherwise returns 0.
  std::uint64_t add(std::uint64_t bytes, std::uint64_t part) noexcept {
    const auto all
      = untold_.fetch_add(bytes, std::memory_order_relaxed) + bytes;
    return all < part ? 0 : untold_.exchange(0, std::memory_order_relaxed);
  }

  /// The user has reached the limit and may not write until this time.
  void close(time until) noexcept {
    closed_until_.store(until.count(), std::memory_order_relaxed);
  }

  /// Milliseconds until the user may write again; 0: now.
  [[nodiscard]] std::uint32_t wait_ms(time now) const noexcept {
    const auto wait
      = closed_until_.load(std::memory_order_relaxed) - now.count();
    return wait <= 0 ? 0
                     : static_cast<std::uint32_t>((wait - 1) / 1'000'000 + 1);
  }

  /// Whether this object can be deleted without losing a relevant count.
  [[nodiscard]] bool may_forget(time now) const noexcept {
    return untold_.load(std::memory_order_relaxed)
             <= limits::bytes_forgotten_max
           && wait_ms(now) == 0;
  }

private:
  std::atomic<std::uint64_t> untold_{0};
  std::atomic<std::int64_t> closed_until_{0};
};

} // namespace caucus
