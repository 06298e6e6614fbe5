// Backs the cluster up on an interval, and when an operator asks.
#pragma once

#include "actors/services/services.hpp"
#include "storage/backup/cipher.hpp"
#include "storage/backup/policy.hpp"
#include "storage/files/object_store.hpp"
#include "storage/rocks/database.hpp"

#include <filesystem>

namespace caucus {

struct backup_deps {
  services_ptr services;
  cluster_id cluster;
  files::object_store_ptr target; // null: only when an operator names a folder
  backups::cipher key;
  backups::policy rules;
  std::filesystem::path token_key; // a file in the data folder
  storage::node_store* facts;
};

/// Lives as long as the node, on its own thread, which a backup blocks.
backup_actor spawn_backup(caf::actor_system& system, backup_deps deps);

} // namespace caucus
