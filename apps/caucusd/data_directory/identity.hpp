// Loads and stores a node's identity, and initialises its Raft logs.
#pragma once

#include "cluster/bootstrap/greeting.hpp"
#include "cluster/rollback/disk_history.hpp"
#include "model/cluster/cluster.hpp"
#include "storage/rocks/database.hpp"
#include "support/expected.hpp"
#include "support/random.hpp"

#include <filesystem>
#include <optional>
#include <string>

namespace caucus::node {

/// The path of the signing key file in the data directory `data`.
[[nodiscard]] inline std::filesystem::path
token_key_file(const std::filesystem::path& data) {
  return data / "token.key";
}

/// The prefix for error messages about the data directory.
inline std::string directory_label(const std::filesystem::path& data) {
  return "data directory " + data.string() + ": ";
}

/// The prefix for error messages about a shard.
inline std::string shard_label(std::uint16_t shard) {
  return "shard " + std::to_string(shard) + ": ";
}

/// A node's identity, persisted in its local metadata (`storage::node_store`).
struct identity {
  /// Unset for a new data directory. Never changes, because reusing another
  /// node's id would produce duplicate message ids.
  std::optional<node_id> node{};
  cluster_id cluster{};
  /// The newest cluster metadata (nodes, shard placement, settings) that this
  /// node has received. Version 0 means none.
  cluster_map map{};
};

/// The placeholder cluster address of a node that has no cluster port.
inline constexpr const char* no_cluster_address = "none";

/// Whether the node last ran standalone, without a port for other nodes.
[[nodiscard]] bool was_single(const identity& self);

/// Fails if the stored identity is corrupt.
expected<void> load_identity(storage::node_store& facts, identity& out);

/// Syncs to disk. Writes the node id last, so that its presence shows that
/// the identity is complete.
expected<void> save_identity(storage::node_store& facts,
                             const identity& identity);

expected<void> save_map(storage::node_store& facts, const cluster_map& map);

/// Returns the data directory's random id, by which the cluster recognises a
/// retried join. The first call creates and stores it. Returns 0 if that fails.
[[nodiscard]] std::uint64_t join_attempt(storage::node_store& facts);

/// Loads the state used to detect that a node's disk was reverted to an earlier
/// point in time. Empty if none is stored. Throws if it is corrupt.
[[nodiscard]] cluster::disk_report load_disk_report(storage::node_store& facts);

expected<void> save_disk_report(storage::node_store& facts,
                                const cluster::disk_report& report,
                                bool is_synced);

/// Deletes Raft logs left by a bootstrap that was interrupted before the node
/// id was stored. Otherwise the node would lead its own Raft groups inside the
/// cluster that it joins. Fails if a log has more than its initial entries.
expected<void> forget_groups(storage::log_store& log);

/// Bootstraps all Raft groups with this node as the only voter. Keeps existing
/// replicas.
expected<void> begin_raft_groups(storage::log_store& log, node_id node);

/// Creates the replicas of `node` when several nodes bootstrap a cluster. All
/// of them write identical initial log entries.
expected<void> begin_initial_groups(storage::log_store& log,
                                    const cluster::initial_cluster& initial,
                                    node_id node);

/// Loads this node's vote on bootstrapping a new cluster. It is stored outside
/// the database, so that its signing key stays out of backups. A vote for a
/// data directory id other than `directory_id` (see `join_attempt`) is ignored.
/// Throws if the file is corrupt.
[[nodiscard]] cluster::bootstrap_vote
load_vote(const std::filesystem::path& data, std::uint64_t directory_id);

/// Syncs this node's vote on bootstrapping a new cluster to disk.
expected<void> save_vote(const std::filesystem::path& data,
                         const cluster::bootstrap_vote& vote);

} // namespace caucus::node
