// Purges all shards immediately, at an operator's request.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Only starts and monitors the purges, which continue if this node stops.
[[nodiscard]] purge_coordinator_actor
spawn_purge_coordinator(caf::actor_system& system, services_ptr services);

} // namespace caucus
