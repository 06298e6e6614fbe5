// The most recent values of a measurement, such as a round-trip time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace caucus {

/// The lower of the two middle values if their number is even. 0 if there are
/// no values.
[[nodiscard]] inline std::int64_t median_of(std::vector<std::int64_t> values) {
  std::ranges::sort(values);
  return values.empty() ? 0 : values[(values.size() - 1) / 2];
}

/// Keeps the last `Count` values, so that a few outliers do not move the
/// median.
template <std::size_t Count>
class recent_samples {
public:
  void add(std::int64_t value) {
    if (values_.size() == Count)
      values_.erase(values_.begin());
    values_.push_back(value);
  }

  [[nodiscard]] std::int64_t median() const { return median_of(values_); }

  /// Whether the newest value reaches `limit`, and so do over half of `Count`.
  [[nodiscard]] bool stay_above(std::int64_t limit) const {
    const auto is_high = [limit](auto value) { return value >= limit; };
    const std::size_t high = std::ranges::count_if(values_, is_high);
    return high > Count / 2 && is_high(values_.back());
  }

private:
  std::vector<std::int64_t> values_; // oldest first
};

} // namespace caucus
