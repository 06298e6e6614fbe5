// Caches a string that is slow to compute, such as the RocksDB part of
// /metrics.
#pragma once

#include "support/thread_name.hpp"

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace caucus::node {

/// Recomputes a string periodically on a background thread, so that readers
/// never wait for the disk. The constructor calls `make` once synchronously,
/// and the destructor stops the thread. Thread safe.
class refreshed_text {
public:
  refreshed_text(std::function<std::string()> make,
                 std::chrono::milliseconds interval)
    : make_(std::move(make)), text_(make_()),
      thread_([this, interval](const std::stop_token& stop) {
        name_this_thread("metrics");
        refresh(stop, interval);
      }) {}

  [[nodiscard]] std::string get() const {
    const std::lock_guard guard{mutex_};
    return text_;
  }

private:
  void refresh(const std::stop_token& stop,
               std::chrono::milliseconds interval) {
    std::unique_lock guard{mutex_};
    while (!wake_.wait_for(guard, stop, interval,
                           [&stop] { return stop.stop_requested(); })) {
      guard.unlock();
      auto text = make_();
      guard.lock();
      text_ = std::move(text);
    }
  }

  const std::function<std::string()> make_;
  mutable std::mutex mutex_;
  std::condition_variable_any wake_;
  std::string text_;
  std::jthread thread_; // declared last, because it uses the other members
};

} // namespace caucus::node
