// Raft commands for invite links. See command.hpp for the compatibility rules.
#pragma once

#include "model/accounts/invite.hpp"
#include "model/rights/user_rights.hpp"
#include "support/type_list.hpp"

namespace caucus {

// -- commands applied in the shard that stores the invite link ----------------
// Users join through `add_group_members`. Each `code` field matches
// `invite_row::code`; the proposer has already verified the secret.

/// Stores an invite, unless its code already exists. The creator must have
/// permission to add members to the group. Fails with `too_large` at the
/// creator's invite limit, or with `conflict` if another invite has the same
/// id.
struct create_invite {
  static constexpr unsigned wire_id = 50;

  invite_row invite{};
  std::optional<user_rights> rights{};
};

/// Revokes an invite link. Fails with `forbidden` unless the sender is the
/// invite's creator or a group admin.
struct revoke_invite {
  static constexpr unsigned wire_id = 51;

  std::string invite_id{};
  user_id from{};
  bool privileged = false;
  // The current time, to check whether a moderator has timed out the sender. 0
  // skips the check.
  unix_ms now_ms = 0;

  static constexpr std::tuple added_fields{
    added_field{&revoke_invite::now_ms, 3}};
};

/// Reserves one use of the invite for a pending registration, once per
/// username. Fails with `forbidden` if the invite is inactive, or with
/// `too_many_members` if its group is full.
struct reserve_invite {
  static constexpr unsigned wire_id = 52;

  std::string code{};
  invite_reservation reservation{};
  unix_ms now_ms = 0;
};

/// Ends the reservation that a pending registration holds on an invite. If the
/// account was not created, the reserved use becomes available again.
struct settle_invite {
  static constexpr unsigned wire_id = 53;

  std::string code{};
  invite_reservation reservation{};
  bool was_created = false;
};

/// Replaces a plaintext invite code, as stored by 1.0.0-rc.1, with its hashed
/// and encrypted form.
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
