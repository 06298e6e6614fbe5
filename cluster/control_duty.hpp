// Picks the next command that the leading controller proposes.
#pragma once

#include "cluster/placement_planner.hpp"
#include "cluster/version_rules.hpp"
#include "model/log/command.hpp"

#include <map>
#include <optional>
#include <string>

namespace caucus::cluster {

/// Where a node says that it is.
struct node_address {
  std::string cluster_address{};
  std::string client_url{};
  std::string zone{};

  bool operator==(const node_address&) const = default;
};

/// Empty until the cluster version knows zones.
[[nodiscard]] std::string storable_zone(const cluster_map& map,
                                        const std::string& zone);

/// The command that stores what a node says of itself, if that is news. None
/// for a node that is removed or not in the map.
[[nodiscard]] std::optional<set_node_address>
find_address_change(const cluster_map& map, node_id node, node_address said);

/// What the controller must know besides the cluster map.
struct duty_facts {
  node_id self{};
  std::uint64_t attempt = 0;              // identifies this node's join
  std::map<node_id, node_address> said{}; // includes `self`
  plan_facts plan{};
  unix_ms now = 0;
  std::vector<service_key> used_keys{}; // as the nodes report them
  program_format program = this_program();
  node_programs programs{};
  std::string settings{}; // a new value of `setting_server`; empty: none
};

/// The next command for the control group. Gives a new cluster the highest
/// version of its first node, and raises that of rc.1. Then stores the
/// settings, so that every node that joins finds them. Then adds this node to
/// the map, then updates changed addresses, then the placement. Then forgets
/// overdue nodes that hold nothing any more. Then stores the last use of
/// service keys. Returns nothing if the map is up to date. Each of these
/// commands is safe to repeat.
[[nodiscard]] std::optional<command> next_duty(const cluster_map& map,
                                               const duty_facts& facts);

} // namespace caucus::cluster
