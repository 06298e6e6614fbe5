// Writes one backup: the changes since the previous backup, then a manifest.
#pragma once

#include "storage/backup/policy.hpp"
#include "storage/backup/repository.hpp"
#include "storage/rocks/frozen_store.hpp"

#include <functional>
#include <set>

namespace caucus::backups {

/// Thrown by `source::read` if a node has released its snapshot, for example
/// for a purge.
struct snapshot_lost : std::runtime_error {
  using runtime_error::runtime_error;
};

/// The cluster to back up.
struct source {
  /// Reads a batch of a shard's rows or Raft log entries, always from the same
  /// snapshot. Throws if that fails.
  std::function<storage::frozen_page(const storage::frozen_query&)> read;
  files::file_store& uploads;
  wall_clock now;
  /// Called between steps. May throw to cancel the backup.
  std::function<void()> on_progress = [] {};
  /// Takes the snapshots to back up. Called after the previous backup has been
  /// loaded, so that the snapshots are never older than that backup, and again
  /// after `snapshot_lost` or if an upload is absent. May update the draft
  /// manifest. Returns the shards with no reachable replica.
  std::function<std::set<shard_id>(manifest&)> freeze
    = [](manifest&) { return std::set<shard_id>{}; };
};

struct written_backup {
  manifest written;
  std::string file_problem{}; // why a file is missing
  /// Corruption found in earlier backups, which does not affect this backup.
  std::string found_damage{};
  std::vector<log_index> applied{}; // the last entry of each Raft group
};

/// Returns the nodes that wrote the manifests `names`, without duplicates.
[[nodiscard]] std::vector<node_id>
writers_of(const std::vector<std::string>& names);

/// Whether the backup called `name` began before `time`. Needs no encryption
/// key.
[[nodiscard]] bool began_before(const std::string& name, unix_ms time);

/// Writes one backup. The caller sets the manifest fields `writer`, `format`,
/// `high_water_mark_ms` and `behind`, either in `new_manifest` or in the
/// callback `source::freeze`. That callback also adds to the signing keys
/// (`token_key`) inherited from the previous backup. An unreachable shard is
/// carried over from that backup. A shard whose previous backup is damaged is
/// uploaded from scratch. After a failure, earlier backups remain
/// intact, and the next call reuses the objects that were already uploaded.
[[nodiscard]] written_backup write_backup(repository& target,
                                          const source& from,
                                          manifest new_manifest,
                                          const policy& rules);

} // namespace caucus::backups
