// The messages of the actor that knows whether a user is online.
#pragma once

#include "actors/client_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// PRESENCE: one user while online: its sessions, status and last-seen time.
/// Tells other people when these change.
using presence_actor = caf::typed_actor<
  // Only presence_set. Answers `done` when the status is on disk.
  caf::result<frame::reply>(user_call),
  // A session began: the user is online. Tells the session who else is.
  caf::result<void>(session_up),
  // A session ended. Soon after the last one the user is offline.
  caf::result<void>(session_down),
  // INTERNAL: from the shard: for limits::presence_linger the user has had no
  // session and sent no command. The user is offline.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
