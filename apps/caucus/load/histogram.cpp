// A fixed-size histogram for latency percentiles.
#include "apps/caucus/load/histogram.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

namespace caucus::cli {

std::size_t histogram::bucket_of(std::uint64_t value) noexcept {
  // Each value below 2 * sub_count has its own bucket. For larger values, the
  // leading sub_bits + 1 bits choose the bucket.
  auto width = static_cast<unsigned>(std::bit_width(value));
  if (width <= sub_bits)
    return static_cast<std::size_t>(value);
  auto shift = width - sub_bits - 1;
  return shift * sub_count + static_cast<std::size_t>(value >> shift);
}

std::uint64_t histogram::upper_bound_of(std::size_t bucket) noexcept {
  if (bucket < 2 * sub_count)
    return bucket;
  auto shift = bucket / sub_count - 1;
  auto lead = static_cast<std::uint64_t>(bucket - shift * sub_count);
  return (lead << shift) + ((std::uint64_t{1} << shift) - 1);
}

void histogram::record(std::uint64_t value) noexcept {
  ++buckets_[bucket_of(value)];
  ++count_;
  max_ = std::max(max_, value);
}

std::uint64_t histogram::quantile(double fraction) const noexcept {
  auto rank = static_cast<std::uint64_t>(
    std::ceil(std::clamp(fraction, 0.0, 1.0) * static_cast<double>(count_)));
  std::uint64_t seen = 0;
  for (std::size_t bucket = 0; bucket < bucket_count; ++bucket) {
    seen += buckets_[bucket];
    if (seen >= rank && seen > 0)
      return std::min(upper_bound_of(bucket), max_);
  }
  return max_;
}

std::map<std::string, double> histogram::latencies() const {
  const auto us = [this](double fraction) {
    return static_cast<double>(quantile(fraction)) / 1000;
  };
  return {{"count", static_cast<double>(count_)},
          {"p50_us", us(0.5)},
          {"p90_us", us(0.9)},
          {"p99_us", us(0.99)},
          {"p99.9_us", us(0.999)},
          {"max_us", us(1)}};
}

} // namespace caucus::cli
