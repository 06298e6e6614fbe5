// What an invite link does for somebody who has no account yet.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

inline constexpr std::string_view invite_needs_account_text
  = "This invite link is only for users who already have an account.";

/// Otherwise a second account would be the way out of a restriction.
[[nodiscard]] inline bool passes_on_restriction(const user_row& creator) {
  return creator.restricted && creator.role == user_role::member;
}

struct found_invite : frame::invite_info {
  user_row creator;
};

/// Reads a link and its creator. `if_unknown`: the error if there is none.
task<found_invite> find_invite(account_steps& steps, std::string code,
                               user_id viewer, errc if_unknown);

/// Answers who invites, and where to. errc::conv_not_found: no such link.
account_task preview_invite_link(account_steps& steps, std::string code);

/// Creates the account, and adds it to the group of the link `who.invite`. The
/// caller has checked the form of the name and of the password.
account_task register_by_invite(account_steps& steps, net::credentials who);

} // namespace caucus
