// The messages of the actor that passes frames to sessions.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/interfaces/connection.hpp"

#include <caf/all.hpp>

namespace caucus {

/// RELAY: one per I/O thread, and runs on it. Knows the thread's sessions by
/// user and passes frames to them. Monitors its connections, so that a session
/// always ends with its connection, even after a crash.
using relay_actor = caf::typed_actor<
  // A new connection, before its `hello`, so that go_away reaches it too.
  caf::result<void>(caf::open_atom, connection_actor),
  // Subscribes to the user's channel and large groups, until the connection
  // ends.
  caf::result<void>(expect_session, connection_actor),
  // The connection's user is known: from now on it gets the user's frames.
  // Tells the user's shard about the session. A repeat changes only
  // `is_active`.
  caf::result<void>(session_up, connection_actor),
  // A frame for every session of some users. If the thread is behind, it waits
  // for its conversation's turn.
  caf::result<void>(fan_out),
  // Replaces the list of users whose presence the connection watches. This and
  // the next are answered when the changes reach this node.
  caf::result<void>(watch_list, connection_actor),
  // Starts or stops watching a group. errc::too_large beyond the limit.
  caf::result<void>(watch_group, connection_actor),
  // Sends the router all sessions of the shard's users, then sessions_told.
  caf::result<void>(announce_sessions),
  // Passed to the user's sessions, including those that are just starting.
  caf::result<void>(revoke_sessions),
  // Tells every session that it may have missed something.
  caf::result<void>(resync_clients),
  // INTERNAL: a connection asks to be woken after some time.
  caf::result<void>(wake_me, connection_actor),
  // INTERNAL: the connections have taken the frames of the last turn.
  caf::result<void>(caf::flush_atom),
  // INTERNAL: a wake-up, or a batch of presence changes, is due.
  caf::result<void>(caf::tick_atom),
  // Passed to the thread's connections. If `clients` is 0, later ones get it
  // too.
  caf::result<void>(go_away),
  // Answers true when no connection is left. A stopping node waits for this.
  caf::result<bool>(caf::join_atom)>;

} // namespace caucus
