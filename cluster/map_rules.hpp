// Looks up nodes and Raft groups in the cluster map.
#pragma once

#include "model/cluster/cluster.hpp"

#include <span>
#include <vector>

namespace caucus::cluster {

/// Returns null if the cluster map does not list the node.
[[nodiscard]] const node_row* find_node(const cluster_map& map, node_id node);

/// Whether the node may hold new replicas and clients.
[[nodiscard]] bool is_active(const cluster_map& map, node_id node);

/// Returns the nodes that may accept new replicas and clients, sorted by id.
[[nodiscard]] std::vector<node_id> active_nodes(const cluster_map& map);

/// Returns the nodes assigned to the Raft group; empty if it has no placement.
[[nodiscard]] std::span<const node_id> nodes_of(const cluster_map& map,
                                                shard_id group);

/// Counts the Raft groups that the cluster map assigns to the node.
[[nodiscard]] std::size_t placed_on(const cluster_map& map, node_id node);

/// Counts the nodes in `others` that share a zone with `node`, excluding `node`
/// itself. Returns 0 if `node` has no zone.
[[nodiscard]] std::size_t count_in_same_zone(const cluster_map& map,
                                             node_id node,
                                             std::span<const node_id> others);

/// Whether the received cluster map `heard` is newer than `known` and belongs
/// to the same cluster. A node that has no map yet (version 0) accepts the map
/// of any cluster.
[[nodiscard]] bool replaces(const cluster_map& heard, const cluster_map& known);

/// Whether to accept messages from `node`. Only removed nodes are rejected,
/// because an unknown node may have joined after this cluster map was created.
[[nodiscard]] bool accepts_messages_from(const cluster_map& map, node_id node);

} // namespace caucus::cluster
