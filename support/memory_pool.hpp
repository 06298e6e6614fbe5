// Counts the bytes that several threads hold against a shared limit.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

namespace caucus {

/// Only counts. Its users decide what happens when `used` exceeds `size`.
struct memory_pool {
  std::size_t size = SIZE_MAX; // set before other threads use the pool
  std::atomic<std::size_t> used{0};
  std::atomic<std::size_t> charges{0}; // the number of `pool_charge` objects
};

using memory_pool_ptr = std::shared_ptr<memory_pool>;

/// Counts bytes against a pool until destroyed. Not thread safe.
class pool_charge {
public:
  explicit pool_charge(memory_pool_ptr pool) : pool_(std::move(pool)) {
    ++pool_->charges;
  }
  pool_charge(const pool_charge&) = delete;
  pool_charge& operator=(const pool_charge&) = delete;
  ~pool_charge() {
    set(0);
    --pool_->charges;
  }

  void set(std::size_t bytes) noexcept {
    pool_->used += bytes - bytes_; // a decrease wraps around
    bytes_ = bytes;
  }

  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }
  [[nodiscard]] const memory_pool& pool() const noexcept { return *pool_; }

private:
  memory_pool_ptr pool_;
  std::size_t bytes_ = 0;
};

} // namespace caucus
