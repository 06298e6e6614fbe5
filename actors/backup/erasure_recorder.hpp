// The actor that adds each account deletion to the list in this node's backup
// destinations, without waiting for the next backup.
#pragma once

#include "actors/backup/backup.hpp"

namespace caucus {

/// `deps.target` must keep working while the node stops, until
/// `node_status::has_stopped`. Runs on a dedicated thread, so that a long
/// backup cannot delay it.
erasure_recorder_actor spawn_erasure_recorder(caf::actor_system& system,
                                              backup_deps deps,
                                              storage::state_store* state);

/// Blocks until the recorder has written what it knows, for at most
/// `limits::erasure_stop_wait`. Call it before the other actors end.
void finish_recording_erasures(caf::actor_system& system,
                               node_services& services);

} // namespace caucus
