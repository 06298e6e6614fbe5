// Lets the node that makes a backup read this node's shards.
#pragma once

#include "actors/services/services.hpp"
#include "storage/rocks/database.hpp"

namespace caucus {

/// Spawns the actor that reads local shards for backups. It lives as long as
/// the node, and has its own thread, because reads block.
/// `cache_percent` scales `limits::backup_log_memory_bytes`.
backup_source_actor spawn_backup_source(caf::actor_system& system,
                                        services_ptr services,
                                        storage::database* db,
                                        std::size_t cache_percent);

/// The log holds of the finished backups that this node has been told about.
[[nodiscard]] std::vector<log_hold> load_log_holds(storage::node_store& facts);

} // namespace caucus
