// Admits nodes to the cluster.
#pragma once

#include "actors/cluster/control/controller_core.hpp"
#include "cluster/join_cache.hpp"

namespace caucus {

/// Handles join requests on the leading controller.
class node_admission : actor_scoped {
public:
  explicit node_admission(controller_core& core) : core_(core) {}

  /// Assigns a node id to a new node, or stores a member's new address.
  /// Members repeat this request while a peer is unreachable, so only actual
  /// changes are written to the control group's Raft log.
  task<join_response> admit(join_request request);

  /// Writes the rejection to the audit log, and returns it as an error.
  caf::error reject(const join_request& request, errc code,
                    std::string_view text);

  /// Call this when a node is dropped from the cluster map.
  void forget(node_id node) { joins_.forget(node); }

private:
  task<errc> update_address(node_id node, join_request request);

  controller_core& core_;
  cluster::join_cache joins_; // stays valid across leader changes
};

} // namespace caucus
