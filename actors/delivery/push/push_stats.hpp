// Push notification counters and a dead-letter list, for operators.
#pragma once

#include "actors/services/backlog_age.hpp"
#include "model/conversations/message.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <atomic>
#include <deque>
#include <mutex>

namespace caucus {

/// A push notification that was abandoned.
struct dead_push {
  unix_ms at_ms = 0;
  user_id user{};
  conv_id conv{};
  std::string device{};
  std::string why{};
};

/// The totals of a node's pushers. Thread safe.
class push_stats {
public:
  std::atomic<std::uint64_t> sent{0};   // accepted by a push service
  std::atomic<std::uint64_t> failed{0}; // failed attempts
  std::atomic<std::uint64_t> gone{0};   // devices that were unregistered
  std::atomic<std::size_t> waiting{0};  // in flight or awaiting a retry
  backlog_age backlog; // due notifications that wait for capacity

  void give_up(dead_push push) {
    const std::lock_guard lock{mutex_};
    ++dropped_;
    if (dead_.size() == limits::push_dead_max)
      dead_.pop_front();
    dead_.push_back(std::move(push));
  }

  [[nodiscard]] std::uint64_t dropped() const {
    const std::lock_guard lock{mutex_};
    return dropped_;
  }

  /// The most recently abandoned notifications, oldest first.
  [[nodiscard]] std::vector<dead_push> dead() const {
    const std::lock_guard lock{mutex_};
    return {dead_.begin(), dead_.end()};
  }

private:
  mutable std::mutex mutex_;
  std::uint64_t dropped_ = 0;
  std::deque<dead_push> dead_;
};

} // namespace caucus
