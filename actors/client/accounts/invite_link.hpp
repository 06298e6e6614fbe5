// What an invite link does for somebody who has no account yet.
#pragma once

#include "actors/client/accounts/account_steps.hpp"

namespace caucus {

/// Answers who invites, and where to. errc::conv_not_found: no such link.
void preview_invite_link(account_steps& steps, const std::string& code,
                         const account_callback& done);

/// Creates the account, and adds it to the group of the link `who.invite`. The
/// caller has checked the form of the name and of the password.
void register_by_invite_link(account_steps& steps, const net::credentials& who,
                             const account_callback& done);

} // namespace caucus
