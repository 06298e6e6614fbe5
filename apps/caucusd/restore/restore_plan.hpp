// Inspects the restore sources, and selects the best one for each Raft group.
#pragma once

#include "apps/caucusd/data_directory/identity.hpp"
#include "cluster/newest_log.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"
#include "storage/repair/repair.hpp"

#include <cstddef>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace caucus::node {

/// A restore source: a stopped node's data directory, or an unpacked backup.
struct source_store {
  struct replica {
    replica_id id{};
    cluster::log_tail log{};
    std::set<replica_id> voters{}; // in the latest configuration
    storage::shard_damage damage{};
    /// The stored log is complete from this entry on.
    log_index first_entry{};
    /// Replicas that have applied each other's last command have the same
    /// tables.
    log_index last_command{};
  };

  std::filesystem::path dir{};
  bool is_survivor = false;
  identity owner{};                // `owner.node` is always set
  unix_ms high_water_mark_ms = 0;  // bounds the timestamps in message ids
  unix_ms newest_message_ms = 0;   // 0 if there are no messages
  std::vector<replica> replicas{}; // by Raft group
  cluster::disk_report disks{};
  version_number cluster_version = 0;
  /// `dir`, or the copy of what is readable there if that is corrupt.
  std::filesystem::path database = dir;
  /// See `storage::repair_report`.
  std::vector<std::string> lost_writes{};
  bool may_lack_writes = false;

  [[nodiscard]] bool is_corrupt() const { return database != dir; }
};

/// Throws std::runtime_error if the database is corrupt or in use.
[[nodiscard]] source_store read_source(const std::filesystem::path& dir,
                                       bool is_survivor);

/// Reads a surviving node whose database is corrupt, through a repaired copy in
/// the new directory `scratch`. The caller must hold the lock of `dir`. Throws
/// std::runtime_error if nothing is readable.
[[nodiscard]] source_store
read_corrupt_source(const std::filesystem::path& dir,
                    const std::filesystem::path& scratch);

class restore_plan {
public:
  /// `sources` must list surviving nodes before backups. Throws
  /// std::runtime_error if there are none, or if they belong to different
  /// clusters or have diverged after a rollback.
  explicit restore_plan(std::vector<source_store> sources);

  [[nodiscard]] const std::vector<source_store>& sources() const {
    return sources_;
  }
  /// The backup or surviving node from which to restore this Raft group's
  /// tables. Null if none contains it.
  [[nodiscard]] const source_store* source_of(shard_id shard) const;
  /// The source of the Raft log entries that follow those tables. It is another
  /// one if the newest copy's tables are damaged.
  [[nodiscard]] const source_store* log_source_of(shard_id shard) const;
  /// Whether the sources provably have all committed changes of every group.
  [[nodiscard]] bool is_complete() const;
  /// What the damage to the sources is known to lose, before any shard is read.
  [[nodiscard]] std::vector<std::string> list_losses() const;
  /// Lists the shards, such as "7, 9", that no backup or surviving node
  /// contains. May be empty.
  [[nodiscard]] std::string lost_shards() const;
  /// If the surviving nodes lack some shards, lists the nodes that held those
  /// shards, one per line.
  [[nodiscard]] std::string describe_absent_nodes() const;
  /// A multi-line summary of the possible data loss, for the operator.
  [[nodiscard]] std::string describe() const;

private:
  enum class loss { none, newest, damaged, unfinished, since_backup, all };

  struct choice {
    std::size_t tables = 0; // positions in `sources_`
    std::size_t log = 0;
    /// A source with later changes, which is too damaged to use.
    std::optional<std::size_t> skipped{};
  };

  [[nodiscard]] std::optional<choice> choose(shard_id shard) const;
  [[nodiscard]] std::optional<std::size_t>
  find_newest(shard_id shard,
              bool (*accepts)(const storage::shard_damage&)) const;
  /// Whether the sources that cannot have lost a log entry form a quorum.
  [[nodiscard]] bool has_quorum(shard_id shard,
                                const std::set<replica_id>& voters,
                                bool needs_intact_tables) const;
  /// Whether some surviving voter has lost nothing at the end of its log. Then
  /// the damage to other logs is no worse than the absence of their nodes.
  [[nodiscard]] bool has_whole_log(shard_id shard) const;
  /// Returns the copy that has applied the most of the log of `usable`.
  [[nodiscard]] std::size_t find_most_applied(shard_id shard,
                                              std::size_t usable) const;
  void reject_diverged_survivors() const;
  [[nodiscard]] loss loss_of(shard_id shard) const;
  [[nodiscard]] std::vector<std::uint16_t> shards_with(loss wanted) const;

  std::vector<source_store> sources_;
  std::vector<std::optional<choice>> chosen_; // by shard
};

} // namespace caucus::node
