// Invite link preview and registration, for visitors without an account.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

inline constexpr std::string_view invite_needs_account_text
  = "This invite link is only for users who already have an account.";

/// Whether accounts invited by `creator` inherit the `restricted` flag, which
/// reduces a user's permissions. This stops restricted users from escaping by
/// inviting a second account.
[[nodiscard]] inline bool passes_on_restriction(const user_row& creator) {
  return creator.restricted && creator.role == user_role::member;
}

struct found_invite : frame::invite_info {
  user_row creator;
};

/// Reads an invite link and its creator. Fails with `if_unknown` if the link
/// does not exist.
task<found_invite> find_invite(account_steps& steps, std::string code,
                               user_id viewer, errc if_unknown);

/// Returns the inviter and the target group. Fails with errc::conv_not_found if
/// the link does not exist.
account_task preview_invite_link(account_steps& steps,
                                 open_invite_link request);

/// Creates the account and adds it to the group of the invite link
/// `who.invite`. The caller must have validated the username and password.
account_task register_by_invite(account_steps& steps, net::credentials who);

} // namespace caucus
