// Decides which HTTP request a pusher sends next.
#pragma once

#include "model/ids.hpp"
#include "model/limits/shares.hpp"

#include <algorithm>
#include <list>
#include <map>
#include <optional>

namespace caucus {

/// Serves users in the order of arrival. Unlike `fair_queue`, this queue limits
/// each user's requests in flight, because an unresponsive endpoint holds a
/// request open until limits::push_timeout. Users can make their own endpoints
/// hang, so well-known push services (vendors) have a separate lane. The caller
/// limits the queue's length.
class push_request_queue {
public:
  explicit push_request_queue(std::size_t in_flight_max
                              = limits::push_requests_max) {
    share_.size = in_flight_max;
  }

  void push(const user_id& user, bool is_to_vendor, std::uint64_t number) {
    auto& queue = is_to_vendor ? to_vendors_ : to_others_;
    ++queue.size;
    auto& waiting = queue.by_user[user].waiting;
    if (waiting.empty())
      queue.waiting_users.push_back(user);
    waiting.push_back(number);
  }

  /// Returns the number of a request that may start now. The request counts as
  /// in flight until `finish`.
  std::optional<std::uint64_t> pop() {
    if (const auto number = to_others_.pop(to_vendors_.in_flight, share_))
      return number;
    return to_vendors_.pop(
      std::min(to_others_.in_flight,
               share_.size - limits::push_vendor_requests_min),
      share_);
  }

  /// Call this once for each request that `pop` has returned.
  void finish(const user_id& user, bool is_to_vendor) {
    auto& queue = is_to_vendor ? to_vendors_ : to_others_;
    --queue.size;
    --queue.in_flight;
    --queue.by_user.at(user).in_flight;
    if (queue.count(user) == 0)
      queue.by_user.erase(user);
  }

  // Both counts include the requests in flight.
  [[nodiscard]] std::size_t count(const user_id& user) const {
    return to_vendors_.count(user) + to_others_.count(user);
  }
  [[nodiscard]] std::size_t count_to_vendors() const {
    return to_vendors_.size;
  }

private:
  struct user_requests {
    std::list<std::uint64_t> waiting; // the oldest first
    std::size_t in_flight = 0;
  };

  struct lane {
    std::map<user_id, user_requests> by_user; // idle users are erased
    std::list<user_id> waiting_users;         // in the order of arrival
    std::size_t size = 0;                     // waiting or in flight
    std::size_t in_flight = 0;

    [[nodiscard]] std::size_t count(const user_id& user) const {
      const auto own = by_user.find(user);
      return own == by_user.end()
               ? 0
               : own->second.waiting.size() + own->second.in_flight;
    }

    /// `taken` is the number of slots that the other lane occupies. The cost
    /// does not depend on the queue length, because the loop skips only users
    /// with requests in flight.
    std::optional<std::uint64_t> pop(std::size_t taken,
                                     const fair_share& share) {
      const auto used = taken + in_flight;
      if (used >= share.size)
        return std::nullopt;
      for (auto user = waiting_users.begin(); user != waiting_users.end();
           ++user) {
        auto& own = by_user.at(*user);
        if (!share.allows(own.in_flight, used))
          continue;
        const auto number = own.waiting.front();
        own.waiting.pop_front();
        ++own.in_flight;
        ++in_flight;
        if (own.waiting.empty())
          waiting_users.erase(user);
        return number;
      }
      return std::nullopt;
    }
  };

  fair_share share_ = limits::push_request_share;
  lane to_vendors_;
  lane to_others_;
};

} // namespace caucus
