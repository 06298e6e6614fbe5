// Inspects the restore sources, and selects the best one for each Raft group.
#pragma once

#include "apps/caucusd/data_directory/identity.hpp"
#include "cluster/newest_log.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"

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
  };

  std::filesystem::path dir{};
  bool is_survivor = false;
  identity owner{};                // `owner.node` is always set
  unix_ms high_water_mark_ms = 0;  // bounds the timestamps in message ids
  unix_ms newest_message_ms = 0;   // 0 if there are no messages
  std::vector<replica> replicas{}; // by Raft group
  cluster::disk_report disks{};
  version_number cluster_version = 0;
};

/// Throws std::runtime_error if the database is corrupt or in use.
[[nodiscard]] source_store read_source(const std::filesystem::path& dir,
                                       bool is_survivor);

class restore_plan {
public:
  /// `sources` must list surviving nodes before backups. Throws
  /// std::runtime_error if there are none, or if they belong to different
  /// clusters or have diverged after a rollback.
  explicit restore_plan(std::vector<source_store> sources);

  [[nodiscard]] const std::vector<source_store>& sources() const {
    return sources_;
  }
  /// The backup or surviving node from which to restore this Raft group. Null
  /// if none contains it.
  [[nodiscard]] const source_store* source_of(shard_id shard) const;
  /// Lists the shards, such as "7, 9", that no backup or surviving node
  /// contains. May be empty.
  [[nodiscard]] std::string lost_shards() const;
  /// If the surviving nodes lack some shards, lists the nodes that held those
  /// shards, one per line.
  [[nodiscard]] std::string describe_absent_nodes() const;
  /// A multi-line summary of the possible data loss, for the operator.
  [[nodiscard]] std::string describe() const;

private:
  enum class loss { none, newest, unfinished, since_backup, all };

  void reject_diverged_survivors() const;
  [[nodiscard]] loss loss_of(shard_id shard) const;
  [[nodiscard]] std::vector<std::uint16_t> shards_with(loss wanted) const;

  std::vector<source_store> sources_;
  std::vector<std::optional<std::size_t>> chosen_; // by shard
};

} // namespace caucus::node
