// Maintains a cluster link to each peer, and accepts incoming connections.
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
  /// Spawns the actor that opens connections for one cluster link. The link
  /// takes ownership of it.
  std::function<dialer_actor()> new_dialer;
  /// Called on any thread when a cluster link changes state, to log the change.
  std::function<void(const link_report&)> on_report;
  /// Called on any thread when a peer reports that this node was removed from
  /// the cluster. The node must stop.
  std::function<void()> on_removed;
};

/// Maintains a link to each peer in the latest cluster map, closes links to
/// nodes that have left, and restarts crashed link actors.
///
/// Runs in the actor pool for the node's lifetime, and stops all links on exit.
link_manager_actor spawn_link_manager(caf::actor_system& system,
                                      link_manager_deps deps);

/// The handlers for requests on the cluster port. The actors are null until the
/// node has started.
struct gate_parts {
  link_manager_actor link_manager{};
  join_actor join{};
  cluster_id member_of{};
  /// Responds to a peer during discovery with this node's cluster identity or,
  /// if no cluster exists yet, its bootstrap vote. Returns nullopt to reject
  /// the peer.
  std::function<std::optional<cluster::greeting>(const cluster::greeting&)>
    greet{};
};

/// Spawns the entry point on the cluster port: the only actor that a peer can
/// reach before a link is established. Calls `find_parts` for each message.
gate_actor spawn_gate(caf::actor_system& system,
                      std::function<gate_parts()> find_parts);

} // namespace caucus
