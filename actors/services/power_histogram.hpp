// A histogram for /metrics.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace caucus {

/// Counts values in buckets of powers of two: bucket i holds values up to
/// 2^i, the last one holds the rest. Thread safe.
class power_histogram {
public:
  static constexpr std::size_t bucket_count = 26;

  void add(std::uint64_t value, std::uint64_t times = 1) noexcept {
    const auto at
      = static_cast<std::size_t>(std::bit_width(value == 0 ? 0 : value - 1));
    buckets_[std::min(at, bucket_count - 1)].fetch_add(
      times, std::memory_order_relaxed);
    sum_.fetch_add(value * times, std::memory_order_relaxed);
  }

  void merge(const power_histogram& other) noexcept {
    for (std::size_t at = 0; at < bucket_count; ++at)
      buckets_[at].fetch_add(other.bucket(at), std::memory_order_relaxed);
    sum_.fetch_add(other.sum(), std::memory_order_relaxed);
  }

  /// The largest value of a bucket, inclusive.
  [[nodiscard]] static constexpr std::uint64_t
  upper_bound(std::size_t bucket) noexcept {
    return std::uint64_t{1} << bucket;
  }

  [[nodiscard]] std::uint64_t bucket(std::size_t at) const noexcept {
    return buckets_[at].load(std::memory_order_relaxed);
  }
  [[nodiscard]] std::uint64_t count() const noexcept {
    std::uint64_t all = 0;
    for (std::size_t at = 0; at < bucket_count; ++at)
      all += bucket(at);
    return all;
  }
  [[nodiscard]] std::uint64_t sum() const noexcept {
    return sum_.load(std::memory_order_relaxed);
  }

private:
  std::array<std::atomic<std::uint64_t>, bucket_count> buckets_{};
  std::atomic<std::uint64_t> sum_{0};
};

} // namespace caucus
