// The Raft command that times out a member. See command.hpp for the
// compatibility rules.
#pragma once

#include "model/conversations/message.hpp"

namespace caucus {

/// Prevents `user` from posting until `until_ms`. Result: `entry_result` if the
/// time changed. In a direct conversation, fails with `not_member` if the user
/// is not a member.
struct mute_member {
  static constexpr unsigned wire_id = 93;

  conv_id conv{};
  user_id from{};
  user_id user{};
  unix_ms until_ms = 0; // 0 lifts the timeout
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  /// Also lifts the user's ban. The command then has no effect on a member.
  bool lifts_ban = false;

  static constexpr std::tuple added_fields{
    added_field{&mute_member::lifts_ban, 4}};
};

} // namespace caucus
