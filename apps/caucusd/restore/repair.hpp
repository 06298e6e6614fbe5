// `caucusd --repair`: repairs a corrupt database.
#pragma once

#include <filesystem>
#include <string>

namespace caucus::node {

struct repair_request {
  std::filesystem::path data{};
  std::string backups{}; // their location, for advice; empty if unknown
  /// Proceed although backups or other nodes may have data that this one lost.
  bool accepts_loss = false;
};

/// Repairs a corrupt database, prints what was lost, and returns the exit code.
/// On a single node, the result replaces the database under a new cluster id,
/// and the original is kept as `db.damaged-N`. In a multi-node cluster, the
/// result is left in `repaired` for `caucus admin restore`.
[[nodiscard]] int repair_directory(const repair_request& request);

} // namespace caucus::node
