// Counts open connections, so that the listener can enforce the connection
// limit and a graceful shutdown can wait for them to close.
#pragma once

#include "net/admission/address_guard.hpp"
#include "net/admission/eviction_order.hpp"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>
#include <thread>
#include <utility>

namespace caucus::net {

/// Counts the open connections of all I/O threads. Thread safe.
class connection_gauge {
public:
  /// Counts one more connection. Returns false if `max` are open already.
  [[nodiscard]] bool enter(std::size_t max) noexcept {
    if (open_.fetch_add(1, std::memory_order_relaxed) < max)
      return true;
    leave();
    return false;
  }

  /// Like `enter`, but at the limit tries to evict a connection in favour of
  /// the IP prefix `newcomer`. Unauthenticated connections go first.
  [[nodiscard]] bool enter_or_evict(std::size_t max, address_key newcomer) {
    if (enter(max))
      return true;
    return (anonymous_.evict_above(0)
            || authenticated_.evict_above(authenticated_.count(newcomer) + 1))
           && enter(max + limits::pending_evictions_max);
  }

  [[nodiscard]] eviction_order& evictable(bool is_authenticated) noexcept {
    return is_authenticated ? authenticated_ : anonymous_;
  }

  void leave() noexcept { open_.fetch_sub(1, std::memory_order_release); }

  [[nodiscard]] std::size_t open() const noexcept {
    return open_.load(std::memory_order_acquire);
  }

  /// Waits up to `grace` for all connections to close. Returns false on
  /// timeout.
  bool wait_none(std::chrono::milliseconds grace) const {
    const auto end = std::chrono::steady_clock::now() + grace;
    while (open() != 0 && std::chrono::steady_clock::now() < end)
      std::this_thread::sleep_for(std::chrono::milliseconds{5});
    return open() == 0;
  }

private:
  std::atomic<std::size_t> open_{0};
  eviction_order anonymous_;
  eviction_order authenticated_;
};

/// RAII handle that counts one connection from accept until it closes.
class connection_slot {
public:
  connection_slot() = default;
  /// Requires a preceding successful `gauge.enter`.
  explicit connection_slot(connection_gauge& gauge) noexcept : gauge_(&gauge) {}

  /// Keeps the connection counted against its client's per-IP limit as well.
  void count(address_guard::pass by) noexcept { by_ = std::move(by); }

  [[nodiscard]] address_key ip_prefix() const noexcept {
    return by_.ip_prefix();
  }

  /// Lists the connection for eviction, unless its client is exempt from IP
  /// limits. A proxy's connection belongs to the client of its `request`.
  template <class Closer>
  void allow_eviction(bool is_authenticated, Closer close,
                      const address_guard::pass& request = {}) {
    listed_.reset();
    if (const auto prefix = (request ? request : by_).ip_prefix();
        gauge_ && prefix != 0)
      listed_
        = gauge_->evictable(is_authenticated).add(prefix, std::move(close));
  }

private:
  struct leaver {
    void operator()(connection_gauge* gauge) const noexcept { gauge->leave(); }
  };
  std::unique_ptr<connection_gauge, leaver> gauge_;
  address_guard::pass by_;
  eviction_order::entry listed_;
};

} // namespace caucus::net
