// Starts the actor that sends client events to other nodes.
#pragma once

#include "actors/services/actor_registry.hpp"

namespace caucus {

/// `boot` identifies this run of the process. It must match the boot id that
/// this node sends when it connects to other nodes.
[[nodiscard]] broker_actor spawn_broker(caf::actor_system& system,
                                        const actor_registry& actors,
                                        boot_id boot);

} // namespace caucus
