// The log's commands about reports, in the conversation's shard. The rules at
// the top of command.hpp hold here too.
#pragma once

#include "model/conversations/message.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// `fresh` is false if `from` has reported the message before. `too_large`:
/// `from` has too many open reports. Other errors are those of `edit_message`.
struct report_message {
  static constexpr unsigned wire_id = 54;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string reason{};
  unix_ms now_ms = 0;
  bool privileged = false;
  message_id target_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&report_message::target_id, 4}};
};

/// Never fails, so that admins cannot probe for direct conversations.
struct close_reports {
  static constexpr unsigned wire_id = 55;

  conv_id conv{};
  message_seq target{};
  unix_ms now_ms = 0;
};

using commands_of_reports = type_list<report_message, close_reports>;

} // namespace caucus
