// Interface of the presence actor.
#pragma once

#include "actors/messages/client_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// PRESENCE: one per online user. Tracks the user's connections, status and
/// last-seen time, and broadcasts changes.
using presence_actor = caf::typed_actor<
  // Handles presence_set. Returns `done` once the status is committed.
  caf::result<frame::reply>(user_call),
  // Broadcasts the user's stored profile, and returns it.
  caf::result<frame::reply>(profile_changed),
  // Sends the status to one user. Returns `done`.
  caf::result<frame::reply>(show_presence),
  // A connection opened, so the user is online.
  caf::result<void>(connection_up),
  // A connection closed. The user goes offline shortly after the last
  // connection closes.
  caf::result<void>(connection_down),
  // Broadcasts the status again after a failover, or sends a broadcast that was
  // postponed because of overload.
  caf::result<void>(caf::flush_atom),
  // INTERNAL: from the shard: sets the user offline after
  // limits::presence_linger without a connection or a command.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
