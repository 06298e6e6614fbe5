// Admits nodes to the cluster.
#pragma once

#include "actors/cluster/control/controller_core.hpp"
#include "cluster/join_cache.hpp"

namespace caucus {

/// A part of the leading controller.
class node_admission : actor_scoped {
public:
  explicit node_admission(controller_core& core) : core_(core) {}

  /// Gives a new node its number, or stores the new address of a known one.
  /// Nodes that miss another one repeat this request. Only what is new to the
  /// control group becomes an entry of its log.
  task<join_answer> admit(join_request request);

  /// Writes the rejection to the audit log, and returns it as an error.
  caf::error reject(const join_request& request, errc code,
                    std::string_view text);

  /// The node has left the map.
  void forget(node_id node) { joins_.forget(node); }

private:
  task<errc> update_address(node_id node, join_request request);

  controller_core& core_;
  cluster::join_cache joins_; // still true under another leader
};

} // namespace caucus
