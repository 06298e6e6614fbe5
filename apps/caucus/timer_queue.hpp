// Runs functions at a given time. The caller passes the current time.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <utility>

namespace caucus::cli {

/// Converts seconds to a duration of the steady clock.
inline std::chrono::steady_clock::duration span_of(double seconds) {
  return std::chrono::duration_cast<std::chrono::steady_clock::duration>(
    std::chrono::duration<double>{seconds});
}

/// Functions to call later, sorted by time.
class timer_queue {
public:
  using clock = std::chrono::steady_clock;

  void at(clock::time_point when, std::function<void()> task) {
    due_.emplace(when, std::move(task));
  }

  /// Runs the due callbacks in order. Callbacks that they schedule run in a
  /// later call.
  void run(clock::time_point now) {
    std::multimap<clock::time_point, std::function<void()>> ready;
    while (!due_.empty() && due_.begin()->first <= now)
      ready.insert(ready.end(), due_.extract(due_.begin()));
    for (const auto& [when, task] : ready)
      task();
  }

  /// When the next callback is due. Empty if none is scheduled.
  [[nodiscard]] std::optional<clock::time_point> next() const {
    return due_.empty() ? std::nullopt : std::optional{due_.begin()->first};
  }

private:
  std::multimap<clock::time_point, std::function<void()>> due_;
};

} // namespace caucus::cli
