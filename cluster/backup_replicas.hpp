// Selects the most up-to-date replica of each Raft group for a backup.
#pragma once

#include "model/ids.hpp"
#include "support/version_marks.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace caucus::cluster {

/// The state of one Raft group in a snapshot of a node's database.
struct raft_group_copy {
  shard_id shard{};
  /// All Raft log entries up to this index are applied in the snapshot.
  log_index applied{};
  log_term term{}; // the replica's term when the snapshot was taken
  /// True if, when the snapshot was taken, the replica was the leader and had
  /// applied every acknowledged Raft log entry.
  bool leads = false;
  bool is_damaged = false; // see node_status::has_damaged_data

  static constexpr std::tuple added_fields{
    added_field{&raft_group_copy::is_damaged, 5}};

  bool operator==(const raft_group_copy&) const = default;
};

/// The database snapshot from which a backup reads a shard.
struct best_copy {
  /// The snapshot's position in the list passed to `best_copies`. Empty if no
  /// snapshot contains the shard.
  std::optional<std::size_t> from{};
  log_index applied{};
  /// True if the snapshot has every write that was acknowledged before the
  /// backup began. False if the newest writes may be missing.
  bool current = false;
};

/// Picks the snapshot with the highest applied index for each shard. Skips new
/// replicas that have applied nothing yet. A replica's claim to be the leader
/// is ignored if another replica has a newer term. A damaged replica is picked
/// only if there is no other.
[[nodiscard]] std::vector<best_copy>
best_copies(const std::vector<std::vector<raft_group_copy>>& copies);

} // namespace caucus::cluster
