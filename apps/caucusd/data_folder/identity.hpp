// What a data folder says about its node and its cluster.
#pragma once

#include "cluster/bootstrap/greeting.hpp"
#include "cluster/rollback/disk_history.hpp"
#include "model/cluster/cluster.hpp"
#include "storage/rocks/database.hpp"

#include <filesystem>
#include <optional>
#include <string>

namespace caucus::node {

/// The file with the keys of tokens in the data folder `data`.
[[nodiscard]] inline std::filesystem::path
token_key_file(const std::filesystem::path& data) {
  return data / "token.key";
}

/// Begins an error about a shard.
inline std::string shard_label(std::uint16_t shard) {
  return "shard " + std::to_string(shard) + ": ";
}

/// Stored among the facts that a node keeps about itself.
struct identity {
  /// Not set: the folder is new. Never changes, because with another node's
  /// number this node would repeat that node's message ids.
  std::optional<node_id> node{};
  cluster_id cluster{};
  /// The newest map that this node has heard of; version 0: none.
  cluster_map map{};
};

/// The address in the map of a node without a cluster port.
inline constexpr const char* no_cluster_address = "none";

/// Whether the node has last run without a cluster port.
[[nodiscard]] bool was_single(const identity& self);

/// Returns a one-line message if a stored fact is damaged.
[[nodiscard]] std::string load_identity(storage::node_store& facts,
                                        identity& out);

/// Synced. Writes the number last, so that a folder with a number is complete.
[[nodiscard]] std::string save_identity(storage::node_store& facts,
                                        const identity& identity);

[[nodiscard]] std::string save_map(storage::node_store& facts,
                                   const cluster_map& map);

/// A random number by which the cluster recognises this folder when it tries to
/// join again. Created and stored by the first call. 0: cannot be stored.
[[nodiscard]] std::uint64_t join_attempt(storage::node_store& facts);

/// Empty if the node has never stored one. Throws if it is damaged.
[[nodiscard]] cluster::disk_report load_disk_report(storage::node_store& facts);

/// Returns a one-line message if it fails.
[[nodiscard]] std::string save_disk_report(storage::node_store& facts,
                                           const cluster::disk_report& report,
                                           bool is_synced);

/// Deletes the groups of a start that was cut short before the folder got its
/// number. With them the node would lead a cluster of its own within the one
/// that it joins. Fails if the groups have more than their first entries.
[[nodiscard]] std::string forget_groups(storage::log_store& log);

/// Creates the first replicas of a cluster: this node is the only voter of
/// every group. Existing replicas stay. Returns a one-line message if it fails.
[[nodiscard]] std::string begin_raft_groups(storage::log_store& log,
                                            node_id node);

/// Creates the replicas of the initial member `node`. All initial members write
/// the same first entries. Returns a one-line message if it fails.
[[nodiscard]] std::string
begin_initial_groups(storage::log_store& log,
                     const cluster::initial_cluster& initial, node_id node);

/// The vote is a file beside the store, because no backup may have its secret.
/// `folder` is the `join_attempt`: the vote of an earlier store does not count.
/// Throws if the file is damaged.
[[nodiscard]] cluster::founding_vote
load_vote(const std::filesystem::path& data, std::uint64_t folder);

/// Synced. Returns a one-line message if it fails.
[[nodiscard]] std::string save_vote(const std::filesystem::path& data,
                                    const cluster::founding_vote& vote);

/// Unpredictable 64 bits, not 0. Not for secrets.
[[nodiscard]] std::uint64_t random_number();

} // namespace caucus::node
