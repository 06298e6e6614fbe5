// Interface of the shard actor.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// SHARD: owns the conversation and presence actors of one shard while this
/// node leads it. Spawns them on demand, stops them when they are idle, and
/// replaces them when they crash.
using shard_actor = caf::typed_actor<
  // Forwarded to the conversation's actor, which is started if needed. Fails
  // with errc::unavailable while this node does not lead the shard.
  caf::result<frame::reply>(conv_call),
  // Forwarded to the conversation's actor, if it is running.
  caf::result<void>(slow_down), caf::result<frame::reply>(block_changed),
  // Runs a client command. A write is committed before the response is sent.
  caf::result<frame::reply>(user_call),
  // Forwarded to the user's presence actor, which is started if needed.
  caf::result<void>(connection_up), caf::result<void>(connection_down),
  caf::result<frame::reply>(profile_changed),
  caf::result<frame::reply>(show_presence),
  // Returns the presence of users in any shards that this node serves.
  caf::result<std::vector<frame::presence_row>>(presence_query),
  // INTERNAL: the replica's role changed. The shard notifies the router.
  caf::result<void>(leadership),
  // A node has finished reporting the connections of this shard's users.
  caf::result<void>(connections_reported),
  // INTERNAL: from the router: a peer is unreachable, so its client connections
  // may be gone.
  caf::result<void>(link_changed),
  // INTERNAL: returns whether an idle conversation actor may stop.
  caf::result<bool>(retire),
  // INTERNAL: a presence actor reports a new status, or asks to stop.
  caf::result<void>(presence_changed),
  // INTERNAL: checks every second for idle actors and unreachable nodes.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
