// Interface of the relay actor, which fans frames out to local connections.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/interfaces/connection.hpp"

#include <caf/all.hpp>

namespace caucus {

/// RELAY: one on each I/O thread. Indexes the thread's connections by user, and
/// fans frames out to them. Monitors the connection actors, so that a
/// connection is unregistered even if its actor crashes.
using relay_actor = caf::typed_actor<
  // Registers a connection before its `hello`, so that go_away reaches it too.
  caf::result<void>(caf::open_atom, connection_actor),
  // Subscribes to the pub/sub channels of the user and the user's large groups
  // until the connection closes.
  caf::result<void>(expect_session, connection_actor),
  // The connection has authenticated, and receives the user's frames from now
  // on. Also notifies the user's shard. A repeat only updates `is_active`.
  caf::result<void>(session_up, connection_actor),
  // Delivers a frame to all connections of the given users. If the thread is
  // backlogged, frames are queued, and each conversation gets an equal share of
  // deliveries.
  caf::result<void>(fan_out),
  // Replaces the list of users whose presence the connection watches. Like
  // watch_group, responds once this node is subscribed to the updates.
  caf::result<void>(watch_list, connection_actor),
  // Starts or stops watching a group. errc::too_large beyond the limit.
  caf::result<void>(watch_group, connection_actor),
  // Reports all connections of the shard's users to the router, followed by
  // sessions_told.
  caf::result<void>(announce_sessions),
  // Forwarded to the user's connections, including those still authenticating.
  caf::result<void>(revoke_sessions),
  // Notifies every client that it may have missed events.
  caf::result<void>(resync_clients),
  // INTERNAL: a connection asks to be woken after some time.
  caf::result<void>(wake_me, connection_actor),
  // INTERNAL: the connections have processed the previous round of frames.
  caf::result<void>(caf::flush_atom),
  // INTERNAL: a wake-up, or a batch of presence changes, is due.
  caf::result<void>(caf::tick_atom),
  // Forwarded to the thread's connections, and to future ones if `clients` is
  // 0.
  caf::result<void>(go_away),
  // Returns true once all connections have closed. Shutdown waits for this.
  caf::result<bool>(caf::join_atom)>;

} // namespace caucus
