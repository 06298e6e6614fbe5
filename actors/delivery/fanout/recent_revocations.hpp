// Caches recent token revocations that a new connection may have missed.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "model/limits.hpp"

#include <deque>
#include <unordered_map>

namespace caucus {

/// Closes a race: the user's shard validates the token in a client's `hello`
/// command shortly before the relay actor registers the connection, so a
/// revocation in between would find no connection to close. The relay therefore
/// checks new connections against this cache. Not thread safe.
class recent_revocations {
public:
  void add(const revoke_connections& revocation) {
    if (!by_user_.insert_or_assign(revocation.user, revocation.rule).second)
      std::erase(order_, revocation.user); // move the user to the back
    order_.push_back(revocation.user);
    if (order_.size() > limits::revocations_kept_max) {
      by_user_.erase(order_.front());
      order_.pop_front();
    }
  }

  /// Returns the rule for which of the user's tokens are valid, as of the
  /// latest cached revocation. Null if none is cached.
  [[nodiscard]] const token_rule* find(const user_id& user) const {
    const auto i = by_user_.find(user);
    return i == by_user_.end() ? nullptr : &i->second;
  }

private:
  std::unordered_map<user_id, token_rule> by_user_;
  std::deque<user_id> order_; // the oldest first
};

} // namespace caucus
