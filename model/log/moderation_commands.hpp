// The command of the log that mutes a member. The rules at the top of
// command.hpp hold.
#pragma once

#include "model/conversations/message.hpp"

namespace caucus {

/// Keeps `user` from writing. Result: `entry_result`, if the time has changed.
/// `not_member`: the user is not in the conversation.
struct mute_member {
  static constexpr unsigned wire_id = 93;

  conv_id conv{};
  user_id from{};
  user_id user{};
  unix_ms until_ms = 0; // 0 ends the mute
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
};

} // namespace caucus
