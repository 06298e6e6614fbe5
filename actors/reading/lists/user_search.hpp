// Searches the users who share a conversation with the caller (co-members).
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/actor_registry.hpp"

namespace caucus {

/// Handles `user.search` within `request.conv`, or within all of the user's
/// conversations if it is empty. Runs on the shard actor `self`.
task<frame::reply> search_known_users(caf::scheduled_actor* self,
                                      const actor_registry& actors,
                                      user_id user, cancel_token by,
                                      frame::user_search request);

/// Returns a frame::profile_page of the requested users who share a
/// conversation with `user`. Other users' rows are never read, so neither
/// timing nor rate-limit cost reveals whether they exist. Runs on the shard
/// actor `self`.
task<frame::reply> read_co_member_profiles(caf::scheduled_actor* self,
                                           const actor_registry& actors,
                                           user_id user, cancel_token by,
                                           frame::profile_get request);

} // namespace caucus
