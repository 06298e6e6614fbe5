// The shard actor, which dispatches requests to one shard's conversations and
// users.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Spawns a shard's conversation and presence actors on demand, stops them when
/// idle, and replaces them after a failure.
///
/// Serves calls only while this node leads the shard, has applied the Raft log,
/// and has loaded the online users. Otherwise calls fail with
/// errc::unavailable, and connection updates are ignored, because the next
/// leader collects them anew. For the control group, this actor only reports
/// leadership.
///
/// Runs on CAF's thread pool for the node's lifetime. It is spawned before its
/// replica, so it sends proposals through the router.
[[nodiscard]] shard_actor spawn_shard(caf::actor_system& system,
                                      services_ptr services, shard_id shard);

} // namespace caucus
