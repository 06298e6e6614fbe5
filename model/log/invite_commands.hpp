// The log's commands about invite links. The rules at the top of
// command.hpp hold here too.
#pragma once

#include "model/accounts/invite.hpp"
#include "model/rights/user_rights.hpp"
#include "support/type_list.hpp"

namespace caucus {

// -- in the shard of the link's code. People join with `add_people`.
// A `code` is that of the row. The proposer has checked the secret.

/// Stores a link, unless its code exists. The creator must have the right to
/// add people to the group. `too_large`: the creator has too many links.
/// `conflict`: another link has the same id.
struct create_invite {
  static constexpr unsigned wire_id = 50;

  invite_row invite{};
  std::optional<user_rights> rights{};
};

/// `forbidden`: `from` is neither the creator nor an admin of the group.
struct revoke_invite {
  static constexpr unsigned wire_id = 51;

  std::string invite_id{};
  user_id from{};
  bool privileged = false;
  unix_ms now_ms = 0; // to see whether `from` is muted. 0: no mute counts

  static constexpr std::tuple added_fields{
    added_field{&revoke_invite::now_ms, 3}};
};

/// Counts a use for an account that is about to be created, once for each name.
/// `forbidden`: the link does not work. `too_many_members`: its group is full.
struct reserve_invite {
  static constexpr unsigned wire_id = 52;

  std::string code{};
  invite_reservation reservation{};
  unix_ms now_ms = 0;
};

/// Ends a reservation. Unless the account `was_created`, the use is free again.
struct settle_invite {
  static constexpr unsigned wire_id = 53;

  std::string code{};
  invite_reservation reservation{};
  bool was_created = false;
};

/// Replaces the code that 1.0.0-rc.1 has stored in the clear.
struct hide_invite_code {
  static constexpr unsigned wire_id = 126;
  static constexpr version_number added_in = 3;

  std::string invite_id{};
  stored_secret secret{};
};

using commands_of_invites
  = type_list<create_invite, revoke_invite, reserve_invite, settle_invite,
              hide_invite_code>;

} // namespace caucus
