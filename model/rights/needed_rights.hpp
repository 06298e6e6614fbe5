// Says which named rights each command needs.
#pragma once

#include "model/frames/frame_ops.hpp"

namespace caucus {

struct needed_rights {
  right_set own{}; // the connection checks these
  /// The connection checks only that the user has no `false` for these. A
  /// server default or a conversation's override is no sanction of the user.
  right_set not_denied{};
  /// The conversation's actor checks these. If the command does not pass that
  /// actor, apply does.
  right_set in_conversation{};
  /// The new body of a message, as a view into the command. Anything but a
  /// `text` in it needs `custom`. Empty: there is none.
  std::string_view body{};
};

[[nodiscard]] needed_rights rights_needed_by(const frame::op& op,
                                             const user_id& sender);

} // namespace caucus
