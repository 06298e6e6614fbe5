// Searches messages, and lists mentions and threads, in a user's conversations.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/actor_registry.hpp"

namespace caucus {

/// Handles `msg.search` without `conv`. Runs on the user's shard actor, `self`.
task<frame::reply> search_own_messages(caf::scheduled_actor* self,
                                       const actor_registry& actors,
                                       user_id user, cancel_token by,
                                       frame::msg_search request);

task<frame::reply> list_own_mentions(caf::scheduled_actor* self,
                                     const actor_registry& actors, user_id user,
                                     cancel_token by,
                                     frame::mention_list request);

task<frame::reply> list_own_threads(caf::scheduled_actor* self,
                                    const actor_registry& actors, user_id user,
                                    cancel_token by,
                                    frame::thread_list request);

} // namespace caucus
