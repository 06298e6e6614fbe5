// The link, which carries messages to another node.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// What a link needs to know when it starts.
struct link_deps {
  cluster_id cluster;
  boot_id boot;
  services_ptr services;
  link_manager_actor keeper;
  /// Belongs to this link and ends with it. Null on the node with the lower
  /// number, which never dials.
  dialer_actor dialer;
};

/// Carries messages to one other node and back. The node with the higher number
/// dials. While the link is up (one epoch), items travel in batches, in order
/// and at most once. When it breaks, requests are answered errc::timeout, or
/// errc::unavailable if they were not sent, and both ends start again.
///
/// Lives as long as the other node is in the cluster map. Runs in the pool.
[[nodiscard]] link_core_actor spawn_link(link_manager_actor::pointer parent,
                                         link_deps deps, node_row peer);

} // namespace caucus
