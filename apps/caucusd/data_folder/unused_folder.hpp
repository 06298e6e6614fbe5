// Sets aside the folder of a single node that nobody has used, such as the one
// that the package starts. The node can then found or join a cluster.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "storage/rocks/database.hpp"

namespace caucus::node {

/// Whether the payload of a log entry makes the folder count as used. The
/// commands that a node writes by itself do not. Unreadable ones do.
[[nodiscard]] bool is_batch_used(std::string_view payload);

/// Opens the store. If `cluster` asks for a cluster and the store is unused,
/// moves it to the subfolder `unused-N` first, and opens an empty one.
[[nodiscard]] storage::database::result
open_data_folder(const storage::database_options& options,
                 const cluster_config& cluster);

} // namespace caucus::node
