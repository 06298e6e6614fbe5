// Writes one backup: what the newest one lacks, and then a manifest.
#pragma once

#include "storage/backup/policy.hpp"
#include "storage/backup/repository.hpp"
#include "storage/rocks/frozen_store.hpp"

#include <functional>
#include <set>

namespace caucus::backups {

/// The cluster to back up.
struct source {
  /// Reads from the same replica of a shard each time. Throws if that fails.
  std::function<storage::frozen_page(const storage::frozen_query&)> read;
  files::file_store& uploads;
  wall_clock now;
  /// Called between any two steps. Throws to end the work.
  std::function<void()> on_progress = [] {};
  /// Called once, when the last backup is known, so the tables are never older
  /// than that. May add to the draft. Returns the shards without a replica in
  /// reach.
  std::function<std::set<shard_id>(manifest&)> freeze
    = [](manifest&) { return std::set<shard_id>{}; };
};

struct written_backup {
  manifest written;
  std::string file_problem{}; // why a file is missing
  std::string found_damage{}; // in earlier backups; this one does not have it
};

/// `draft` or `freeze` sets `writer`, `format`, `horizon_ms` and `behind`.
/// `freeze` adds to the last backup's `token_key`. An absent shard stays as the
/// last backup has it. After a failure the earlier backups are whole, and the
/// next call uses what was sent.
[[nodiscard]] written_backup write_backup(repository& target,
                                          const source& from, manifest draft,
                                          const policy& rules);

} // namespace caucus::backups
