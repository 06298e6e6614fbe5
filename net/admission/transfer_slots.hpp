// Bounds the memory of uploads and downloads, which hold one piece each.
#pragma once

#include "model/limits/transfers.hpp"
#include "net/admission/client_address.hpp"

#include <mutex>
#include <unordered_map>

namespace caucus::net {

/// Thread safe.
class transfer_slots {
public:
  /// False: the address has its share already. Else call `release` later.
  [[nodiscard]] bool acquire(address_key address) {
    std::lock_guard lock{mutex_};
    const auto found = held_.find(site_of(address));
    const auto held = found == held_.end() ? 0 : found->second;
    const bool is_reserved = held < limits::reserved_transfers_per_address
                             && used_ < limits::transfers_max;
    if (!is_reserved && !limits::transfer_share.allows(held, used_))
      return false;
    ++held_[site_of(address)];
    ++used_;
    return true;
  }

  void release(address_key address) {
    std::lock_guard lock{mutex_};
    --used_;
    if (--held_[site_of(address)] == 0)
      held_.erase(site_of(address));
  }

private:
  std::mutex mutex_;
  std::unordered_map<address_key, std::size_t> held_; // guarded by mutex_
  std::size_t used_ = 0;                              // guarded by mutex_
};

} // namespace caucus::net
