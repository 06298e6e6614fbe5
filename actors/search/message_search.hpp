// Starts a search, or the list of mentions, in the conversations of a user.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/actor_registry.hpp"

namespace caucus {

/// Answers a `msg.search` that has no `conv`. The actor `self` of the user's
/// shard waits for the readers.
task<frame::reply> search_own_messages(caf::scheduled_actor* self,
                                       const actor_registry& actors,
                                       user_id user, cancel_token by,
                                       frame::msg_search request);

task<frame::reply> list_own_mentions(caf::scheduled_actor* self,
                                     const actor_registry& actors, user_id user,
                                     cancel_token by,
                                     frame::mention_list request);

} // namespace caucus
