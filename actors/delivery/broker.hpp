// Starts the actor that sends frames to other nodes.
#pragma once

#include "actors/services/actor_registry.hpp"

namespace caucus {

/// `boot` must match the boot id that this node sends on its cluster links.
[[nodiscard]] broker_actor spawn_broker(caf::actor_system& system,
                                        const actor_registry& actors,
                                        boot_id boot);

} // namespace caucus
