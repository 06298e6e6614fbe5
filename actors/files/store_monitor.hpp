// Keeps this node's file store in step with the cluster.
#pragma once

#include "actors/services/services.hpp"
#include "storage/files/store_manager.hpp"

namespace caucus {

/// STORE KEEPER: one per node. Tells a files::store_manager what the cluster
/// knows, and commits the layouts that it asks for.
using store_monitor_actor = caf::typed_actor<
  // From an operator. Answers when the move has begun. errc::conflict, with a
  // text for people: the cluster cannot use that store.
  caf::result<admin_answer>(move_files),
  // INTERNAL: the node sends the first one, when `services` is complete.
  caf::result<void>(caf::tick_atom)>;

/// Lives as long as the node, on its own thread, because stores block.
store_monitor_actor
spawn_store_monitor(caf::actor_system& system, services_ptr services,
                    files::manager_options options,
                    std::shared_ptr<files::guarded_store> store);

} // namespace caucus
