// Reads copies of nodes' stores, and chooses one for each Raft group.
#pragma once

#include "apps/caucusd/data_folder/identity.hpp"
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

/// A stopped node's data folder, or its copy in a backup.
struct source_store {
  struct replica {
    replica_id id{};
    cluster::log_tail log{};
    std::set<replica_id> voters{}; // at the end of the log
  };

  std::filesystem::path dir{};
  bool is_survivor = false;
  identity owner{};                // has a node
  unix_ms horizon_ms = 0;          // of the sequencer
  unix_ms newest_message_ms = 0;   // 0: it has none
  std::vector<replica> replicas{}; // by shard, with the control group
  cluster::disk_report disks{};
  version_number cluster_version = 0;
};

/// Throws std::runtime_error if the store is damaged, or a node runs on it.
[[nodiscard]] source_store read_source(const std::filesystem::path& dir,
                                       bool is_survivor);

class restore_plan {
public:
  /// Survivors come first. Throws std::runtime_error if there is no source, or
  /// if they are of different clusters or have diverged after a rollback.
  explicit restore_plan(std::vector<source_store> sources);

  [[nodiscard]] const std::vector<source_store>& sources() const {
    return sources_;
  }
  /// Null: no copy has the group.
  [[nodiscard]] const source_store* source_of(shard_id shard) const;
  /// The shards that no copy has, such as "7, 9". Empty: none.
  [[nodiscard]] std::string lost_shards() const;
  /// A line for each node that is not among the survivors, and should have
  /// shards that they lack.
  [[nodiscard]] std::string describe_absent_nodes() const;
  /// Tells the operator what may be missing, in several lines.
  [[nodiscard]] std::string describe() const;

private:
  enum class loss { none, newest, unfinished, since_backup, all };

  void refuse_diverged_survivors() const;
  [[nodiscard]] loss loss_of(shard_id shard) const;
  [[nodiscard]] std::vector<std::uint16_t> shards_with(loss wanted) const;

  std::vector<source_store> sources_;
  std::vector<std::optional<std::size_t>> chosen_; // by shard
};

} // namespace caucus::node
