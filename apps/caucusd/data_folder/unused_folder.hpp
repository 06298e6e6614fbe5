// Sets aside the folder of a single node that nobody has used, such as the one
// that the package starts. The node can then found or join a cluster.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "storage/rocks/database.hpp"

namespace caucus::node {

/// Whether the shard has something of a person, a conversation or an operator,
/// in its tables or in its log. True if it cannot be read.
[[nodiscard]] bool is_shard_used(storage::database& db, shard_id shard);

/// Opens the store. If `cluster` asks for a cluster and the store is unused,
/// moves it to the subfolder `unused-N` first, and opens an empty one.
[[nodiscard]] expected<std::unique_ptr<storage::database>>
open_data_folder(const storage::database_options& options,
                 const cluster_config& cluster);

} // namespace caucus::node
