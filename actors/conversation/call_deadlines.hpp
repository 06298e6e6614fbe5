// Timeouts for client requests that wait for a Raft commit.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace caucus {

/// Tracks client requests (calls) in arrival order, each with a deadline of
/// `limits::command_timeout`. A timeout fails the call but does not cancel its
/// Raft command. Completed calls need no explicit removal: copies of a
/// `Promise` share their state, so `pending()` detects completion.
template <class Promise>
class call_deadlines {
public:
  using promises = std::vector<Promise>;

  void add(Promise call, mono_ms now) {
    drop_completed();
    // Remove completed requests that have accumulated behind a slow request.
    if (calls_.size() >= 2 * limits::conversation_pending_max)
      std::erase_if(calls_, [](const auto& x) { return !x.promise.pending(); });
    calls_.push_back({std::move(call), now});
  }

  /// Removes and returns the calls whose deadline has passed.
  [[nodiscard]] promises expired(mono_ms now) {
    promises out;
    for (; !calls_.empty() && calls_.front().since + age <= now;
         calls_.pop_front())
      if (calls_.front().promise.pending())
        out.push_back(std::move(calls_.front().promise));
    return out;
  }

  /// Removes and returns all pending calls.
  [[nodiscard]] promises abandon() {
    promises out;
    for (auto& [promise, since] : std::exchange(calls_, {}))
      if (promise.pending())
        out.push_back(std::move(promise));
    return out;
  }

  /// Returns the earliest deadline, or nothing if no request is pending.
  [[nodiscard]] std::optional<mono_ms> next() {
    drop_completed();
    if (calls_.empty())
      return std::nullopt;
    return calls_.front().since + age;
  }

  [[nodiscard]] std::size_t size() const noexcept { return calls_.size(); }

private:
  static constexpr mono_ms age = in_ms(limits::command_timeout);

  struct call {
    Promise promise;
    mono_ms since;
  };

  void drop_completed() {
    while (!calls_.empty() && !calls_.front().promise.pending())
      calls_.pop_front();
  }

  std::deque<call> calls_; // the oldest first
};

} // namespace caucus
