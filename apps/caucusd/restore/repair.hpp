// `caucusd --repair`: repairs a damaged store.
#pragma once

#include <filesystem>

namespace caucus::node {

/// Replaces a damaged store by a repaired one. The old one stays beside it as
/// `db.damaged-N`. Prints what is lost, and after a loss begins a new cluster.
/// If the cluster had other nodes, leaves the repaired store in `repaired`
/// instead, for `caucus admin restore`. Returns the program's exit code.
[[nodiscard]] int repair_folder(const std::filesystem::path& data);

} // namespace caucus::node
