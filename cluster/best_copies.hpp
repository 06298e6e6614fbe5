// Finds the best copy of each Raft group for a backup.
#pragma once

#include "model/ids.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace caucus::cluster {

/// What the copy of one node's store contains of one Raft group.
struct raft_group_copy {
  shard_id shard{};
  /// The copy contains at least the log entries up to here, applied.
  log_index applied{};
  log_term term{}; // the replica's term when the copy began
  /// When the copy began, the replica led its group and had applied every
  /// acknowledged entry.
  bool leads = false;

  bool operator==(const raft_group_copy&) const = default;
};

/// The copy from which to read a shard.
struct best_copy {
  /// Index into the list of copies. Empty if no copy contains the shard.
  std::optional<std::size_t> from{};
  log_index applied{};
  /// True if this copy has everything that was acknowledged before the backup
  /// began. False if the newest entries may be missing.
  bool current = false;
};

/// Picks for each shard the copy that has applied most. Skips replicas that
/// have applied nothing: they are still waiting for their first snapshot. A
/// leader does not count if another copy has a newer term.
[[nodiscard]] std::vector<best_copy>
best_copies(const std::vector<std::vector<raft_group_copy>>& copies);

} // namespace caucus::cluster
