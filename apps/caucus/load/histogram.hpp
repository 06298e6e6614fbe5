// A fixed-size histogram for latency percentiles.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace caucus::cli {

/// Counts values in buckets that grow with the value, like HdrHistogram.
/// There are 128 buckets for each power of two, so a percentile is off by
/// less than 0.8 %. Takes 58 KiB. Not thread safe.
class histogram {
public:
  /// Any unit works, but `latencies` expects nanoseconds.
  void record(std::uint64_t value) noexcept;
  /// Records nanoseconds. A negative span counts as 0.
  void record_span(std::chrono::nanoseconds span) noexcept {
    record(span.count() > 0 ? static_cast<std::uint64_t>(span.count()) : 0);
  }

  [[nodiscard]] std::uint64_t count() const noexcept { return count_; }

  /// The percentile for `fraction` (0 to 1), rounded up to the end of its
  /// bucket, but never above the largest value. 0 if there are no values.
  [[nodiscard]] std::uint64_t quantile(double fraction) const noexcept;
  [[nodiscard]] double milliseconds(double fraction) const noexcept {
    return static_cast<double>(quantile(fraction)) / 1e6;
  }

  /// The fields of a JSON report: `count`, and percentiles such as `p99_us`.
  [[nodiscard]] std::map<std::string, double> latencies() const;

private:
  static constexpr unsigned sub_bits = 7;
  static constexpr std::size_t sub_count = std::size_t{1} << sub_bits;
  static constexpr std::size_t bucket_count = (64 - sub_bits + 1) * sub_count;

  static std::size_t bucket_of(std::uint64_t value) noexcept;
  static std::uint64_t upper_bound_of(std::size_t bucket) noexcept;

  std::array<std::uint64_t, bucket_count> buckets_{};
  std::uint64_t count_ = 0;
  std::uint64_t max_ = 0;
};

} // namespace caucus::cli
