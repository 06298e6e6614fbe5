// `caucusd --repair`: repairs a corrupt database.
#pragma once

#include <filesystem>

namespace caucus::node {

/// Repairs a corrupt database, prints what was lost, and returns the exit code.
/// On a single node, the result replaces the database under a new cluster id,
/// and the original is kept as `db.damaged-N`. In a multi-node cluster, the
/// result is left in `repaired` for `caucus admin restore`.
[[nodiscard]] int repair_directory(const std::filesystem::path& data);

} // namespace caucus::node
