// Reads the presence of many users. The results ignore blocks, omit unknown
// users and have no order.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Fails with errc::unavailable unless this node serves the users' shards.
task<std::vector<frame::presence_row>>
read_local_presence(caf::scheduled_actor* self, const node_services* services,
                    std::vector<user_id> users);

/// Sends one request to each other node that leads a shard of the users. Fails
/// if any request fails, because a partial result would show users as offline.
task<std::vector<frame::presence_row>>
gather_presence(caf::scheduled_actor* self, const node_services* services,
                std::vector<user_id> users);

} // namespace caucus
