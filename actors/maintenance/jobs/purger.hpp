// Physically removes deleted text from this node's disk.
#pragma once

#include "actors/services/services.hpp"
#include "storage/rocks/purge_store.hpp"

namespace caucus::search {
class node_index;
} // namespace caucus::search

namespace caucus {

/// The purger has the replicas compact their Raft logs, then rewrites the
/// affected database files. Pending purges are stored in the tables, so they
/// resume automatically after downtime or a crash.
///
/// Runs on a dedicated thread, because a step can block for seconds. Starts on
/// its first tick. `index` is null if search is disabled.
[[nodiscard]] purger_actor spawn_purger(caf::actor_system& system,
                                        services_ptr services,
                                        storage::purge_store* store,
                                        search::node_index* index);

} // namespace caucus
