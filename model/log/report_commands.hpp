// Raft commands for message reports, applied in the conversation's shard. See
// command.hpp for the compatibility rules.
#pragma once

#include "model/conversations/message.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Stores a report. `fresh` is false if `from` has already reported the
/// message. Fails with `too_large` if `from` has too many open reports. Other
/// errors are as for `edit_message`.
struct report_message {
  static constexpr unsigned wire_id = 54;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string reason{};
  unix_ms now_ms = 0;
  bool privileged = false;
  message_id target_id{}; // expected message id; 0 skips the check

  static constexpr std::tuple added_fields{
    added_field{&report_message::target_id, 4}};
};

/// Closes all reports about a message. Never fails, so that admins cannot probe
/// for direct conversations.
struct close_reports {
  static constexpr unsigned wire_id = 55;

  conv_id conv{};
  message_seq target{};
  unix_ms now_ms = 0;
};

using commands_of_reports = type_list<report_message, close_reports>;

} // namespace caucus
