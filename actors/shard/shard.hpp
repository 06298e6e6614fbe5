// Passes calls to the conversations and users of one shard.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Starts the conversation and presence actors of one shard when they are
/// needed, counts their calls, ends idle ones and replaces failed ones.
///
/// Life: as long as the node. It serves while this node leads the shard, has
/// applied its log and knows who was online. At other times calls fail with
/// errc::unavailable, and sessions are not kept: the next leader is told all of
/// them. The shard of the control group only reports who leads. Spawned before
/// its replica, so proposals go through the router. Thread: CAF's pool.
[[nodiscard]] shard_actor spawn_shard(caf::actor_system& system,
                                      services_ptr services, shard_id shard);

} // namespace caucus
