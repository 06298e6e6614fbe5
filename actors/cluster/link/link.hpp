// The cluster link actor, which carries messages to and from one peer node.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

struct link_deps {
  cluster_id cluster;
  boot_id boot;
  services_ptr services;
  link_manager_actor link_manager;
  /// Opens the connection to the peer. Owned by this link. Null on the
  /// lower-numbered node, which never dials.
  dialer_actor dialer;
};

/// Spawns the cluster link to `peer`. The higher-numbered node dials. Within
/// one connection (an epoch), messages are batched and delivered in order, at
/// most once. When the link breaks, pending requests fail with errc::timeout,
/// or errc::unavailable if they were not sent, and the nodes reconnect.
///
/// Runs in the actor pool for as long as the peer is in the cluster map.
[[nodiscard]] link_core_actor spawn_link(link_manager_actor::pointer parent,
                                         link_deps deps, node_row peer);

} // namespace caucus
