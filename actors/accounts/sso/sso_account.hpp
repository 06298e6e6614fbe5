// Finds or creates the account of a user authenticated through SSO.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

/// Returns a token, or the reason for rejecting the login.
account_task open_sso_account(account_steps& steps, sso_account request);

/// Logs `reason` and returns it as a user-facing error.
[[nodiscard]] caf::error reject_sso(const node_services& services,
                                    std::string_view reason);

} // namespace caucus
