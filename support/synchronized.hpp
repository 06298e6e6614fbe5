// A value that one thread replaces while others read it.
#pragma once

#include <mutex>
#include <utility>

namespace caucus {

/// Thread safe. Readers get a copy, so put a large value behind a `shared_ptr`.
template <class T>
class synchronized {
public:
  synchronized() = default;
  explicit synchronized(T value) : value_(std::move(value)) {}

  [[nodiscard]] T get() const {
    std::lock_guard lock{mutex_};
    return value_;
  }

  void set(T value) {
    std::lock_guard lock{mutex_};
    std::swap(value_, value); // the old value is destroyed outside the lock
  }

  /// Calls `change` with a reference to the value, while holding the lock.
  void update(auto change) {
    std::lock_guard lock{mutex_};
    change(value_);
  }

private:
  mutable std::mutex mutex_;
  T value_{};
};

} // namespace caucus
