// The relay actor, which delivers frames to the connections of one I/O thread.
#pragma once

#include "actors/runtime/pinned.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Starts the relay of the I/O thread that runs `unit`.
relay_actor spawn_relay(io_unit& unit, services_ptr services);

} // namespace caucus
