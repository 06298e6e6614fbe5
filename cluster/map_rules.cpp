// Looks up nodes and Raft groups in the cluster map.
#include "cluster/map_rules.hpp"

#include <algorithm>

namespace caucus::cluster {

const node_row* find_node(const cluster_map& map, node_id node) {
  const auto i = std::ranges::find(map.nodes, node, &node_row::node);
  return i == map.nodes.end() ? nullptr : &*i;
}

bool is_active(const cluster_map& map, node_id node) {
  const auto* row = find_node(map, node);
  return row != nullptr && row->state == node_state::active;
}

std::vector<node_id> active_nodes(const cluster_map& map) {
  std::vector<node_id> found;
  for (const auto& row : map.nodes)
    if (row.state == node_state::active)
      found.push_back(row.node);
  std::sort(found.begin(), found.end());
  return found;
}

std::span<const node_id> nodes_of(const cluster_map& map, shard_id group) {
  const auto i = std::ranges::find(map.placement, group, &placement_row::shard);
  if (i == map.placement.end())
    return {};
  return i->nodes;
}

std::size_t placed_on(const cluster_map& map, node_id node) {
  std::size_t count = 0;
  for (const auto& row : map.placement)
    count += std::ranges::count(row.nodes, node) > 0 ? 1 : 0;
  return count;
}

std::size_t count_in_same_zone(const cluster_map& map, node_id node,
                               std::span<const node_id> others) {
  const auto* own = find_node(map, node);
  if (own == nullptr || own->zone.empty())
    return 0;
  std::size_t count = 0;
  for (const auto other : others)
    if (const auto* row = find_node(map, other); row != nullptr && row != own)
      count += row->zone == own->zone ? 1 : 0;
  return count;
}

bool replaces(const cluster_map& heard, const cluster_map& known) {
  return heard.version > known.version
         && (known.cluster == cluster_id{} || heard.cluster == known.cluster);
}

bool accepts_messages_from(const cluster_map& map, node_id node) {
  const auto* row = find_node(map, node);
  return row == nullptr || row->state != node_state::removed;
}

} // namespace caucus::cluster
