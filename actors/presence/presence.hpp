// Creates presence actors, one per online user.
#pragma once

#include "actors/messages/interfaces/presence.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// `before` is the user's last known presence. `term` is the Raft term in which
/// this node leads the user's shard.
presence_actor spawn_presence(caf::actor_system& system, services_ptr services,
                              const frame::presence_row& before,
                              shard_actor shard, log_term term);

} // namespace caucus
