// Chooses where a node tries next to join a cluster, and when.
#pragma once

#include "model/limits.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace caucus::net {

/// Addresses, ordered by the time of their next try. After each failure an
/// address waits longer, from limits::discovery_retry_min to
/// discovery_retry_max. Anybody on the network can spread rumours. So beyond
/// limits::discovery_addresses_max, a new address replaces the rumour that has
/// failed most often, or is ignored if none has failed. Addresses from the
/// operator stay: a seed that is down now may be the only one tomorrow.
class discovery_schedule {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// `own`: this node's address, which is never tried.
  explicit discovery_schedule(std::string own) : own_(std::move(own)) {}

  /// Adds an address. If it is new, it is due at once. `rumour`: it came from a
  /// multicast datagram.
  void add(const std::string& address, time_point now, bool rumour = false) {
    if (address == own_)
      return;
    if (const auto known = entries_.find(address); known != entries_.end())
      known->second.rumour = known->second.rumour && rumour;
    else if (entries_.size() < limits::discovery_addresses_max || make_room())
      entries_.emplace(address,
                       entry{now, limits::discovery_retry_min, rumour});
  }

  /// Returns the address that has been due for longest, if any, and schedules
  /// its next try as if this one will fail.
  [[nodiscard]] std::optional<std::string> next(time_point now) {
    const auto first = std::min_element(
      entries_.begin(), entries_.end(),
      [](const auto& a, const auto& b) { return a.second.due < b.second.due; });
    if (first == entries_.end() || first->second.due > now)
      return std::nullopt;
    auto& [address, turn] = *first;
    turn.due = now + turn.pause;
    turn.pause = std::min<std::chrono::milliseconds>(
      turn.pause * 2, limits::discovery_retry_max);
    return address;
  }

  [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }

private:
  struct entry {
    time_point due;
    std::chrono::milliseconds pause{}; // grows with each failed try
    bool rumour = false;
  };

  bool make_room() {
    const auto wait = [](const auto& one) {
      return one.second.rumour ? one.second.pause : std::chrono::milliseconds{};
    };
    const auto worst = std::ranges::max_element(entries_, {}, wait);
    if (wait(*worst) <= limits::discovery_retry_min)
      return false; // all are seeds or have not been tried yet
    entries_.erase(worst);
    return true;
  }

  std::string own_;
  std::map<std::string, entry> entries_;
};

} // namespace caucus::net
