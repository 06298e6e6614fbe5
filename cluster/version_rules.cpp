// Decides whether two nodes have compatible versions, and when the cluster
// version may be raised.
#include "cluster/version_rules.hpp"

#include "cluster/migration.hpp"
#include "cluster/node_label.hpp"

#include <algorithm>
#include <utility>

namespace caucus::cluster {

expected<void> check_link_versions(link_end one, link_end other) {
  if (other.node < one.node)
    std::swap(one, other);
  const auto& cluster
    = one.cluster.version < other.cluster.version ? other.cluster : one.cluster;
  for (const auto& end : {one, other})
    if (const auto compatible = check_compatibility(end.program, cluster);
        !compatible)
      return unexpected{node_label(end.node) + ' ' + compatible.error()};
  // A node with older data already acts at its lowest version, which a node of
  // another release might not know yet.
  for (const auto& end : {one, other})
    if (cluster.version != 0 && cluster.version < end.program.lowest
        && one.program != other.program)
      return unexpected{node_label(end.node) + ' '
                        + describe_skipped_release(end.program, cluster)};
  if (one.program.shards != other.program.shards)
    return unexpected{node_label(one.node) + " has "
                      + std::to_string(one.program.shards) + " shards, but "
                      + node_label(other.node) + " has "
                      + std::to_string(other.program.shards)};
  if (std::max(one.program.lowest, other.program.lowest)
      > std::min(one.program.highest, other.program.highest))
    return unexpected{
      node_label(one.node) + " supports " + describe_versions(one.program)
      + ", but " + node_label(other.node) + " supports "
      + describe_versions(other.program) + ": they have no version in common"};
  return {};
}

version_number highest_version(const node_formats& programs) {
  version_number highest = 0;
  for (const auto& [node, program] : programs)
    highest = std::max(highest, program.highest);
  return highest;
}

rejection validate_upgrade(const cluster_map& map, const node_formats& programs,
                           const std::function<bool(node_id)>& is_up) {
  const auto wanted = highest_version(programs);
  for (const auto& row : map.nodes) {
    if (row.state == node_state::removed)
      continue;
    const auto name = node_label(row.node);
    if (!is_up(row.node))
      return {errc::conflict, name + " is down: start it, or remove it"};
    const auto found = programs.find(row.node);
    if (found == programs.end())
      return {errc::unavailable,
              name + " has not reported its supported versions yet; try again"};
    if (found->second.highest < wanted)
      return {errc::conflict, name + " does not support version "
                                + std::to_string(wanted)
                                + ": upgrade it first"};
  }
  return {};
}

} // namespace caucus::cluster
