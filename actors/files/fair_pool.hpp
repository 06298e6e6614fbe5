// Limits the number of concurrent jobs, and serves callers round-robin.
#pragma once

#include "actors/runtime/fair_queue.hpp"

#include <functional>
#include <string>
#include <vector>

namespace caucus {

class fair_pool {
public:
  /// Called with a slot number, which the job must later `release`, or with
  /// nullopt if the queue is full.
  using job = std::function<void(std::optional<std::size_t> slot)>;

  fair_pool(std::size_t slots, std::size_t waiting_max)
    : waiting_(waiting_max) {
    while (slots > 0)
      free_.push_back(--slots);
  }

  void add(const std::string& caller, job start) {
    if (!free_.empty()) {
      const auto slot = free_.back();
      free_.pop_back();
      start(slot);
    } else if (const auto dropped = waiting_.push(caller, std::move(start))) {
      (*dropped)(std::nullopt);
    }
  }

  void release(std::size_t slot) {
    if (const auto next = waiting_.pop())
      (*next)(slot);
    else
      free_.push_back(slot);
  }

private:
  std::vector<std::size_t> free_;
  fair_queue<std::string, job> waiting_;
};

} // namespace caucus
