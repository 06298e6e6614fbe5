// Counts a conversation's in-flight client requests, in total and per user.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "support/invariant.hpp"

#include <map>
#include <memory>

namespace caucus {

/// A request that has timed out still counts until its work completes.
class open_calls {
  struct counts {
    std::size_t all = 0;
    std::map<user_id, std::size_t> by_user; // zero counts are erased
  };

public:
  /// Counts one in-flight request until `release`, or until it is destroyed. It
  /// may outlive `calls`, as CAF's response handlers may outlive an actor's
  /// state.
  class guard {
  public:
    guard(open_calls& calls, const user_id& user)
      : counts_(calls.counts_),
        user_(counts_->by_user.try_emplace(user).first) {
      ++counts_->all;
      ++user_->second;
    }
    ~guard() { release(); }
    guard(const guard&) = delete;
    guard& operator=(const guard&) = delete;

    void release() noexcept {
      if (const auto held = std::move(counts_)) {
        check_invariant(
          user_->second > 0 && user_->second <= held->all,
          "a user's in-flight calls must be included in the total");
        --held->all;
        if (--user_->second == 0)
          held->by_user.erase(user_);
      }
    }

  private:
    std::shared_ptr<counts> counts_;
    std::map<user_id, std::size_t>::iterator user_;
  };

  [[nodiscard]] std::size_t size() const noexcept { return counts_->all; }

  /// Whether one more in-flight request from `user` fits within the per-caller
  /// quota.
  [[nodiscard]] bool is_within_share(const user_id& user) const {
    if (size() < limits::user_in_flight_max)
      return true;
    const auto own = counts_->by_user.find(user);
    return limits::conversation_call_share.allows(
      own == counts_->by_user.end() ? 0 : own->second, size());
  }

private:
  std::shared_ptr<counts> counts_ = std::make_shared<counts>();
};

} // namespace caucus
