// The thread pool for password hashing. Serves client IP prefixes round-robin.
#pragma once

#include "actors/runtime/fair_queue.hpp"
#include "model/limits.hpp"
#include "net/admission/client_address.hpp"
#include "support/thread_name.hpp"

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace caucus::redis {

/// Thread safe.
class password_workers {
public:
  /// A hashing job, called exactly once. `has_turn` is false, meaning "do not
  /// hash", if the client has disconnected, the queue is full, or the job has
  /// timed out.
  using work = std::function<void(bool has_turn)>;

  explicit password_workers(std::size_t threads) {
    for (std::size_t i = 0; i < threads; ++i)
      threads_.emplace_back([this](std::stop_token stop) {
        name_this_thread("hasher");
        serve(stop);
      });
  }

  void push(const net::caller& from, work run) {
    std::unique_lock lock{mutex_};
    const auto dropped = jobs_.push(
      net::ip_prefix_of(from.address),
      {std::move(run), from.client, clock::now() + limits::password_turn_time});
    lock.unlock();
    has_job_.notify_one();
    if (dropped)
      dropped->run(false);
  }

private:
  using clock = std::chrono::steady_clock;

  struct job {
    work run;
    cancel_token client;
    clock::time_point deadline;
  };

  void serve(const std::stop_token& stop) {
    std::unique_lock lock{mutex_};
    while (has_job_.wait(lock, stop, [this] { return !jobs_.empty(); })) {
      const auto next = *jobs_.pop();
      lock.unlock();
      next.run(!next.client.has_left() && clock::now() < next.deadline);
      lock.lock();
    }
  }

  std::mutex mutex_;
  std::condition_variable_any has_job_;
  fair_queue<net::address_key, job> jobs_{limits::passwords_waiting_max};
  std::vector<std::jthread> threads_; // last, so they are joined first
};

} // namespace caucus::redis
