// Limits how many users can have low-priority requests in flight at once.
#pragma once

#include "model/limits/admission_queue.hpp"
#include "model/time.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

namespace caucus {

/// Admission control for one I/O thread. Without it, thousands of clients with
/// a few reads each would fill the actor mailboxes and delay chat messages. All
/// connections of a user share one slot, so a single user cannot take every
/// slot.
class admission_queue {
public:
  using user_key = std::uint64_t;
  using ticket = std::uint64_t; // never 0

  struct lease {
    user_key user = 0;
    mono_ms ends = 0;
  };
  /// Invoked when a waiting connection is admitted. Must not re-enter the
  /// queue.
  using grant = std::function<void(lease, mono_ms now)>;

  /// Returns a time-limited slot (a lease) for the user's requests, or nothing
  /// if all slots are taken. The caller may then queue with `wait`.
  [[nodiscard]] std::optional<lease> try_enter(user_key user, mono_ms now) {
    admit_waiting(now);
    if (is_full() && !slots_.contains(user))
      return std::nullopt;
    return enter(user, now);
  }

  [[nodiscard]] ticket wait(user_key user, grant then) {
    waiting_.try_emplace(++last_ticket_, user, std::move(then));
    return last_ticket_;
  }

  void cancel(ticket waiter) { waiting_.erase(waiter); }

  /// Gives up a connection's slot. Call this once per lease, even if it has
  /// expired.
  void leave(const lease& held, mono_ms now) {
    if (const auto i = slots_.find(held.user); i != slots_.end()
                                               && i->second.ends == held.ends
                                               && --i->second.leases == 0)
      slots_.erase(i);
    admit_waiting(now);
  }

  /// Reclaims expired slots and admits waiting connections in FIFO order.
  void admit_waiting(mono_ms now) {
    if (is_full())
      std::erase_if(slots_,
                    [now](const auto& one) { return one.second.ends <= now; });
    while (!is_full() && !waiting_.empty()) {
      const auto next = waiting_.extract(waiting_.begin());
      const auto& [user, then] = next.mapped();
      then(enter(user, now), now);
    }
  }

private:
  struct slot {
    mono_ms ends = 0;
    std::size_t leases = 0;
  };

  [[nodiscard]] bool is_full() const {
    return slots_.size() >= limits::admitted_users_max;
  }

  lease enter(user_key user, mono_ms now) {
    auto& own = slots_[user];
    if (own.ends <= now)
      own = {.ends = now + in_ms(limits::admission_lease)};
    ++own.leases;
    return {user, own.ends};
  }

  std::unordered_map<user_key, slot> slots_;
  std::map<ticket, std::pair<user_key, grant>> waiting_; // one per connection
  ticket last_ticket_ = 0;
};

} // namespace caucus
