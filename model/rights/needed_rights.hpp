// The permissions that a client command requires.
#pragma once

#include "model/frames/frame_ops.hpp"

namespace caucus {

struct needed_rights {
  right_set own{}; // user-level permissions, checked by the connection actor
  /// The connection actor rejects the command if any of these permissions is
  /// explicitly denied to the user. Server defaults and conversation overrides
  /// are ignored, because they are not sanctions against this user.
  right_set not_denied{};
  /// Permissions required in the conversation. Checked by the conversation
  /// actor, or by the state machine for commands that bypass that actor.
  right_set in_conversation{};
  /// A view of the command's new message body, if any. A body with fields other
  /// than `text` requires the `custom` permission.
  std::string_view body{};
};

[[nodiscard]] needed_rights rights_needed_by(const frame::op& op,
                                             const user_id& sender);

} // namespace caucus
