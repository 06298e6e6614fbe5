// The messages of the actor that knows whether a user is online.
#pragma once

#include "actors/messages/client_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// PRESENCE: one user while online: its sessions, status and last-seen time.
/// Tells other people when these change.
using presence_actor = caf::typed_actor<
  // presence_set: answers `done` when the status is on disk.
  caf::result<frame::reply>(user_call),
  // Tells others the profile that is on disk, and answers it.
  caf::result<frame::reply>(profile_changed),
  // A session began: the user is online.
  caf::result<void>(session_up),
  // A session ended. Soon after the last one the user is offline.
  caf::result<void>(session_down),
  // The last leader may not have announced its last change: repeats it.
  caf::result<void>(caf::flush_atom),
  // INTERNAL: from the shard: the user is offline, after
  // limits::presence_linger without a session or a command.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
