// The command of the log for a click. `append_message` stores the buttons. The
// rules at the top of command.hpp hold here too.
#pragma once

#include "model/conversations/buttons.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Decides a message, or sets a member's vote in its poll. Result:
/// `entry_result` with a `click_entry`, unless the vote stays as it is. A known
/// `cid` gives `duplicate_result`.
struct click_button {
  static constexpr unsigned wire_id = 180;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string action{};  // empty: takes the vote back
  unix_ms edited_ms = 0; // of the message that `from` saw; 0: not edited
  std::string cid{};     // empty: from a sweep, or the disk is full
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  message_id target_id{}; // 0: not checked
  // As in `button_decision`.
  std::optional<credential_kind> credential{};
  user_id key{};

  static constexpr std::tuple added_fields{
    added_field{&click_button::target_id, 4},
    added_field{&click_button::credential, 4},
    added_field{&click_button::key, 4}};
};

using commands_of_buttons = type_list<click_button>;

} // namespace caucus
