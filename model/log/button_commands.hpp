// The Raft command for button clicks. `append_message` stores the buttons. See
// command.hpp for the compatibility rules.
#pragma once

#include "model/conversations/buttons.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Applies a button click, which decides an approval request or sets a member's
/// vote in a poll. Returns `entry_result` with a `click_entry`, unless the vote
/// is unchanged. A repeated idempotency key (`cid`) returns `duplicate_result`.
struct click_button {
  static constexpr unsigned wire_id = 180;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string action{}; // an empty string retracts the vote
  // The edit timestamp of the message version that the clicking user saw; 0 if
  // unedited.
  unix_ms edited_ms = 0;
  std::string cid{}; // empty during account deletion, or on a full disk
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  message_id target_id{}; // if non-zero, the message must have this id
  // How the user who clicked was authenticated, and the API key involved, if
  // any.
  std::optional<credential_kind> credential{};
  user_id key{};
  bool by_bot = false; // the key is a member key

  static constexpr std::tuple added_fields{
    added_field{&click_button::target_id, 4},
    added_field{&click_button::credential, 4},
    added_field{&click_button::key, 4}, added_field{&click_button::by_bot, 4}};
};

using commands_of_buttons = type_list<click_button>;

} // namespace caucus
