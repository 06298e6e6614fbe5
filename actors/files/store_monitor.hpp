// Keeps this node's file store configuration consistent with the cluster-wide
// configuration.
#pragma once

#include "actors/services/services.hpp"
#include "storage/files/store_manager.hpp"

namespace caucus {

namespace storage {
class database;
}

/// STORE MONITOR: one per node. Passes the cluster state to a
/// files::store_manager, and commits the file store configuration changes that
/// it proposes.
using store_monitor_actor = caf::typed_actor<
  // An operator's request to migrate to another file store. Responds once the
  // migration has started. Fails with errc::conflict and a user-facing message
  // if the cluster cannot use that store.
  caf::result<admin_response>(move_files),
  // INTERNAL: timer. The node sends the first tick once `services` is complete.
  caf::result<void>(caf::tick_atom)>;

/// Runs for the node's lifetime on a dedicated thread: file store calls block.
store_monitor_actor
spawn_store_monitor(caf::actor_system& system, services_ptr services,
                    files::manager_options options,
                    std::shared_ptr<files::guarded_store> store,
                    storage::database* db);

} // namespace caucus
