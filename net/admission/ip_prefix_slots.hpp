// A concurrency limit with a quota per client IP prefix.
#pragma once

#include "model/limits/shares.hpp"
#include "net/admission/client_address.hpp"

#include <memory>
#include <mutex>
#include <unordered_map>

namespace caucus::net {

/// Thread safe. Must outlive its slots.
class ip_prefix_slots {
  struct releaser {
    address_key prefix;
    void operator()(ip_prefix_slots* pool) const { pool->release(prefix); }
  };

public:
  /// RAII handle that releases the slot on destruction.
  using slot = std::unique_ptr<ip_prefix_slots, releaser>;

  /// `reserve` is the number of extra slots for IP prefixes that hold fewer
  /// than `guaranteed`.
  explicit ip_prefix_slots(fair_share share, std::size_t reserve = 0,
                           std::size_t guaranteed
                           = limits::reserved_slots_per_ip_prefix)
    : share_(share), reserve_(reserve), guaranteed_(guaranteed) {}

  /// Returns null if the IP prefix of `address` has reached its quota.
  [[nodiscard]] slot acquire(address_key address) {
    const auto prefix = ip_prefix_of(address);
    std::lock_guard lock{mutex_};
    const auto found = held_.find(prefix);
    const auto held = found == held_.end() ? 0 : found->second;
    const bool is_reserved
      = held < guaranteed_ && used_ < share_.size + reserve_;
    if (!is_reserved && !share_.allows(held, used_))
      return {};
    ++held_[prefix];
    ++used_;
    return {this, {prefix}};
  }

private:
  void release(address_key prefix) {
    std::lock_guard lock{mutex_};
    --used_;
    if (--held_[prefix] == 0)
      held_.erase(prefix);
  }

  const fair_share share_;
  const std::size_t reserve_;
  const std::size_t guaranteed_;
  std::mutex mutex_;
  std::unordered_map<address_key, std::size_t> held_; // guarded by mutex_
  std::size_t used_ = 0;                              // guarded by mutex_
};

} // namespace caucus::net
