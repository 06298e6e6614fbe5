// The relay actor, which delivers events to the client connections of one I/O
// thread.
#pragma once

#include "actors/runtime/pinned.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Starts the actor that delivers events to the connections of one I/O thread.
/// It runs on that thread's executor, `unit`.
/// `index` is the relay's position in `actor_handles::relays`.
relay_actor spawn_relay(io_unit& unit, services_ptr services,
                        std::size_t index = 0);

} // namespace caucus
