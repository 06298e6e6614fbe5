// Picks the next Raft command that the leader of the control group (the Raft
// group for cluster metadata) proposes.
#include "cluster/control_planner.hpp"

#include "cluster/key_rules.hpp"
#include "cluster/map_rules.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

/// Whether a dead node can be dropped from the cluster map. Checking the
/// planned placement is not enough, because the old node still holds the data
/// while a replica moves. So every Raft leader must have reported its actual
/// voters.
bool may_forget(node_id node, const cluster_map& map, const plan_facts& facts) {
  const auto votes_in = [node](const auto& group) {
    return std::ranges::count(group.second.voters, node) > 0;
  };
  const auto has_files_of = [node](const store_row& store) {
    return store.is_local() && store.node == node;
  };
  return facts.overdue.contains(node) && !facts.reachable.contains(node)
         && placed_on(map, node) == 0
         && facts.led.size() == limits::raft_group_count
         && std::ranges::none_of(facts.led, votes_in)
         && std::ranges::none_of(map.files, has_files_of);
}

/// New replicas are copied from the leader. A copy of wrong rows would outvote,
/// or replace, the last intact replica.
bool is_led_by_outvoted_node(const control_facts& facts) {
  return std::ranges::any_of(facts.plan.led, [&](const auto& group) {
    return facts.outvoted.contains(group.second.leader);
  });
}

} // namespace

std::optional<set_node_address> find_address_change(const cluster_map& map,
                                                    node_id node,
                                                    const node_address& said) {
  const auto* row = find_node(map, node);
  if (row == nullptr || row->state == node_state::removed
      || (!row->is_superseded
          && said
               == node_address{row->cluster_address, row->client_url,
                               row->zone}))
    return std::nullopt;
  return set_node_address{node, said.cluster_address, said.client_url,
                          said.zone};
}

std::optional<command> next_control_command(const cluster_map& map,
                                            const control_facts& facts) {
  if (map.format.version == 0)
    return raise_version{{facts.program.highest, facts.program.shards},
                         map.version};
  if (!facts.settings.empty())
    return set_setting{std::string{setting_server}, facts.settings,
                       map.settings};
  const auto self = facts.said.find(facts.self);
  if (self != facts.said.end() && find_node(map, facts.self) == nullptr)
    return admit_node{self->second.cluster_address,
                      self->second.client_url,
                      facts.self,
                      facts.now,
                      facts.attempt,
                      self->second.zone};
  for (const auto& [node, where] : facts.said)
    if (auto change = find_address_change(map, node, where))
      return *change;
  if (auto rows = plan_placement(map, facts.plan);
      !rows.empty() && !is_led_by_outvoted_node(facts))
    return place_shards{std::move(rows)};
  for (const auto& row : map.nodes)
    if (!facts.has_diverged && may_forget(row.node, map, facts.plan))
      return forget_node{row.node, map.version};
  return next_key_use(map, facts.used_keys, facts.now);
}

} // namespace caucus::cluster
