// Keeps pushes for the online members of large groups out of the logs.
#pragma once

#include "actors/runtime/actor_scoped.hpp"
#include "actors/services/requests.hpp"
#include "storage/rocks/state_store.hpp"

#include <map>
#include <set>
#include <utility>
#include <vector>

namespace caucus {

/// Nobody sends `mark.delivered` in a large group, so everybody seems to lack
/// each message. The push for a member who is online waits here for
/// limits::push_patience, in case the connection turns out to be dead. A crash
/// loses it. Part of the pusher.
class held_pushes : actor_scoped {
public:
  held_pushes(caf::scheduled_actor* self, const actor_registry& actors,
              storage::state_store& state)
    : self_(self), actors_(actors), state_(state) {}

  /// Returns the other pushes, which the caller must queue. Never fails.
  task<std::vector<queue_push>> hold_for_online(std::vector<queue_push> pushes);

private:
  using key = std::pair<conv_id, user_id>;

  struct held_push {
    queue_push push;
    mono_ms until = 0;
  };

  task<std::set<user_id>> find_online(std::vector<queue_push> pushes);
  void hold(queue_push push);
  task<> recheck_until_empty();
  task<> recheck(std::vector<queue_push> pushes);
  task<> settle(queue_push push, bool is_online);

  caf::scheduled_actor* self_;
  const actor_registry& actors_;
  storage::state_store& state_;
  std::map<key, held_push> held_;
  bool is_rechecking_ = false;
};

} // namespace caucus
