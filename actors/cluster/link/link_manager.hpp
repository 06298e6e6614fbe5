// Keeps a link to each other node, and has the gate through which other nodes
// connect.
#pragma once

#include "actors/services/services.hpp"

#include <functional>
#include <optional>

namespace caucus {

struct link_manager_deps {
  node_id self;
  cluster_id cluster;
  boot_id boot;
  services_ptr services;
  /// Starts a dialer for one link. That link also ends the dialer.
  std::function<dialer_actor()> new_dialer;
  /// Called on every change of a link, for the log. Any thread.
  std::function<void(const link_report&)> on_report;
  /// Called when a peer says that this node was removed from the cluster: the
  /// node must stop. Any thread.
  std::function<void()> on_removed;
};

/// Has a link to each other node of the newest cluster map, and ends the links
/// to nodes that are no longer in it. Restarts a link that has crashed.
///
/// Lives as long as the node, and ends all links with it. Runs in the pool.
link_manager_actor spawn_link_manager(caf::actor_system& system,
                                      link_manager_deps deps);

/// Where the gate passes messages. The actors are null until the node runs.
struct gate_parts {
  link_manager_actor keeper{};
  join_actor join{};
  cluster_id member_of{};
  /// Returns this node's greeting, or nothing to refuse the visitor.
  std::function<std::optional<cluster::greeting>(const cluster::greeting&)>
    greet{};
};

/// The only actor that a node can reach before it has a link to this one. It
/// calls `find_parts` for each message.
gate_actor spawn_gate(caf::actor_system& system,
                      std::function<gate_parts()> find_parts);

} // namespace caucus
