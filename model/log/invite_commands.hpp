// The log's commands about invite links and reports. The rules at the top of
// command.hpp hold here too.
#pragma once

#include "model/invite.hpp"

namespace caucus {

// -- in the shard of the link's code. People join with `add_people`.

/// Stores a link, unless its code exists. The creator must have the right to
/// add people to the group. `too_large`: the creator has too many links.
struct create_invite {
  static constexpr unsigned wire_id = 50;
  static constexpr version_number added_in = 2;

  invite_row link{};
};

/// `forbidden`: `from` is neither the creator nor an admin of the group.
struct revoke_invite {
  static constexpr unsigned wire_id = 51;
  static constexpr version_number added_in = 2;

  std::string code{};
  user_id from{};
  bool privileged = false;
};

/// Counts a use for an account that is about to be created, once for each name.
/// `forbidden`: the link does not work. `too_many_members`: its group is full.
struct reserve_invite {
  static constexpr unsigned wire_id = 52;
  static constexpr version_number added_in = 2;

  std::string code{};
  invite_reservation reservation{};
  unix_ms now_ms = 0;
};

/// Ends a reservation. Unless the account `was_created`, the use is free again.
struct settle_invite {
  static constexpr unsigned wire_id = 53;
  static constexpr version_number added_in = 2;

  std::string code{};
  invite_reservation reservation{};
  bool was_created = false;
};

// -- in the conversation's shard

/// `fresh` is false if `from` has reported the message before. `too_large`:
/// `from` has too many open reports. Other errors are those of `edit_message`.
struct report_message {
  static constexpr unsigned wire_id = 54;
  static constexpr version_number added_in = 2;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string reason{};
  unix_ms now_ms = 0;
  bool privileged = false;
};

/// Never fails, so that admins cannot probe for direct conversations.
struct close_reports {
  static constexpr unsigned wire_id = 55;
  static constexpr version_number added_in = 2;

  conv_id conv{};
  message_seq target{};
  unix_ms now_ms = 0;
};

} // namespace caucus
