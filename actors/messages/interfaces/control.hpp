// The messages of the actors that keep the cluster in shape.
#pragma once

#include "actors/messages/cluster_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// CONTROLLER: one per node. The one on the control group's leader admits
/// nodes, plans where replicas go, and publishes the cluster map. The others
/// keep the newest map and report on their nodes.
using controller_actor = caf::typed_actor<
  // A map from another node's controller. Kept if it is newer.
  caf::result<void>(cluster_map),
  // From the controller of each node, to the leading one.
  caf::result<void>(node_report),
  // From the controller of each node, to all others.
  caf::result<void>(cluster::activity_sample),
  caf::result<void>(store_token_keys),
  // From an operator, or passed on by another node's controller.
  caf::result<admin_answer>(admin_call),
  // From the gate, or passed on by another node's controller. Errors: see
  // join_actor.
  caf::result<join_answer>(join_request),
  // From the router: another node can be reached, or no longer.
  caf::result<void>(link_changed),
  // From the maintenance actor: its progress, for the next report.
  caf::result<void>(node_jobs),
  // INTERNAL: every limits::control_tick.
  caf::result<void>(caf::tick_atom)>;

/// Admits new nodes. The controller implements this.
using join_actor = caf::typed_actor<
  // errc::unavailable: try again later. Final: errc::forbidden (this is another
  // cluster), errc::node_taken (the number is in use) and errc::node_removed.
  caf::result<join_answer>(join_request)>;

/// REBALANCER: one per node: moves the replicas of the groups led here to the
/// nodes that the map names, one small step at a time.
using rebalancer_actor = caf::typed_actor<
  // From the controller of this node.
  caf::result<void>(cluster_map),
  // From the router.
  caf::result<void>(link_changed),
  // Answers the state of the replicas here, as of the last look.
  caf::result<std::vector<replica_brief>>(read_replicas),
  // Hands over the groups led here. Answers how many are still led here.
  caf::result<std::uint32_t>(quiesce),
  // From the disk guard of this node, and from the others' rebalancers.
  caf::result<void>(node_fitness),
  // INTERNAL: every limits::rebalancer_tick.
  caf::result<void>(caf::tick_atom)>;

/// BACKUP SOURCE: one per node: lets any node's backup read its shards.
using backup_source_actor = caf::typed_actor<
  // Answers which groups the frozen state has.
  caf::result<store_copy>(freeze_store),
  // errc::conflict, with a text: the state is gone, or cannot be read.
  caf::result<storage::frozen_page>(read_frozen),
  // INTERNAL: drops the states whose readers are gone.
  caf::result<void>(caf::tick_atom)>;

/// BACKUP: one per node: backs up the whole cluster.
using backup_actor = caf::typed_actor<
  // INTERNAL: the node sends the first one, when `services` is complete.
  caf::result<void>(caf::tick_atom),
  // From an operator. Waits for a backup that is under way, and makes another.
  // errc::conflict, with a text for people: it has failed.
  caf::result<backup_report>(back_up)>;

} // namespace caucus
