// Immediately erases deleted data from the disks of all nodes (a purge), at an
// operator's request.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// The actor only starts and monitors the erasure of deleted data, which
/// continues if this node stops.
[[nodiscard]] purge_coordinator_actor
spawn_purge_coordinator(caf::actor_system& system, services_ptr services);

} // namespace caucus
