// Converts a node's cumulative counters into per-interval samples.
#pragma once

#include "cluster/activity/activity_sample.hpp"
#include "model/limits/node.hpp"
#include "model/time.hpp"

#include <functional>
#include <optional>
#include <utility>

namespace caucus::cluster {

/// Takes a sample whenever the clock passes a multiple of
/// limits::activity_step, so that all nodes sample at the same time.
class activity_meter {
public:
  /// `read_totals` returns the counters accumulated since the node started.
  /// Returns nullopt if no sample is due.
  [[nodiscard]] std::optional<activity_sample>
  take_sample(unix_ms now,
              const std::function<activity_sample()>& read_totals) {
    const auto step = now / in_ms(limits::activity_step);
    if (std::exchange(step_, step).value_or(step) == step)
      return std::nullopt;
    auto sample = read_totals();
    const auto before = std::exchange(totals_, sample);
    sample.messages -= before.messages;
    sample.errors -= before.errors;
    for (std::size_t i = 0; i < before.deliveries.size(); ++i)
      sample.deliveries.at(i) -= before.deliveries[i];
    while (!sample.deliveries.empty() && sample.deliveries.back() == 0)
      sample.deliveries.pop_back();
    return sample;
  }

private:
  std::optional<std::int64_t> step_;
  activity_sample totals_;
};

} // namespace caucus::cluster
