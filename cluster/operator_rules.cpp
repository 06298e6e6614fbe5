// Checks whether it is safe to drain, undrain or remove a node.
#include "cluster/operator_rules.hpp"

#include "cluster/map_rules.hpp"
#include "cluster/node_label.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

/// Rejects the operation if there is no other active node.
rejection reject_if_last_active(const operator_facts& facts) {
  const auto active = active_nodes(facts.map);
  if (std::ranges::any_of(active,
                          [&](node_id one) { return one != facts.node; }))
    return {};
  return {errc::conflict,
          node_label(facts.node)
            + " is the last active node: add another node first"};
}

/// Whether the shard needs the node in order to reach a quorum.
bool needs(const placement_row& row, const operator_facts& facts) {
  const auto others = std::ranges::count_if(row.nodes, [&](node_id one) {
    return one != facts.node && (!facts.reachable || facts.reachable(one));
  });
  return std::ranges::count(row.nodes, facts.node) > 0
         && 2 * static_cast<std::size_t>(others) <= row.nodes.size();
}

/// Rejects the removal of a dead node while any shard has no leader, because
/// that shard may need the node's replica.
rejection reject_if_leaderless(const operator_facts& facts) {
  if (facts.led)
    for (const auto& row : facts.map.placement)
      if (!facts.led(row.shard))
        return {errc::unavailable, "shard " + std::to_string(row.shard.value())
                                     + " has no leader without "
                                     + node_label(facts.node)};
  return {};
}

rejection may_remove_running(const operator_facts& facts) {
  if (is_active(facts.map, facts.node))
    return {errc::conflict,
            node_label(facts.node) + " is active: drain it first"};
  if (!facts.replicas)
    return {errc::unavailable,
            node_label(facts.node)
              + " has not reported its replicas yet; try again"};
  const auto left = std::max(placed_on(facts.map, facts.node), *facts.replicas);
  if (left > 0)
    return {errc::conflict, node_label(facts.node) + " still has "
                              + std::to_string(left)
                              + " replicas: wait for the drain to finish"};
  return {};
}

rejection may_remove_dead(const operator_facts& facts) {
  for (const auto& row : facts.map.placement)
    if (needs(row, facts))
      return {errc::conflict, "shard " + std::to_string(row.shard.value())
                                + " has no quorum without "
                                + node_label(facts.node)};
  if (auto no = reject_if_leaderless(facts); no.code != errc::none)
    return no;
  return reject_if_last_active(facts);
}

} // namespace

rejection validate_admin_op(admin_op op, const operator_facts& facts) {
  const auto* row = find_node(facts.map, facts.node);
  // A node that self-healing has replaced holds no replicas, and only the state
  // machine still has a record of it.
  if (row == nullptr && op == admin_op::remove)
    return {};
  if (row == nullptr)
    return {errc::node_not_found, "there is no " + node_label(facts.node)};
  if (row->state == node_state::removed)
    return {errc::node_not_found, node_label(facts.node) + " was removed"};
  switch (op) {
    case admin_op::drain: return reject_if_last_active(facts);
    case admin_op::undrain: return {};
    case admin_op::remove:
      return facts.up ? may_remove_running(facts) : may_remove_dead(facts);
    case admin_op::list:
    case admin_op::change_setup:
    case admin_op::change_files:
    case admin_op::change_settings:
    case admin_op::finish_upgrade:
    case admin_op::add_key:
    case admin_op::rotate_key:
    case admin_op::retire_key:
    case admin_op::rotate_token_key:
    case admin_op::revoke_token_keys:
    case admin_op::remove_key: break;
  }
  return {errc::bad_request, "no such operation"};
}

} // namespace caucus::cluster
