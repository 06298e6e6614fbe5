// Searches among the people in a user's conversations.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/actor_registry.hpp"

namespace caucus {

/// Answers a `user.search` in its `conv`, or else in all conversations of the
/// user. The shard's actor `self` waits for the readers.
task<frame::reply> search_known_people(caf::scheduled_actor* self,
                                       const actor_registry& actors,
                                       user_id user, cancel_token by,
                                       frame::user_search request);

/// Answers a frame::profile_page with only those who share a conversation with
/// the user. Reads no row of the others, so that neither the time nor the price
/// tells whether they exist. The shard's actor `self` waits for the readers.
task<frame::reply> read_co_member_profiles(caf::scheduled_actor* self,
                                           const actor_registry& actors,
                                           user_id user, cancel_token by,
                                           frame::profile_get request);

} // namespace caucus
