// Verifies a password reset link and sets the new password.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

/// Sets the password and returns a token. If the request has no password, only
/// returns the account that the link is for.
account_task follow_reset_link(account_steps& steps,
                               net::reset_request request);

} // namespace caucus
