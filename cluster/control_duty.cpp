// Picks the next command that the leading controller proposes.
#include "cluster/control_duty.hpp"

#include "cluster/key_rules.hpp"
#include "cluster/map_rules.hpp"

namespace caucus::cluster {

std::optional<command> next_duty(const cluster_map& map,
                                 const duty_facts& facts) {
  if (map.format.version == 0)
    return raise_version{{facts.program.highest, facts.program.shards},
                         map.version};
  const auto self = facts.said.find(facts.self);
  if (self != facts.said.end() && find_node(map, facts.self) == nullptr)
    return admit_node{self->second.cluster_address, self->second.client_url,
                      facts.self, facts.now, facts.attempt};
  for (const auto& [node, where] : facts.said) {
    const auto* row = find_node(map, node);
    if (row != nullptr && row->state != node_state::removed
        && node_address{row->cluster_address, row->client_url} != where)
      return set_node_address{node, where.cluster_address, where.client_url};
  }
  if (auto rows = plan_placement(map, facts.plan); !rows.empty())
    return place_shards{std::move(rows)};
  return next_key_use(map, facts.used_keys, facts.now);
}

} // namespace caucus::cluster
