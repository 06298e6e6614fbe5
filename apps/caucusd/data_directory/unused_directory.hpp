// Moves an unused single-node database aside, such as the one created when the
// Debian package first starts. The node can then bootstrap or join a cluster.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "storage/rocks/database.hpp"

namespace caucus::node {

/// Whether the shard's tables or Raft log contain user, conversation or
/// operator data. Also true if the shard cannot be read.
[[nodiscard]] bool is_shard_used(storage::database& db, shard_id shard);

/// Opens the database. If `cluster` configures a cluster and the database is
/// unused, moves it to the subdirectory `unused-N` and opens an empty one.
[[nodiscard]] expected<std::unique_ptr<storage::database>>
open_data_directory(const storage::database_options& options,
                    const cluster_config& cluster);

} // namespace caucus::node
