// Interface of the broker actor, which implements pub/sub between nodes.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// BROKER: one per node of a cluster. Sends client events to the other nodes
/// that subscribe to them, and holds this node's own subscriptions.
using broker_actor = caf::typed_actor<
  // Responds once all reachable nodes have registered the subscription. Never
  // fails, but a hung node delays the response until its cluster link is down.
  caf::result<void>(subscribe_channels),
  // Undoes one subscribe_channels.
  caf::result<void>(unsubscribe_channels),
  // Client events and token revocations, published to the subscribed nodes, in
  // order per sender.
  caf::result<void>(fan_out), caf::result<void>(revoke_connections),
  // A pub/sub message from another node's broker.
  caf::result<void>(cluster::pubsub_mail),
  // A cluster link went up or down. Arrives before any message that the link
  // receives after the change.
  caf::result<void>(link_changed),
  // From the router: a node has begun to serve a shard.
  caf::result<void>(leader_change),
  // INTERNAL: timer for buffered client events and cache cleanup.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
