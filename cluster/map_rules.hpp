// Looks up nodes and groups in the cluster map.
#pragma once

#include "model/cluster/cluster.hpp"

#include <span>
#include <vector>

namespace caucus::cluster {

/// Returns null if the map does not list the node.
[[nodiscard]] const node_row* find_node(const cluster_map& map, node_id node);

/// Whether the node may hold new replicas and clients.
[[nodiscard]] bool is_active(const cluster_map& map, node_id node);

/// Sorted by node number.
[[nodiscard]] std::vector<node_id> active_nodes(const cluster_map& map);

/// The nodes that should hold the group. Empty if the map does not say.
[[nodiscard]] std::span<const node_id> nodes_of(const cluster_map& map,
                                                shard_id group);

/// How many groups the map places on the node.
[[nodiscard]] std::size_t placed_on(const cluster_map& map, node_id node);

/// How many of `others` are in the zone of `node`, not counting itself. A node
/// without a zone shares it with nobody.
[[nodiscard]] std::size_t count_zone_mates(const cluster_map& map, node_id node,
                                           std::span<const node_id> others);

/// Whether `heard` is newer than `known` and of the same cluster. A node
/// without a map, which has version 0, accepts any cluster's.
[[nodiscard]] bool replaces(const cluster_map& heard, const cluster_map& known);

/// Whether to accept messages from `node`. Only removed nodes are refused. An
/// unknown node may have joined after this map was made.
[[nodiscard]] bool may_speak(const cluster_map& map, node_id node);

} // namespace caucus::cluster
