// Raft commands for abuse reports, applied in the conversation's shard. See
// command.hpp for the compatibility rules.
#pragma once

#include "model/conversations/message.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Stores an abuse report about a message, unless the user `from` has already
/// reported it. Fails with `too_large` if that user has too many open reports.
/// Other errors are as for `edit_message`.
struct report_message {
  static constexpr unsigned wire_id = 54;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string reason{};
  unix_ms now_ms = 0;
  bool privileged = false;
  message_id target_id{}; // if non-zero, the message must have this id

  static constexpr std::tuple added_fields{
    added_field{&report_message::target_id, 4}};
};

/// Closes all abuse reports about a message. Never fails, so that admins cannot
/// use errors to discover which direct conversations exist.
struct close_reports {
  static constexpr unsigned wire_id = 55;

  conv_id conv{};
  message_seq target{};
  unix_ms now_ms = 0;
};

using commands_of_reports = type_list<report_message, close_reports>;

} // namespace caucus
