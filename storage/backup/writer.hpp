// Writes one backup: the changes since the previous backup, then a manifest.
#pragma once

#include "storage/backup/policy.hpp"
#include "storage/backup/repository.hpp"
#include "storage/rocks/frozen_store.hpp"

#include <functional>
#include <map>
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

/// The result of `write_full`.
struct full_backup {
  pending_full request;
  object_ref replaced_rows; // the chunks that it may have reused
  /// Only `base`, `rows` and `bytes` are set.
  shard_index index;
  std::map<std::string, file_id> files; // in use, by object name
  erasure_list erasures;
};

/// Lets a backup leave slow full backups to `write_full`, so that the age of
/// the newest backup does not depend on the size of the store.
struct background_fulls {
  /// The time that the backup may spend on full backups itself.
  std::chrono::milliseconds time_budget{};
  std::map<shard_id, std::shared_ptr<const full_backup>> finished{};
};

struct written_backup {
  manifest written;
  std::string file_problem{}; // why a file is missing
  /// Corruption found in earlier backups, which does not affect this backup.
  std::string found_damage{};
  std::vector<log_index> applied{}; // the last entry of each Raft group
  /// The shards that await `write_full`, with their new indexes.
  std::map<shard_id, object_ref> pending{};
  std::size_t gaps = 0; // how many of them have a gap in their log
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
///
/// Pass `background` for the node's own destination. Without it, this is a
/// one-off backup: all full backups that are due are written now, and no
/// successor of this cluster will delete it.
[[nodiscard]] written_backup
write_backup(repository& target, const source& from, manifest new_manifest,
             const policy& rules,
             const std::optional<background_fulls>& background = {});

/// Writes the full backup that the shard's `index` awaits. Backups and pruning
/// may run meanwhile, but `target` and the snapshots of `from` must be this
/// call's own. Reuses the chunks that earlier attempts have uploaded.
[[nodiscard]] full_backup write_full(repository& target, const source& from,
                                     shard_id shard, const object_ref& index);

} // namespace caucus::backups
