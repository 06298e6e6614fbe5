// Takes removed people out of the shards that this node leads.
#pragma once

#include "actors/services/services.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus {

/// Reads the disk, so it has a thread of its own. Starts with its first tick.
[[nodiscard]] sweeper_actor spawn_sweeper(caf::actor_system& system,
                                          services_ptr services,
                                          storage::state_store* store);

} // namespace caucus
