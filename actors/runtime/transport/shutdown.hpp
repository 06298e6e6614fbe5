// Shuts down CAF's remoting without leaking messages.
#pragma once

#include <caf/actor_system.hpp>

namespace caucus {

/// Closes all connections to other nodes. Call it when all our actors have
/// ended, and before the actor system ends. Blocks for a moment.
void end_remoting(caf::actor_system& system);

} // namespace caucus
