// Usage accounting for the daily write quota.
#pragma once

#include "model/limits.hpp"
#include "model/quotas/rate_bucket.hpp"

namespace caucus {

/// Counts the bytes that a user has written through this node and that are not
/// yet reported to the user's shard, which sums the reports of all nodes
/// (`count_bytes`). Also caches whether the quota is exhausted. Thread safe.
class byte_count {
public:
  using time = rate_bucket::time;

  /// Adds `bytes`. Once the sum reaches `part`, resets it and returns it for
  /// the caller to report to the shard. Otherwise returns 0.
  std::uint64_t add(std::uint64_t bytes, std::uint64_t part) noexcept {
    const auto all
      = untold_.fetch_add(bytes, std::memory_order_relaxed) + bytes;
    return all < part ? 0 : untold_.exchange(0, std::memory_order_relaxed);
  }

  /// Marks the quota as exhausted until the given time.
  void close(time until) noexcept {
    closed_until_.store(until.count(), std::memory_order_relaxed);
  }

  /// Milliseconds until the user may write again, or 0 if writes are allowed.
  [[nodiscard]] std::uint32_t wait_ms(time now) const noexcept {
    const auto wait
      = closed_until_.load(std::memory_order_relaxed) - now.count();
    return wait <= 0 ? 0
                     : static_cast<std::uint32_t>((wait - 1) / 1'000'000 + 1);
  }

  /// Whether this counter can be discarded: its unreported bytes are
  /// negligible, and the user is not currently over quota.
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
