// Runs the background work of the shards that this node leads.
#pragma once

#include "actors/services/services.hpp"
#include "auth/token.hpp"
#include "storage/rocks/purge_store.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus {

namespace storage {
class node_store;
}

struct maintenance_deps {
  services_ptr services;
  storage::state_store* state = nullptr;
  const storage::purge_store* purges = nullptr;
  file_deleter_actor file_deleter;
  storage::node_store* facts = nullptr;
  std::shared_ptr<const auth::token_authority> tokens{};
  bool trusts_clock = false; // --trust-clock
};

/// Runs on a dedicated thread, because it reads from disk. Starts on its first
/// tick.
[[nodiscard]] maintenance_actor spawn_maintenance(caf::actor_system& system,
                                                  maintenance_deps deps);

[[nodiscard]] file_deleter_actor spawn_file_deleter(caf::actor_system& system,
                                                    services_ptr services);

} // namespace caucus
