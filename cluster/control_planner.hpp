// Picks the next Raft command that the leader of the control group (the Raft
// group for cluster metadata) proposes.
#pragma once

#include "cluster/placement_planner.hpp"
#include "model/log/command.hpp"
#include "model/version.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace caucus::cluster {

/// The addresses and zone that a node advertises.
struct node_address {
  std::string cluster_address{};
  std::string client_url{};
  std::string zone{};

  bool operator==(const node_address&) const = default;
};

/// Returns the command that stores a node's advertised addresses and zone.
/// Returns nullopt if the cluster map is up to date, or the node is removed or
/// unknown.
[[nodiscard]] std::optional<set_node_address>
find_address_change(const cluster_map& map, node_id node,
                    const node_address& said);

/// The inputs, besides the cluster map, from which `next_control_command` picks
/// the next change to the cluster's metadata.
struct control_facts {
  node_id self{};
  std::uint64_t attempt = 0;              // id of this node's join request
  std::map<node_id, node_address> said{}; // each node's advertised address
  plan_facts plan{};
  unix_ms now = 0;
  std::vector<service_key> used_keys{}; // API key use reported by nodes
  program_format program = this_program();
  std::string settings{}; // new value of `setting_server`, if any
  /// The nodes with a replica that differs from the other replicas.
  std::set<node_id> outvoted{};
  /// A node that is down may hold commits that all other nodes have lost.
  bool has_diverged = false;
};

/// Returns the next command for the control group, or nullopt if the cluster
/// map is up to date. Each command is idempotent. In order of priority:
///
/// 1. Set a new cluster's version to the highest that its first node supports.
/// 2. Store the settings, so that every joining node finds them.
/// 3. Add this node to the map.
/// 4. Update changed node addresses, then the replica placement. Replicas do
///    not move while a node whose data differs leads a Raft group.
/// 5. Drop nodes that have been down too long and no longer hold data.
/// 6. Record when API keys were last used.
[[nodiscard]] std::optional<command>
next_control_command(const cluster_map& map, const control_facts& facts);

} // namespace caucus::cluster
